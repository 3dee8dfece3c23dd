/**
 * If less time is left than a node needs to report a missing quorum, a write could time out with an unknown outcome. So a read that needs a
 * quorum is sent first: if it fails, the write is never sent.
 */
import { changesNothing } from '../../base/resp/catalog/read-commands.js';
import type { BinaryString } from '../../base/resp/reply.js';
import { shardOfKey } from '../../contracts/shards/slots.js';
import { ClientError } from '../api/client-error.js';
import { firstKeyOf } from './call-kinds.js';
import { type Attempt, type ClusterClientOptions, resultOf } from './failover.js';
import type { NodeConnection } from './node-connection.js';
import { quorumRead } from './quorum-read.js';

/** For the round trip to the node on a busy machine. */
const PATIENCE_MARGIN_MS = 300;

export class QuorumCheck {
  /** When the last read that passed has ended, for each shard. Writes are sent one after another, so those that waited for it share it. */
  private readonly passedMs = new WeakMap<NodeConnection, number[]>();

  constructor(private readonly options: ClusterClientOptions) {}

  /** Null if the command may be sent. */
  async failure(
    connection: NodeConnection,
    command: readonly BinaryString[],
    attempt: Attempt,
  ): Promise<ClientError | null> {
    const { cluster, consistency, patienceMs = 0, sharding } = this.options;
    if (consistency === 'stale' || changesNothing(command)) return null;
    if (attempt.remainingMs() > patienceMs + PATIENCE_MARGIN_MS) return null;
    const key = firstKeyOf(command);
    // With shards, only the state of the command's own shard matters.
    const shardRead = key === undefined ? null : ['EXISTS', key];
    const read = sharding ? shardRead : quorumRead(cluster?.().engine);
    const shard = sharding && key !== undefined ? shardOfKey(key, sharding.shards) : 0;
    const passedMs = this.passedMs.get(connection) ?? [];
    if (read === null || (passedMs[shard] ?? Number.NEGATIVE_INFINITY) > attempt.calledMs) return null;
    const outcome = await resultOf(connection, read, attempt.remainingMs());
    if (outcome instanceof ClientError) return outcome;
    passedMs[shard] = this.options.host.nowMs();
    this.passedMs.set(connection, passedMs);
    return null;
  }
}
