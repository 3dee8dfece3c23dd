/**
 * Copies the keys of a cluster with shards: one shard after the other, each at one moment and from one of its replicas. A shard is
 * never left out, and never put together from two copies.
 */

import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { usageError } from '../../../base/errors/user-error.js';
import { remainingMsOf } from '../../../base/host/client-host.js';
import { processHost } from '../../../base/system/process-host.js';
import type { ArchivedPiece } from '../../../contracts/archive/record.js';
import { BACKUP_FIELDS, type BackupReport } from '../../../contracts/report/backup-report.js';
import { listOf, readFields, text } from '../../../contracts/report/fields.js';
import { type ShardId, shardIds } from '../../../contracts/shards/slots.js';
import type { Backend } from '../../api/backend.js';
import { ClientError, TEMPORARY_CODES } from '../../api/client-error.js';
import type { Keys, KeysOptions } from '../../api/keys.js';
import { type CopiedKeys, type KeyCopies, readPieces, type ShardMoment, wholeCopies } from './copied-keys.js';

/** So much of a shard is read before any of it is passed on. Until then, another replica can begin again. */
const HELD_BYTES_MAX = 32 * 1024 * 1024;
const RETRY_MS = 50;
const BOUND = { isBound: true };

interface ShardCopyOptions extends Pick<KeysOptions, 'nodes' | 'timeoutMs'> {
  readonly shards: number;
  readonly signal: AbortSignal;
  readonly heldBytesMax?: number;
}

/** The copies of any cluster. `keys`: a connection that nothing else uses. */
export function copiesOf(backend: Backend, keys: Keys, options: Omit<ShardCopyOptions, 'shards'>): KeyCopies {
  const { sharding } = backend;
  return sharding
    ? new ShardCopies(backend, keys, { ...options, shards: sharding.shards })
    : wholeCopies(keys);
}

export class ShardCopies implements KeyCopies {
  /** `keys` is used to find the replicas. */
  constructor(
    private readonly backend: Pick<Backend, 'keys'>,
    private readonly keys: Pick<Keys, 'send'>,
    private readonly options: ShardCopyOptions,
  ) {
    // Each shard has a connection that listens. Node.js would warn of more than ten.
    setMaxListeners(0, options.signal);
  }

  /** Fails unless every shard can be copied. */
  async report(): Promise<BackupReport> {
    const reportOf = async (shard: ShardId): Promise<BackupReport> => {
      const { close, result } = await this.onReplica(shard, async (_, report) => report);
      close();
      return result;
    };
    const reports = await Promise.all(shardIds(this.options.shards).map(reportOf));
    return {
      index: null,
      term: null,
      keyCount: reports.reduce((sum, { keyCount }) => sum + keyCount, 0),
      highestToken: Math.max(...reports.map(({ highestToken }) => highestToken ?? 0)) || null,
    };
  }

  async open(): Promise<CopiedKeys> {
    const shards: ShardMoment[] = [];
    return {
      report: await this.report(),
      pieces: this.pieces(shards),
      // A key of a later shard may hold a token that an earlier shard granted after its own moment.
      ending: async () => ({ highestToken: (await this.report()).highestToken, shards }),
    };
  }

  private async *pieces(moments: ShardMoment[]): AsyncGenerator<ArchivedPiece, void> {
    const { heldBytesMax = HELD_BYTES_MAX, shards } = this.options;
    for (const id of shardIds(shards)) {
      const { close, result } = await this.onReplica(id, async (keys, report) => {
        const rest = readPieces(keys);
        return { report, rest, held: await take(rest, heldBytesMax) };
      });
      try {
        yield* result.held;
        yield* result.rest;
      } catch (error) {
        throw ofShard(error, id);
      } finally {
        close();
      }
      moments.push({ id, index: result.report.index, term: result.report.term });
    }
  }

  /** Begins a copy and runs `work`, on one replica after the other until that succeeds. The copy lasts until `close` is called. */
  private async onReplica<T>(
    shard: ShardId,
    work: (keys: Keys, report: BackupReport) => Promise<T>,
  ): Promise<{ readonly result: T; close(): void }> {
    const { signal, timeoutMs } = this.options;
    const sinceMs = performance.now();
    const failed = new Set<string | null>();
    for (;;) {
      const startedMs = performance.now();
      const replicas = await this.replicasOf(shard);
      if (replicas.every((node) => failed.has(node))) failed.clear();
      const nodes = replicas.filter((node) => !failed.has(node));
      const keys = await this.backend.keys({ nodes, consistency: 'linearizable', timeoutMs });
      const close = (): void => {
        signal.removeEventListener('abort', close);
        keys.close();
      };
      signal.addEventListener('abort', close);
      let node: string | null = null;
      try {
        signal.throwIfAborted();
        await keys.send(['SHARD', 'SELECT', String(shard)]);
        node = keys.connectedTo;
        const report = readFields(BACKUP_FIELDS, await keys.send(['BACKUP', 'BEGIN'], BOUND));
        return { result: await work(keys, report), close };
      } catch (error) {
        close();
        const nowMs = performance.now();
        const hasTime = remainingMsOf(processHost, sinceMs, timeoutMs) > nowMs - startedMs + RETRY_MS;
        // A temporary error means that the replica has failed or moved.
        if (!(error instanceof ClientError && TEMPORARY_CODES.includes(error.code) && hasTime))
          throw ofShard(error, shard);
        for (const each of node === null ? nodes : [node]) failed.add(each);
      }
      await sleep(RETRY_MS, undefined, { signal });
    }
  }

  private async replicasOf(shard: ShardId): Promise<readonly string[]> {
    const listed = await this.keys.send(['SHARD', 'LIST']);
    const { replicas } = readFields(
      { replicas: listOf(text) },
      Array.isArray(listed) ? (listed[shard] ?? null) : null,
    );
    const { nodes } = this.options;
    if (nodes === null) return replicas;
    if (nodes.some((node) => replicas.includes(node))) return nodes;
    throw usageError(
      'USAGE',
      `${nodes.join(', ')} has no replica of shard ${shard}, so it cannot provide all keys.`,
      'Leave out --at.',
    );
  }
}

/** The first pieces, until they have `bytesMax` or there are no more. */
async function take(
  pieces: AsyncIterator<ArchivedPiece>,
  bytesMax: number,
): Promise<readonly ArchivedPiece[]> {
  const taken: ArchivedPiece[] = [];
  for (let bytes = 0; bytes < bytesMax; ) {
    const next = await pieces.next();
    if (next.done) break;
    taken.push(next.value);
    bytes += next.value.bytes.length;
  }
  return taken;
}

function ofShard(error: unknown, shard: ShardId): unknown {
  if (!(error instanceof ClientError)) return error;
  const named = new ClientError(
    error.code,
    `shard ${shard} could not be copied: ${error.message}`,
    error.hint,
  );
  named.shard = shard;
  return named;
}
