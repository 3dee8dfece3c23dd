/** An opened shard is modelled as a cluster of its replicas, so that every view of a cluster can show it. */
import { type ShardId, slotsOf } from '../../../../contracts/shards/slots.js';
import { type ClusterEvent, isAboutNode } from '../../../../contracts/trace/events.js';
import {
  type ClusterState,
  emptyState,
  isPresent,
  type NodeState,
  raftReport,
  unknownNode,
} from '../cluster-state.js';
import type { RaftReport } from '../observation.js';
import { heldBy, isPlacedOn, shardRows } from './shard-rows.js';

/** These replace the fields of the metadata group. With `unknown`, the details claim no vote and no snapshot. */
const NOT_SUMMED_UP: Partial<RaftReport> = {
  sharding: null,
  firstLogIndex: 1,
  followers: [],
  snapshotsSent: [],
  votedFor: null,
  votesGranted: [],
  votesRefused: [],
  unknown: [],
};

/** Null if the cluster has no such shard. */
export function openShard(cluster: ClusterState, id: ShardId | null): ClusterState | null {
  const { engine, identity, nowMs, shards } = cluster;
  if (id === null || shards === null || id >= shards) return null;
  const empty = emptyState({ cluster: cluster.cluster, engine, nodes: [] });
  return { ...empty, identity, nowMs, absent: cluster.absent, shard: { id, slots: slotsOf(id, shards) } };
}

/** The nodes of a shard change as its replicas move. */
export function withReplicas(opened: ClusterState, cluster: ClusterState): ClusterState {
  const row = opened.shard === null ? undefined : shardRows(cluster)[opened.shard.id];
  const nodes = cluster.nodes
    .filter(({ id }) => row !== undefined && isPlacedOn(row, id))
    .map((whole) => {
      const { id, port, zone } = whole;
      const own = opened.nodes.find((node) => node.id === id && node.port === port) ?? {
        ...unknownNode(id, port),
        ...(zone && { zone }),
      };
      return own.report === null && !isPresent(whole) ? asLastReported(own, whole, row?.id) : own;
    });
  const isSame = nodes.length === opened.nodes.length && nodes.every((node, at) => node === opened.nodes[at]);
  return isSame && opened.absent === cluster.absent ? opened : { ...opened, nodes, absent: cluster.absent };
}

/** A node that was down when the shard was opened cannot be asked, but its last report as a whole sums up each replica. */
function asLastReported(own: NodeState, whole: NodeState, shard: ShardId | undefined): NodeState {
  const ofNode = raftReport(whole);
  const replica = heldBy(whole).find((held) => held.shard === shard);
  if (ofNode === null || replica === undefined) return own;
  const termRuns = [{ term: replica.lastLogTerm, firstIndex: replica.lastLogIndex }];
  const report: RaftReport = { ...ofNode, ...NOT_SUMMED_UP, ...replica, termRuns };
  return { ...own, report, asked: report, reportMs: whole.reportMs, run: whole.run };
}

/** The event as a cluster of only these replicas would report it; null if it does not concern them. */
export function eventOfReplicas({ nodes, shard }: ClusterState, event: ClusterEvent): ClusterEvent | null {
  const { shard: about, ...own } = event;
  if (!isAboutNode(event)) return about === shard?.id ? own : null;
  const concerned = 'peer' in event ? [event.node, event.peer] : [event.node];
  return concerned.every((id) => nodes.some((node) => node.id === id)) ? withoutGroup(event) : null;
}

/** An event about a node has the term and the log of the metadata group, which would pass for those of a shard. */
export function withoutGroup(event: ClusterEvent): ClusterEvent {
  return {
    ...event,
    term: null,
    ...(event.type === 'nodeStarted' && { lastLogIndex: null }),
  } as ClusterEvent;
}
