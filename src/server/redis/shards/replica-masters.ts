/** Gives each node that only follows one master, because a replica in Redis Cluster has no more than that. */
import type { NodeId } from '../../../protocols/consensus/types.js';

export interface HeldShard {
  readonly master: NodeId;
  readonly holders: readonly NodeId[];
  /** The node that leads it unless that has failed, or a user has chosen another. */
  readonly preferred?: NodeId | undefined;
}

/**
 * The master of each node that holds a shard and is the master of none. Every node computes the same. As in Redis, a former master follows
 * its successor, so a failover takes no replica from the other masters. A node that follows several masters chooses after those that have
 * less choice, and takes the one with the fewest replicas so far.
 *
 * All followers of a shard may be needed elsewhere. Its master then gets a replica that another can spare, which passes reads on.
 */
export function mastersOfReplicas(shards: readonly HeldShard[]): ReadonlyMap<NodeId, NodeId> {
  const replicas = new Map<NodeId, NodeId[]>(shards.map(({ master }) => [master, []]));
  const choices = new Map<NodeId, Set<NodeId>>();
  for (const { holders, master } of shards)
    for (const id of holders)
      if (!replicas.has(id)) choices.set(id, (choices.get(id) ?? new Set<NodeId>()).add(master));
  const countOf = (master: NodeId): number => replicas.get(master)?.length ?? 0;
  for (const { master, preferred } of shards)
    if (preferred !== undefined && choices.delete(preferred)) replicas.get(master)?.push(preferred);
  for (const [id, followed] of [...choices].sort(([a, x], [b, y]) => x.size - y.size || (a < b ? -1 : 1))) {
    const master = [...followed].reduce((best, each) => (countOf(each) < countOf(best) ? each : best));
    replicas.get(master)?.push(id);
  }
  for (const own of replicas.values().filter(({ length }) => length === 0)) {
    const most = replicas.values().reduce((best, each) => (each.length > best.length ? each : best));
    if (most.length > 1) own.push(...most.splice(-1));
  }
  return new Map([...replicas].flatMap(([master, own]) => own.map((id) => [id, master] as const)));
}
