/** The state of a cluster at one moment, as immutable data. Every observation creates a new state. */

import type { EndpointStatus, Mode } from '../../../cluster/api/status.js';
import { describesLinks } from '../../../contracts/faults/node-fault.js';
import { isProxied, unknownMembers } from '../../../contracts/report/attached-etcd.js';
import { type EngineName, isLedReport } from '../../../contracts/report/engines.js';
import {
  countVotes,
  isLeaderUnknown,
  leadershipOf,
  type SeenNode,
  shortfallOf,
  type Votes,
} from '../../../contracts/report/leadership.js';
import { isCutOff } from '../../../contracts/report/links.js';
import type { LongScript } from '../../../contracts/report/long-script.js';
import {
  bestInformed,
  type Electorates,
  electoratesOf,
  membersOf,
} from '../../../contracts/report/membership.js';
import { type PaxosFigures, sumOfFigures } from '../../../contracts/report/paxos-report.js';
import { type RoleName, roleName } from '../../../contracts/report/role-name.js';
import type { ShardId, SlotRange } from '../../../contracts/shards/slots.js';
import type { BallotTables } from '../../../contracts/trace/ballots/ballot-table.js';
import type { ZoneSettings } from '../../../contracts/zones/zone-delay.js';
import { byZone, zoneNames } from '../../../contracts/zones/zones.js';
import type { RingMembers } from '../../ring/what-if.js';
import { zonesOfNodes } from '../../ring/zoned-ring.js';
import { type Application, NO_APPLICATION } from './application.js';
import { type DecisionHistory, NO_DECISIONS } from './decision-history.js';
import type {
  EtcdReport,
  Membership,
  NodeReport,
  PaxosReport,
  ProcessState,
  RaftReport,
} from './observation.js';
import { type PaxosCounters, totalFigures } from './paxos-totals.js';
import { NO_PROPOSALS, type ProposalHistory } from './proposal-history.js';
import type { KnownPlacement } from './shards/placement-change.js';
import type { Timeline } from './timeline/timeline-entry.js';
import { NO_TRAFFIC, type Traffic } from './traffic.js';

/** A suffix of a log that was overwritten. */
interface DiscardedEntries {
  readonly fromIndex: number;
  readonly toIndex: number;
  readonly timeMs: number;
}

/** One run of a node's process. The node's counters start at 0 with every run. */
export interface NodeRun {
  /** Null in a simulation, which has no processes. */
  readonly pid: number | null;
  readonly uptimeMs: number | null;
}

export interface NodeState {
  readonly id: string;
  readonly zone?: string | undefined;
  /** The client port; null in a simulation. */
  readonly port: number | null;
  readonly process: ProcessState;
  readonly pid: number | null;
  /** Whether it answered the last request for a report. */
  readonly isReachable: boolean;
  /** The newest state, from reports and events. Kept after the node goes down. */
  readonly report: NodeReport | null;
  /** The last report without later events, so that all its numbers are from the same moment. */
  readonly asked: NodeReport | null;
  /** When the last report arrived. */
  readonly reportMs: number;
  /** When its process was last looked at, whether or not it answered. */
  readonly lookedMs: number;
  /** Its injected faults while it does not answer; otherwise they are in the report. */
  readonly savedFaults: readonly string[];
  /** It is a member of etcd that the gateway has no address for. */
  readonly isHidden?: boolean;
  /** Why the gateway cannot connect to any member of etcd, as in its report. */
  readonly obstacle?: string | undefined;
  readonly discarded: DiscardedEntries | null;
  /** The process run that sent the last report; null before the first one. */
  readonly run: NodeRun | null;
  /** Paxos only: the observed counters of earlier runs; null if there was no earlier run. */
  readonly earlier: PaxosCounters | null;
  /**
   * Paxos only: the newest ballot before a restart that the timeline does not mention yet; otherwise null.
   */
  readonly skippedFrom: number | null;
  /** Paxos only: the results of its proposals, per second. */
  readonly proposals: ProposalHistory;
  /** Whether its newest campaign is a PreVote, by its events. A report that is inferred from messages does not tell. */
  readonly isPreCandidate?: boolean;
  /** Set in a scenario for a node without a vote. Its own reports may not say so. */
  readonly standing?: 'learner' | 'removed' | undefined;
  /** The picture shows its role even while it is cut off, because what it believes is the point of a scenario. */
  readonly showsRole?: boolean;
  /** In a scenario: whether a client waits for it. Elsewhere, only its messages tell that it proposes. */
  readonly isProposing?: boolean;
}

