/** Computes the next state from the current state and one observation. */

import { PROXY_WORD } from '../../../contracts/members/proxy-name.js';
import { ENGINES, isLedReport } from '../../../contracts/report/engines.js';
import { nameScript } from '../../../contracts/report/long-script.js';
import { statusWithoutProxy } from '../../../contracts/report/membership.js';
import { roleName } from '../../../contracts/report/role-name.js';
import { withoutAcceptor } from '../../../contracts/trace/ballots/ballot-table.js';
import type { ClusterEvent } from '../../../contracts/trace/events.js';
import { shownEvent } from '../../../contracts/trace/shown-event.js';
import { applicationAfter } from './application.js';
import { ballotsAfter } from './ballots.js';
import { clusterAbsent, endpointChanged, membershipChanged } from './change-of-cluster.js';
import { type ClusterState, highestCommit, type NodeState, nodesAndProxy } from './cluster-state.js';
import { recordDecisions } from './decision-history.js';
import { withKnownLogs } from './lag.js';
import type { NodeReport, Observation, PaxosReport } from './observation.js';
import { withOutages } from './outage.js';
import { recordProposals } from './proposal-history.js';
import { reportAfter } from './report-after-event.js';
import { isAnotherRun, restarted, restartNews } from './restart.js';
import { eventOfReplicas, openShard, withReplicas } from './shards/opened-shard.js';
import { placementAfter } from './shards/placement-change.js';
import { heldBy, totalCommit } from './shards/shard-rows.js';
import { shardStoryOf } from './shards/shard-story.js';
import { noted } from './timeline/notes.js';
import { processChange } from './timeline/process-change.js';
import { addAccount, addEvent } from './timeline/timeline.js';
import type { Timeline } from './timeline/timeline-entry.js';
import { isRepetition, trafficAfterEvent, trafficAfterMessage } from './traffic.js';

export function observe(state: ClusterState, observation: Observation): ClusterState {
  const taken = take(state, observation);
  const nodes = taken.nodes === state.nodes ? taken.nodes : withKnownLogs(taken.nodes);
  const opened = taken.opened && withReplicas(taken.opened, { ...taken, nodes });
  const nowMs = Math.max(state.nowMs, timeOf(observation));
  const merged = { ...taken, nodes, opened, nowMs };
  const seen = observation.type === 'report' ? withOutages(merged) : merged;
  const decisions = recordDecisions(seen.decisions, nowMs, decidedIn(seen));
  const isNews = observation.type === 'message' && !isRepetition(state.traffic, observation);
  const isChange =
    isNews ||
    seen.ballots[0] !== state.ballots[0] ||
    seen.endpoint !== state.endpoint ||
    hasShardChanged(state.opened, opened) ||
    seen.timeline !== state.timeline ||
    isWorthAStep(state.nodes, seen.nodes);
  return { ...seen, decisions, revision: state.revision + (isChange ? 1 : 0) };
}

function hasShardChanged(before: ClusterState | null, after: ClusterState | null): boolean {
  return before?.shard !== after?.shard || before?.revision !== after?.revision;
}

/** The total of committed entries or chosen operations; null before the first report. */
function decidedIn(state: ClusterState): number | null {
  // Each node reports only some shards, so an earlier total would jump.
  if (state.shards !== null)
    return state.nodes.some(({ process }) => process === 'unknown') ? null : totalCommit(state) || null;
  if (ENGINES[state.engine].hasSharedLog) return highestCommit(state) || null;
  if (state.nodes.every(({ report }) => report === null)) return null;
  return nodesAndProxy(state).reduce((total, { proposals }) => total + proposals.chosen, 0);
}

function timeOf(observation: Observation): number {
  if (observation.type === 'ofShard') return timeOf(observation.observation);
  return observation.type === 'event' ? observation.event.time : observation.timeMs;
}

