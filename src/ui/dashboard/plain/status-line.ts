/** The state of a cluster as one line of text, and as one JSON value. */

import { formatCount } from '../../../base/text/count.js';
import { BACKGROUND_SYNC, describeProxy, endpointState } from '../../../cluster/api/status.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { nameScript } from '../../../contracts/report/long-script.js';
import { roundsPerOperation } from '../../../contracts/report/paxos-report.js';
import { OLD_LEADER } from '../../../contracts/report/role-name.js';
import {
  type ClusterState,
  faultsOf,
  figuresOfNode,
  hidesLeader,
  hidesVoters,
  highestCommit,
  isIsolated,
  isOldLeader,
  isPresent,
  isUnknownMember,
  leaderOf,
  ledReport,
  type NodeState,
  newestTerm,
  ownFaults,
  paxosFigures,
  roleOf,
  votesIn,
  votesMissing,
} from '../model/cluster-state.js';
import { isServing, type ShardRow, shardRows, totalCommit } from '../model/shards/shard-rows.js';

/**
 * As in `leader n2, term 3, quorum 3 of 3, commit 17; n1 running follower, …` or, under Paxos,
 * `quorum 3 of 3, chosen 17, rounds/op 1.06, conflicts 1; n1 running, …`.
 */
export function statusLine(state: ClusterState): string {
  if (state.absent !== null) return `no cluster: ${state.absent}`;
  // The line is printed whenever it changes, so it leaves out their times.
  const scripts = (state.longScripts ?? []).map(
    (script) => `; ${script.node} is busy with ${nameScript(script)}`,
  );
  return factsLine(state) + scripts.join('');
}

function factsLine(state: ClusterState): string {
  const proxy = state.endpoint?.proxy === undefined ? '' : `, ${describeProxy(state.endpoint.proxy)}`;
  const endpoint =
    state.endpoint === null
      ? ''
      : `; endpoint ${state.endpoint.port} ${endpointState(state.endpoint)}${proxy}`;
  if (state.shards !== null) return shardsLine(state, state.shards) + endpoint;
  const facts = ENGINES[state.engine].hasLeader ? leaderFacts(state) : proposalFacts(state);
  const mode = state.mode.backgroundSync ? BACKGROUND_SYNC : '';
  return `${facts.join(', ')}; ${state.nodes.map((node) => nodeText(node, state)).join(', ')}${endpoint}${mode && `; ${mode}`}`;
}

/** As in `7 of 8 shards serving, shard 3 no majority, commits 170; n1 leads 4, n2 crashed, …`. */
function shardsLine(state: ClusterState, shards: number): string {
  const rows = shardRows(state);
  const facts = [
    `${rows.filter(isServing).length} of ${formatCount(shards, 'shard')} serving`,
    ...rows
      .filter(({ condition }) => condition !== 'serving')
      .map(({ condition, id }) => `shard ${id} ${condition}`),
    `commits ${totalCommit(state)}`,
  ];
  const nodes = state.nodes.map((node) =>
    nodeText(node, state, `leads ${rows.filter(({ leader }) => leader === node.id).length}`),
  );
  return `${facts.join(', ')}; ${nodes.join(', ')}`;
}

function leaderFacts(state: ClusterState): readonly string[] {
  const leader = leaderOf(state);
  return [
    leader === null ? (hidesLeader(state) ? 'leader unknown' : 'no leader') : `leader ${leader.id}`,
    `term ${newestTerm(state) ?? '-'}`,
    quorumText(state),
    `commit ${highestCommit(state)}`,
  ];
}

function proposalFacts(state: ClusterState): readonly string[] {
  const figures = paxosFigures(state);
  if (figures === null) return [quorumText(state)];
  return [
    quorumText(state),
    `chosen ${figures.chosen}`,
    `rounds/op ${roundsPerOperation(figures) ?? '-'}`,
    `conflicts ${figures.conflicts}`,
  ];
}

function quorumText(state: ClusterState): string {
  if (state.nodes[0]?.obstacle) return 'quorum unknown';
  const counts = votesIn(state).map(({ all, present }) => `${present} of ${all}`);
  const verdict = votesMissing(state) === 0 ? 'quorum' : 'no quorum';
  return hidesVoters(state) ? verdict : `${verdict} ${counts.join(' and ')}`;
}

/** The same fields as `status --json`, except that counters continue across restarts of nodes. */
export function toJson(state: ClusterState): Readonly<Record<string, unknown>> {
  const { hasSharedLog } = ENGINES[state.engine];
  return {
    time: state.nowMs,
    cluster: state.cluster,
    ...(state.absent === null ? {} : { absent: state.absent }),
    engine: state.engine,
    leader: leaderOf(state)?.id ?? null,
    ...(hidesLeader(state) && { leaderUnknown: true }),
    term: newestTerm(state),
    commitIndex: hasSharedLog ? highestCommit(state) : null,
    ...(hasSharedLog ? {} : { paxos: paxosFigures(state) }),
    quorum: votesMissing(state) === 0,
    ...state.mode,
    ...(state.endpoint !== null && { endpoint: state.endpoint }),
    ...(state.longScripts?.length ? { longScripts: state.longScripts } : {}),
    nodes: state.nodes.map((node) => nodeToJson(node, hasSharedLog)),
    ...(state.shards !== null && { shards: shardRows(state).map(shardToJson) }),
  };
}

function shardToJson({
  commitIndex,
  id,
  leader,
  quorum,
  replicas,
  slots,
  term,
}: ShardRow): Readonly<Record<string, unknown>> {
  return { id, slots, leader, term, commitIndex, replicas, quorum };
}

function nodeToJson(node: NodeState, hasSharedLog: boolean): Readonly<Record<string, unknown>> {
  const led = ledReport(node);
  return {
    id: node.id,
    ...(node.zone && { zone: node.zone }),
    process: node.process,
    reachable: isPresent(node),
    faults: faultsOf(node),
    role: isPresent(node) ? (led?.role ?? null) : null,
    term: led?.term ?? null,
    commitIndex: led?.commitIndex ?? null,
    ...(hasSharedLog ? {} : { paxos: figuresOfNode(node) }),
  };
}

function nodeText(node: NodeState, cluster: ClusterState, given?: string): string {
  const part = given ?? (isOldLeader(node, cluster) ? OLD_LEADER : roleOf(node));
  if (isUnknownMember(node, cluster)) return `${node.id} unknown`;
  const state = node.process === 'running' && !isPresent(node) ? 'does not answer' : node.process;
  const role = isPresent(node) && !(part === 'follower' && hidesLeader(cluster)) ? part : undefined;
  const faults = [...(isIsolated(node, cluster) ? ['isolated'] : []), ...ownFaults(node)];
  return `${node.id} ${role ?? state}${faults.length === 0 ? '' : ` (${faults.join(', ')})`}`;
}