export interface ClusterState extends ZoneSettings {
  readonly cluster: string;
  /** As in `Membership`; null if omitted there. */
  readonly identity: string | null;
  readonly engine: EngineName;
  /** The number of shards, if this is a whole cluster with shards: roles and logs are then those of the metadata group. */
  readonly shards: number | null;
  readonly mode: Mode;
  /** The shard that the user has opened, as if it were a cluster of its replicas; null if none is open. */
  readonly opened: ClusterState | null;
  /** Null unless this is the state of an opened shard. */
  readonly shard: { readonly id: ShardId; readonly slots: SlotRange } | null;
  /** Why the cluster does not exist at the moment, as a sentence; null if it exists. */
  readonly absent: string | null;
  /** The latest time that was observed. */
  readonly nowMs: number;
  /** In the order of their zones. */
  readonly nodes: readonly NodeState[];
  /** It is shown as a part of the endpoint. Under Paxos, it proposes for the application, so its counters count. */
  readonly proxy?: NodeState | undefined;
  /** The names of the nodes before the last change of the members; null if none was observed. */
  readonly formerNodes: readonly string[] | null;
  /** Null without shards, and before the first report. */
  readonly placement: KnownPlacement | null;
  /** Null if the cluster has none. */
  readonly endpoint: EndpointStatus | null;
  /** The shards that have lost their majority and do not serve yet; 0 stands for a cluster without shards. Null until that is known. */
  readonly stopped: readonly ShardId[] | null;
  readonly longScripts?: readonly LongScript[];
  readonly application: Application;
  readonly timeline: Timeline;
  readonly decisions: DecisionHistory;
  readonly traffic: Traffic;
  /** Empty under other engines than Paxos. */
  readonly ballots: BallotTables;
  /** Counts the changes worth stepping through. The passing of time is not one. */
  readonly revision: number;
}

export function emptyState(membership: Membership): ClusterState {
  const { cluster, engine, identity = null, mode = {}, shards = null, zoneDelay, zones } = membership;
  return {
    cluster,
    identity,
    engine,
    shards,
    mode,
    ...(zones && { zones, zoneDelay }),
    opened: null,
    shard: null,
    absent: null,
    nowMs: 0,
    ...nodesAfter([], membership),
    formerNodes: null,
    placement: null,
    endpoint: null,
    stopped: null,
    application: NO_APPLICATION,
    timeline: { entries: [] },
    decisions: NO_DECISIONS,
    traffic: NO_TRAFFIC,
    ballots: [],
    revision: 0,
  };
}

/** The nodes and the proxy of `membership`, with what is `known` of them. */
export function nodesAfter(
  known: readonly NodeState[],
  { nodes, proxy, zones }: Membership,
): Pick<ClusterState, 'nodes' | 'proxy'> {
  const all = byZone(nodes, zoneNames(zones)).map(({ id, port, zone }) => ({
    ...(known.find((node) => node.id === id) ?? unknownNode(id, port)),
    port,
    ...(zone && { zone }),
  }));
  return { nodes: all.filter(({ id }) => id !== proxy), proxy: all.find(({ id }) => id === proxy) };
}

export function nodesAndProxy({ nodes, proxy }: Pick<ClusterState, 'nodes' | 'proxy'>): readonly NodeState[] {
  return proxy === undefined ? nodes : [...nodes, proxy];
}

/** What the views show and the keys act on: the opened shard, or else the cluster. */
export function focusOf(state: ClusterState): ClusterState {
  return state.opened ?? state;
}

