/** Presents each shard as if it were a cluster of its own, so that the same rules find its leader, its quorum and its troubles. */
import type { NodeReport } from '../../../contracts/report/node-report.js';
import type { ShardState } from '../../../contracts/report/shard-state.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { ObservedNode } from './observed-node.js';
import { observeShards } from './shard-status.js';

export interface ShardGroup extends ShardState {
  /** Its voters, each with the report of its replica in place of that of the group of all nodes. */
  readonly nodes: readonly ObservedNode[];
}

const NO_REPLICA = {
  role: 'learner',
  term: 0,
  leader: null,
  commitIndex: 0,
  lastApplied: 0,
  lastLogIndex: 0,
  lastLogTerm: 0,
  isRecovering: true,
} as const;

/** In order; empty for a cluster without shards. `nodes`: all nodes. */
export function shardGroups(record: ClusterRecord, nodes: readonly ObservedNode[]): readonly ShardGroup[] {
  return observeShards(record, nodes).map((state) => ({
    ...state,
    nodes: nodes
      .filter(({ member }) => state.replicas.includes(member.id))
      .map(({ membership: _membership, ...node }) => ({
        ...node,
        report: replicaReport(node.report, state),
      })),
  }));
}

function replicaReport(report: NodeReport | null, state: ShardState): NodeReport | null {
  if (report?.engine !== 'raft') return null;
  const { isRecovering, ...position } = state.reports.get(report.id) ?? NO_REPLICA;
  const [voters, votersOutgoing = []] = state.electorates;
  const recovering = isRecovering ? `its replica of shard ${state.id} may lack acknowledged writes` : null;
  return {
    ...report,
    ...position,
    voters,
    votersOutgoing,
    learners: [],
    recovering,
    followers: [],
    sharding: null,
  };
}
