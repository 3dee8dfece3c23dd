/** The shards of a cluster and their replicas, as the grid and the ring show them. */

import { isCutOff } from '../../../../contracts/report/links.js';
import { roleName } from '../../../../contracts/report/role-name.js';
import type { ReplicaReport } from '../../../../contracts/report/shard-report.js';
import { type ShardState, shardStates } from '../../../../contracts/report/shard-state.js';
import {
  type ClusterState,
  isDown,
  isPresent,
  type NodeState,
  raftReport,
  seenNow,
} from '../cluster-state.js';

export type ShardCondition = 'serving' | 'moving' | 'no leader' | 'cut off' | 'no majority';

export interface ShardRow extends ShardState {
  readonly condition: ShardCondition;
  /** The nodes that the ring has given the shard, and that have no vote in it yet. */
  readonly arriving: readonly string[];
  /** The nodes that still have a replica, although the ring has taken it from them. */
  readonly leaving: readonly string[];
}

export type ReplicaCondition =
  | 'none'
  | 'leader'
  | 'follower'
  | 'pre-candidate'
  | 'candidate'
  | 'arriving'
  | 'leaving'
  | 'recovering'
  | 'down'
  | 'paused'
  | 'silent'
  | 'cut off';

let cached: { readonly nodes: readonly NodeState[]; readonly rows: readonly ShardRow[] } | null = null;

/** By id. Empty without shards, and before the first report. Several panels ask for each frame. */
export function shardRows({ nodes }: ClusterState): readonly ShardRow[] {
  if (cached?.nodes !== nodes) cached = { nodes, rows: rowsOf(nodes) };
  return cached.rows;
}

function rowsOf(nodes: readonly NodeState[]): readonly ShardRow[] {
  const current = shardStates(seenNow(nodes));
  const answers = nodes.filter(isPresent).map(({ report }) => report);
  const isComplete = current.length > 0 && current.every(({ term }) => term !== null);
  return (isComplete ? current : shardStates(nodes)).map((known) => {
    const state = current[known.id];
    // What was last known of a shard stays visible while none of its replicas answers.
    const shard =
      state?.term != null
        ? state
        : { ...known, leader: null, quorum: state?.quorum ?? false, reports: new Map() };
    const { learners, planned, replicas, reports } = shard;
    const holding = new Set([...replicas, ...learners, ...reports.keys()]);
    const arriving = planned.filter((id) => !replicas.includes(id));
    const leaving = [...holding].filter((id) => !planned.includes(id));
    // A leader that is cut off serves nothing, although the others have not replaced it yet.
    const isLost = answers.some(
      (one) => one.id === shard.leader && isCutOff(one, answers, shard.electorates),
    );
    const row = { ...shard, arriving, leaving };
    return { ...row, condition: isLost && row.quorum ? 'cut off' : conditionOf(row) };
  });
}

function conditionOf({ arriving, leader, leaving, quorum }: Omit<ShardRow, 'condition'>): ShardCondition {
  if (!quorum) return 'no majority';
  if (leader === null) return 'no leader';
  return isMoving({ arriving, leaving }) ? 'moving' : 'serving';
}

export function isMoving({ arriving, leaving }: Pick<ShardRow, 'arriving' | 'leaving'>): boolean {
  return arriving.length + leaving.length > 0;
}

/** Whether it takes reads and writes. */
export function isServing({ condition }: ShardRow): boolean {
  return condition === 'serving' || condition === 'moving';
}

/** Whether the node has a replica of the shard in any state, or is about to get one. */
export function isPlacedOn(row: ShardRow, node: string): boolean {
  return row.planned.includes(node) || row.leaving.includes(node);
}

/** `isIsolated`: injected faults keep the node from a majority of the shard. */
export function replicaCondition(row: ShardRow, node: NodeState, isIsolated: boolean): ReplicaCondition {
  const { id } = node;
  if (!isPlacedOn(row, id)) return 'none';
  if (isDown(node)) return 'down';
  if (!isPresent(node)) return node.process === 'paused' ? 'paused' : 'silent';
  if (row.leader === id) return 'leader';
  if (isIsolated) return 'cut off';
  if (row.arriving.includes(id)) return 'arriving';
  if (row.leaving.includes(id)) return 'leaving';
  const report = row.reports.get(id);
  if (report?.isRecovering !== false) return 'recovering';
  const role = roleName(report);
  return role === 'candidate' || role === 'pre-candidate' ? role : 'follower';
}

/** The replicas that the node has reported last. */
export function heldBy(node: NodeState): readonly ReplicaReport[] {
  return raftReport(node)?.sharding?.held ?? [];
}

/** The committed entries of all shards together. */
export function totalCommit({ nodes }: ClusterState): number {
  const highest = new Map<number, number>();
  for (const { commitIndex, shard } of nodes.flatMap(heldBy)) {
    highest.set(shard, Math.max(highest.get(shard) ?? 0, commitIndex));
  }
  return [...highest.values()].reduce((total, commitIndex) => total + commitIndex, 0);
}