export function unknownNode(id: string, port: number | null): NodeState {
  return {
    id,
    port,
    process: 'unknown',
    pid: null,
    isReachable: false,
    report: null,
    asked: null,
    reportMs: 0,
    lookedMs: 0,
    savedFaults: [],
    discarded: null,
    run: null,
    earlier: null,
    skippedFrom: null,
    proposals: NO_PROPOSALS,
  };
}

/** Whether the node runs and answers, so that its report is current. */
export function isPresent(node: NodeState): node is NodeState & { readonly report: NodeReport } {
  return node.process === 'running' && node.isReachable && node.report !== null;
}

/** Whether the process of the node has ended. */
export function isDown({ process }: NodeState): boolean {
  return process === 'stopped' || process === 'crashed';
}

/** Whether injected faults keep the node out of every majority. */
export function isIsolated(node: NodeState, state: ClusterState): boolean {
  if (!isPresent(node)) return false;
  const reports = state.nodes.filter(isPresent).map(({ report }) => report);
  return isCutOff(node.report, reports, electoratesIn(state));
}

/**
 * Whether the node lost data that it had acknowledged. It counts towards no majority until it has recovered.
 */
export function isRecovering(node: NodeState): boolean {
  return isPresent(node) && node.report.recovering !== null;
}

/** The injected faults of the node, whether it answers or not. */
export function faultsOf(node: NodeState): readonly string[] {
  return isPresent(node) ? node.report.faults : node.savedFaults;
}

/** Those of the node itself, such as `disk is full`, without those of its links. */
export function ownFaults(node: NodeState): readonly string[] {
  return faultsOf(node).filter((fault) => !describesLinks(fault));
}

/** Such as `disk`. Each description of a fault begins with its subject. */
export function faultSubjects(node: NodeState): readonly string[] {
  return [...new Set(ownFaults(node).map((fault) => fault.split(' ', 1)[0] ?? ''))];
}

/** The model keeps the last report of a silent node, but leader and quorum follow only from current reports. */
export function seenNow(nodes: readonly NodeState[]): readonly SeenNode[] {
  return nodes.map((node) => (isPresent(node) ? node : { ...node, report: null }));
}

/** While the voters change, those before the change come second, and both need a majority. */
export function votesIn(state: ClusterState): readonly Votes[] {
  return countVotes(seenNow(state.nodes), electoratesIn(state));
}

/** How many more nodes are needed to serve requests. */
export function votesMissing(state: ClusterState): number {
  return shortfallOf(votesIn(state));
}

export function electoratesIn(state: ClusterState): Electorates {
  const report = newestReport(state);
  return report === null ? [state.nodes.map(({ id }) => id)] : electoratesOf(report);
}

/** Whether the node belongs to the cluster, as far as its members know. True if none has reported. */
export function isMember({ id }: NodeState, state: ClusterState): boolean {
  const report = newestReport(state);
  return report === null || membersOf(report).includes(id);
}

/** Of a node that is present, or else the last one of any. */
function newestReport(state: ClusterState): NodeReport | null {
  const reportsIn = (nodes: readonly NodeState[]): readonly NodeReport[] =>
    nodes.flatMap(({ report }) => report ?? []);
  return bestInformed(reportsIn(state.nodes.filter(isPresent))) ?? bestInformed(reportsIn(state.nodes));
}

/** Null before the first report, and under other engines than Raft. */
export function raftReport({ report }: NodeState): RaftReport | null {
  return report?.engine === 'raft' ? report : null;
}

/** Whether the node's report is inferred from messages that do not tell this field. */
export function isUnknown(node: NodeState, field: keyof RaftReport): boolean {
  return raftReport(node)?.unknown?.some((one) => one === field) === true;
}

/** Whether there are reports, but none of them tells this field. */
export function isUnknownToAll({ nodes }: ClusterState, field: keyof RaftReport): boolean {
  const reporting = nodes.filter(({ report }) => report !== null);
  return reporting.length > 0 && reporting.every((node) => isUnknown(node, field));
}

/** Of an engine with a leader. */
export type LedReport = RaftReport | EtcdReport;

