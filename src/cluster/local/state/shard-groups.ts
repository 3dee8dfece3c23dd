import type { NodeReport } from '../../../contracts/report/node-report.js';
import type { ShardState } from '../../../contracts/report/shard-state.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import { queryNode } from './node-probe.js';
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

/** The replicas of the shard with new reports, which have the digests of their keys. */
export function withDigests(
  record: ClusterRecord,
  { id, nodes }: ShardGroup,
  timeoutMs: number,
): Promise<readonly ObservedNode[]> {
  return Promise.all(
    nodes.map(async (node) => {
      const report = await queryNode(record, node.member, { timeoutMs, detail: 'with digest', shard: id });
      return { ...node, report: report === 'wrong password' ? null : report };
    }),
  );
}