function take(state: ClusterState, observation: Observation): ClusterState {
  switch (observation.type) {
    case 'event':
      return takeEvent(state, observation.event);
    case 'report':
      return takeReport(state, observation);
    case 'message':
      // The picture has no place for the proxy.
      if ([observation.from, observation.to].some((id) => id === state.proxy?.id)) return state;
      return { ...state, traffic: trafficAfterMessage(state.traffic, observation) };
    case 'ballot':
      return { ...state, ballots: ballotsAfter(state, observation.fact) };
    case 'usage':
      return { ...state, application: applicationAfter(state.application, observation) };
    case 'membership':
      return membershipChanged(state, observation.timeMs, observation.membership);
    case 'endpoint':
      return endpointChanged(state, observation.timeMs, observation.endpoint);
    case 'longScripts':
      return takeLongScripts(state, observation);
    case 'absent':
      return clusterAbsent(state, observation.timeMs, observation.text);
    case 'opened':
      return { ...state, opened: openShard(state, observation.shard) };
    case 'ofShard':
      return { ...state, opened: state.opened && takeOfShard(state.opened, observation.observation) };
    case 'attempt':
    case 'action':
    case 'command': {
      const { timeMs, text, type } = observation;
      const failed = type !== 'attempt' && observation.failed;
      const account = noted(type, null, timeMs, failed ? 'trouble' : 'action', text);
      return {
        ...state,
        timeline: addAccount(state.timeline, account),
        opened: state.opened && observe(state.opened, observation),
      };
    }
  }
}

function takeLongScripts(
  state: ClusterState,
  observation: Extract<Observation, { type: 'longScripts' }>,
): ClusterState {
  const { scripts, timeMs } = observation;
  const known = state.longScripts ?? [];
  const timeline = scripts
    .filter(({ node, sha }) => !known.some((one) => one.node === node && one.sha === sha))
    .map((script) =>
      noted('action', null, timeMs, 'trouble', `${script.node} is busy with ${nameScript(script)}`),
    )
    .reduce(addAccount, state.timeline);
  return {
    ...state,
    longScripts: scripts,
    timeline,
    opened: state.opened && observe(state.opened, observation),
  };
}

/** Changes of the cluster and failures to connect are observed of the whole cluster, too. */
function takeOfShard(opened: ClusterState, observation: Observation): ClusterState {
  if (observation.type === 'report' || observation.type === 'message') return observe(opened, observation);
  const event = observation.type === 'event' ? eventOfReplicas(opened, observation.event) : null;
  return event === null ? opened : observe(opened, { type: 'event', event });
}

function timelineAfter({ nodes, shards, timeline }: ClusterState, reported: ClusterEvent): Timeline {
  const event = shownEvent(
    reported,
    nodes.map(({ id }) => id),
  );
  // The picture has no links of the proxy.
  if (event === null || ('peer' in event && [event.node, event.peer].includes(PROXY_WORD))) return timeline;
  if (shards === null) return addEvent(timeline, event);
  const account = shardStoryOf(event);
  return account === null ? timeline : addAccount(timeline, account);
}

function takeEvent(state: ClusterState, event: ClusterEvent): ClusterState {
  const timeline = timelineAfter(state, event);
  // The reports here are those of the metadata group.
  if (event.shard !== undefined) return { ...state, timeline };
  const changed = changeNode(state, event.node, (node) => {
    const discarded =
      event.type === 'entriesDiscarded'
        ? { fromIndex: event.fromIndex, toIndex: event.fromIndex + event.count - 1, timeMs: event.time }
        : node.discarded;
    const campaign = event.type === 'electionStarted' && { isPreCandidate: event.preVote };
    // The report already includes earlier events, but may not tell a PreVote from an election.
    if (node.report === null || event.time < node.reportMs) return { ...node, ...campaign, discarded };
    // For real processes, the pid in the next report shows the restart reliably.
    const isStart = event.type === 'nodeStarted' && node.run?.pid === null;
    const before = isStart ? restarted(node) : node;
    const report = statusWithoutProxy(reportAfter(node.report, event, isStart));
    const proposals = proposalsAfter(before.proposals, event.time, report);
    return { ...before, ...campaign, discarded, report, proposals };
  });
  const ballots =
    event.type === 'nodeStarted' ? withoutAcceptor(state.ballots, event.node, event.time) : state.ballots;
  return { ...state, ...changed, timeline, ballots, traffic: trafficAfterEvent(state.traffic, event) };
}

function takeReport(
  state: ClusterState,
  observation: Extract<Observation, { type: 'report' }>,
): ClusterState {
  const before = nodesAndProxy(state).find(({ id }) => id === observation.node);
  if (before === undefined) return state;
  const node = reportTaken(before, {
    ...observation,
    report: observation.report && statusWithoutProxy(observation.report),
  });
  // The first report after a restart may arrive before the event that the node has started.
  const isRestartReported = node.isReachable && node.skippedFrom === before.skippedFrom;
  const named = node.id === state.proxy?.id ? { ...node, id: PROXY_WORD } : node;
  const news = [
    processChange(before, named),
    ...(isRestartReported ? restartNews(named, observation.timeMs) : []),
  ].filter((account) => account !== null);
  const timeline = news.reduce(addAccount, state.timeline);
  const updated = isRestartReported ? { ...node, skippedFrom: null } : node;
  const placement = placementAfter(state.placement, observation.report);
  return { ...state, timeline, placement, ...changeNode(state, node.id, () => updated) };
}