/** Null before the first report, and under Paxos. */
export function ledReport({ report }: NodeState): LedReport | null {
  return isLedReport(report) ? report : null;
}

/** Null before the first report, and under other engines than Paxos. */
export function paxosReport({ report }: NodeState): PaxosReport | null {
  return report?.engine === 'paxos' ? report : null;
}

/** While no node answers, this is the last known term. It is null before the first report, and under Paxos. */
export function newestTerm(state: ClusterState): number | null {
  return leadershipOf(claimantsIn(state)).term ?? leadershipOf(state.nodes).term;
}

/** A leader that refuses clients has no current report. */
export function leaderOf(state: ClusterState): NodeState | null {
  const { leader } = leadershipOf(claimantsIn(state));
  return state.nodes.find(({ id }) => id === leader) ?? null;
}

/** Whether it still acts as leader although a later term has begun, so that it can commit nothing. */
export function isOldLeader(node: NodeState, state: ClusterState): boolean {
  return isPresent(node) && roleOf(node) === 'leader' && leaderOf(state) !== node;
}

/** The node whose entries are listed: the selected one, or else one that answers. The selection stays, since keys act on it. */
export function logNodeOf(state: ClusterState, selected: string): NodeState | undefined {
  const own = state.nodes.find(({ id }) => id === selected);
  return [own, leaderOf(state), ...state.nodes].find((node) => node && isPresent(node)) ?? own;
}

/** Whether there may be a leader although the reports name none. */
export function hidesLeader(state: ClusterState): boolean {
  return (
    Boolean(state.nodes[0]?.obstacle) ||
    isUnknownToAll(state, 'role') ||
    isLeaderUnknown(seenNow(state.nodes))
  );
}

/** Whether the node is a member of a working etcd that the gateway has no way to. */
export function isUnknownMember({ id }: NodeState, state: ClusterState): boolean {
  return state.engine === 'etcd' && unknownMembers(seenNow(state.nodes)).includes(id);
}

/** Whether a count of the voters would be a guess, because the gateway to etcd does not see them all. */
export function hidesVoters(state: ClusterState): boolean {
  const nodes = seenNow(state.nodes);
  return isProxied(nodes) || unknownMembers(nodes).length > 0;
}

/** Someone else's program may lack PreVote. A node of it that is cut off then raises its term again and again, but deposes no one. */
function claimantsIn(state: ClusterState): readonly SeenNode[] {
  const isUnheard = (node: NodeState): boolean => {
    const report = raftReport(node);
    return report?.unknown !== undefined && report.role !== 'leader' && isIsolated(node, state);
  };
  return seenNow(state.nodes.filter((node) => !isUnheard(node)));
}

/** The highest commit index reported by any node; 0 before the first report, and under Paxos. */
export function highestCommit(state: ClusterState): number {
  return Math.max(0, ...state.nodes.map((node) => ledReport(node)?.commitIndex ?? 0));
}

/** The node's totals across restarts; null before the first report, and under Raft. */
export function figuresOfNode(node: NodeState): PaxosFigures | null {
  const report = paxosReport(node);
  return report === null ? null : totalFigures(node.earlier, report);
}

/** The totals of all nodes that have ever reported; null before the first report, and under Raft. */
export function paxosFigures(state: ClusterState): PaxosFigures | null {
  return sumOfFigures(nodesAndProxy(state).flatMap((node) => figuresOfNode(node) ?? []));
}

/** The nodes that run and answer are on the ring. */
export function ringMembersOf({ nodes }: ClusterState): RingMembers {
  const running = nodes.filter(isPresent).map(({ id }) => id);
  return { all: nodes.map(({ id }) => id), running, zones: zonesOfNodes(nodes) };
}

/** The role as text names it; undefined without a report, and under Paxos. */
export function roleOf(node: NodeState): RoleName | undefined {
  const report = ledReport(node);
  if (report === null) return undefined;
  return roleName({ ...report, isPreCandidate: raftReport(node)?.isPreCandidate ?? node.isPreCandidate });
}
