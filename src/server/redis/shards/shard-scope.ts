/** Which shards the commands of a connection cover if they name no key. */

import { ErrorReply } from '../../../base/resp/reply.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import type { Engine, Shard } from '../../replica/contract/engine.js';
import type { Uses } from '../context/server-context.js';
import { Topology } from './topology.js';

export type ScopedClient = Uses<
  'shardScope',
  'configuration' | 'engine' | 'events' | 'information' | 'migrations'
>;

/** Null unless the cluster has shards and the connection has selected one. */
export function selectedShard({ server, shardScope }: ScopedClient): ShardId | null {
  return server.engine.shards !== null && typeof shardScope === 'number' ? shardScope : null;
}

/** Whether the connection is treated as in Redis Cluster. One that has selected shards, as the endpoint and the tools do, never is. */
export function isRedirected({ server, shardScope }: ScopedClient): boolean {
  return shardScope === 'LED' && server.engine.shards?.sharding.redirects === true;
}

/** Any other replica forwards writes, so that a client of a single Redis works on every node. */
export function isOnReadOnlyReplica(client: ScopedClient): boolean {
  return isRedirected(client) && new Topology(client.server).isReplica;
}

/** Sorted by id. Empty in a cluster without shards, and on a master without slots unless the connection has selected some. */
export function coveredShards({ server, shardScope }: ScopedClient): readonly Shard[] {
  const { shards } = server.engine;
  if (shards === null) return [];
  if (shardScope === 'LED') return new Topology(server).served();
  return shardScope === 'ALL' ? shards.all : shards.all.slice(shardScope, shardScope + 1);
}

/**
 * This node's replica of the selected shard, in any state, or else the engine of the node. Do not keep it: replicas move.
 * `TRYAGAIN` if the node has no such replica.
 */
export function scopedEngine({ server, shardScope }: ScopedClient): Engine | ErrorReply {
  const { shards } = server.engine;
  if (shards === null || typeof shardScope !== 'number') return server.engine;
  const replica = shards.replicaOf(shardScope);
  if (replica !== null) return replica;
  const nodes = [...(shards.all[shardScope]?.replicas ?? [])].sort().join(', ');
  return new ErrorReply(
    `TRYAGAIN ${server.configuration.nodeId} has no replica of shard ${shardScope}; ask one of ${nodes}`,
  );
}