function reportTaken(
  before: NodeState,
  {
    timeMs,
    process,
    pid,
    report,
    savedFaults = [],
    isHidden = false,
    obstacle,
  }: Extract<Observation, { type: 'report' }>,
): NodeState {
  const seen = {
    ...before,
    lookedMs: timeMs,
    process,
    pid,
    isReachable: report !== null,
    savedFaults,
    isHidden,
    obstacle,
  };
  if (report === null) return seen;
  const run = { pid, uptimeMs: report.uptimeMs };
  const isAnother = isAnotherRun(before.run, run);
  const node = isAnother ? restarted(seen) : seen;
  const isOlder = !isAnother && pid !== null && node.report !== null && isBehind(report, node.report);
  return {
    ...node,
    run,
    asked: report,
    reportMs: timeMs,
    report: isOlder ? node.report : report,
    proposals: proposalsAfter(node.proposals, timeMs, report),
  };
}

/**
 * Whether a report is older than events that arrived before it. Within a run, these values never decrease.
 */
function isBehind(report: NodeReport, known: NodeReport): boolean {
  if (report.engine === 'paxos') return known.engine === 'paxos' && report.chosen < known.chosen;
  return isLedReport(known) && (report.term < known.term || report.commitIndex < known.commitIndex);
}

function proposalsAfter(
  proposals: NodeState['proposals'],
  timeMs: number,
  report: NodeReport | null,
): NodeState['proposals'] {
  return report?.engine === 'paxos' ? recordProposals(proposals, timeMs, report) : proposals;
}

function changeNode(
  { nodes, proxy }: ClusterState,
  id: string,
  change: (node: NodeState) => NodeState,
): Partial<Pick<ClusterState, 'nodes' | 'proxy'>> {
  if (id === proxy?.id) return { proxy: change(proxy) };
  return { nodes: nodes.map((node) => (node.id === id ? change(node) : node)) };
}

/** Whether a change is visible enough to be a step in the history. */
function isWorthAStep(before: readonly NodeState[], after: readonly NodeState[]): boolean {
  return after.some((node, position) => {
    const old = before[position];
    if (old === node || old === undefined) return false;
    const { process, isReachable, discarded } = node;
    if (process !== old.process || isReachable !== old.isReachable || discarded !== old.discarded)
      return true;
    if (lookOfShards(old) !== lookOfShards(node)) return true;
    return !isSameReport(old.report, node.report) || node.savedFaults.join() !== old.savedFaults.join();
  });
}

function lookOfShards(node: NodeState): string {
  return heldBy(node)
    .map((held) => [held.shard, roleName(held), held.term, held.commitIndex, held.isRecovering])
    .join();
}

function isSameReport(one: NodeReport | null, other: NodeReport | null): boolean {
  if (one === null || other === null || one === other) return one === other;
  return connectionsOf(one) === connectionsOf(other) && lookOf(one) === lookOf(other);
}

function connectionsOf({ faults, peers }: NodeReport): string {
  return [
    ...peers.map(({ id, connected, sending, receiving }) => `${connected ? id : '-'}${sending}${receiving}`),
    ...faults,
  ].join();
}

function lookOf(report: NodeReport): string {
  return (report.engine === 'paxos' ? lookOfPaxos(report) : lookOfLed(report)).join();
}

function lookOfLed(report: Exclude<NodeReport, PaxosReport>): readonly unknown[] {
  const { term, leader, commitIndex, lastApplied, lastLogIndex } = report;
  const firstLogIndex = report.engine === 'raft' ? report.firstLogIndex : null;
  return [roleName(report), term, leader, commitIndex, lastApplied, lastLogIndex, firstLogIndex];
}

function lookOfPaxos(report: PaxosReport): readonly unknown[] {
  const { ballotCounter, registers, keys, tombstones, chosen, unanswered, rounds, conflicts } = report;
  const { promises, acceptances } = report;
  return [
    ballotCounter,
    registers,
    keys,
    tombstones,
    chosen,
    unanswered,
    rounds,
    conflicts,
    promises,
    acceptances,
  ];
}
