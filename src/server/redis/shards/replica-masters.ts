/** Gives each node that only follows one master, because a replica in Redis Cluster has no more than that. */
import type { NodeId } from '../../../protocols/consensus/types.js';

export interface HeldShard {
  readonly master: NodeId;
  readonly holders: readonly NodeId[];
}

/**
 * The master of each node that holds a shard and is the master of none. Every node computes the same. A node that follows several
 * masters chooses after those that have less choice, and takes the one with the fewest replicas so far.
 */
export function mastersOfReplicas(shards: readonly HeldShard[]): ReadonlyMap<NodeId, NodeId> {
  const counts = new Map(shards.map(({ master }) => [master, 0]));
  const choices = new Map<NodeId, Set<NodeId>>();
  for (const { holders, master } of shards)
    for (const id of holders)
      if (!counts.has(id)) choices.set(id, (choices.get(id) ?? new Set<NodeId>()).add(master));
  const countOf = (master: NodeId): number => counts.get(master) ?? 0;
  const masters = new Map<NodeId, NodeId>();
  for (const [id, followed] of [...choices].sort(([a, x], [b, y]) => x.size - y.size || (a < b ? -1 : 1))) {
    const master = [...followed].reduce((best, each) => (countOf(each) < countOf(best) ? each : best));
    counts.set(master, countOf(master) + 1);
    masters.set(id, master);
  }
  return masters;
}
