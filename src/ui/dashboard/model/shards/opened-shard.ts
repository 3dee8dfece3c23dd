/** An opened shard is modelled as a cluster of its replicas, so that every view of a cluster can show it. */
import { type ShardId, slotsOf } from '../../../../contracts/shards/slots.js';
import { type ClusterEvent, isAboutNode } from '../../../../contracts/trace/events.js';
import { type ClusterState, emptyState, unknownNode } from '../cluster-state.js';
import { isPlacedOn, shardRows } from './shard-rows.js';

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
    .map(
      ({ id, port }) =>
        opened.nodes.find((node) => node.id === id && node.port === port) ?? unknownNode(id, port),
    );
  const isSame = nodes.length === opened.nodes.length && nodes.every((node, at) => node === opened.nodes[at]);
  return isSame && opened.absent === cluster.absent ? opened : { ...opened, nodes, absent: cluster.absent };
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
