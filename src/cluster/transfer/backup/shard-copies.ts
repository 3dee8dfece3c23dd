/**
 * Copies the keys of a cluster with shards, each shard from one of its replicas. All copies begin while the nodes hold their writes, so they are
 * of one moment. A shard is never left out, and never put together from two copies.
 */

import { usageError } from '../../../base/errors/user-error.js';
import type { ArchivedPiece } from '../../../contracts/archive/record.js';
import { BACKUP_FIELDS, type BackupReport, WRITTEN_FIELDS } from '../../../contracts/report/backup-report.js';
import { listOf, readFields, text } from '../../../contracts/report/fields.js';
import { type ShardId, shardIds } from '../../../contracts/shards/slots.js';
import { ClientError } from '../../api/client-error.js';
import type { Keys } from '../../api/keys.js';
import { type CopiedKeys, type KeyCopies, readPieces } from './copied-keys.js';
import {
  BOUND,
  type CopyConnection,
  type CopyOptions,
  connect,
  type HeldBackend,
  HeldNodes,
  patiently,
} from './held-nodes.js';

/** So much is read before any of it is passed on. Until then, the copy can begin again with other replicas. */
const HELD_BYTES_MAX = 32 * 1024 * 1024;

interface ShardCopyOptions extends CopyOptions {
  readonly shards: number;
  readonly heldBytesMax?: number;
}

/** A copy that has begun on a replica, and lasts as long as its connection. */
interface ShardCopy extends CopyConnection {
  readonly id: ShardId;
  readonly report: BackupReport;
  readonly lastWritten: number | null;
}

export class ShardCopies implements KeyCopies {
  /** `keys` is used to find the replicas. */
  constructor(
    private readonly backend: HeldBackend,
    private readonly keys: Pick<Keys, 'send'>,
    private readonly options: ShardCopyOptions,
  ) {}

  /** Fails unless every shard can be copied. */
  async report(): Promise<BackupReport> {
    const copies = await this.beginAll();
    closeAll(copies);
    return reportOf(copies);
  }

  open(): Promise<CopiedKeys> {
    return patiently(this.options, async () => {
      // If a shard has no majority, this fails before any write is held.
      const trials = await this.beginAll();
      try {
        const copies = await this.atOneMoment(trials);
        const rest = piecesOf(copies);
        const held = await take(rest, this.options.heldBytesMax ?? HELD_BYTES_MAX);
        const shards = copies.map(({ id, report: { index, term } }) => ({ id, index, term }));
        return {
          report: reportOf(copies),
          pieces: joined(held, rest),
          // Locks are not held, so a key may have a token that another shard granted after its own copy began.
          ending: async () => ({ highestToken: (await this.report()).highestToken, shards }),
          close: () => closeAll(copies),
        };
      } catch (error) {
        closeAll(trials);
        throw error;
      }
    });
  }

  /** Replaces the copies on their connections. */
  private async atOneMoment(trials: readonly ShardCopy[]): Promise<readonly ShardCopy[]> {
    const nodes = await HeldNodes.open(this.backend, this.options);
    try {
      return await nodes.during(async () => {
        const first = await beginAgain(trials);
        return nodes.hasSilentNode ? confirmed(first) : first;
      });
    } finally {
      nodes.close();
    }
  }

  /** By shard. */
  private async beginAll(): Promise<readonly ShardCopy[]> {
    const outcomes = await Promise.allSettled(
      shardIds(this.options.shards).map((id) => this.beginOnReplica(id)),
    );
    const copies = outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? [outcome.value] : []));
    const failure = outcomes.find((outcome) => outcome.status === 'rejected');
    if (failure === undefined) return copies;
    closeAll(copies);
    throw failure.reason;
  }

  /** Tries one replica after the other. */
  private beginOnReplica(id: ShardId): Promise<ShardCopy> {
    const failed = new Set<string | null>();
    return patiently(this.options, async () => {
      const replicas = await this.replicasOf(id);
      if (replicas.every((node) => failed.has(node))) failed.clear();
      const nodes = replicas.filter((node) => !failed.has(node));
      const { close, keys } = await connect(this.backend, { ...this.options, nodes });
      let node: string | null = null;
      try {
        await keys.send(['SHARD', 'SELECT', String(id)]).catch((error: unknown) => failIn(id, error));
        node = keys.connectedTo;
        return { id, keys, close, ...(await begin(keys, id)) };
      } catch (error) {
        close();
        for (const each of node === null ? nodes : [node]) failed.add(each);
        throw error;
      }
    });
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

async function begin(keys: Keys, shard: ShardId): Promise<Pick<ShardCopy, 'lastWritten' | 'report'>> {
  const reply = await keys.send(['BACKUP', 'BEGIN'], BOUND).catch((error: unknown) => failIn(shard, error));
  return { report: readFields(BACKUP_FIELDS, reply), ...readFields(WRITTEN_FIELDS, reply) };
}

function beginAgain(copies: readonly ShardCopy[]): Promise<readonly ShardCopy[]> {
  return Promise.all(copies.map(async (copy) => ({ ...copy, ...(await begin(copy.keys, copy.id)) })));
}

/** A node that holds no writes may have made some. If two rounds of copies are the same, all shards were like that between the rounds. */
async function confirmed(first: readonly ShardCopy[]): Promise<readonly ShardCopy[]> {
  const second = await beginAgain(first);
  if (second.every(({ id, lastWritten }) => lastWritten === first[id]?.lastWritten)) return second;
  const message =
    'the shards could not be copied at one moment, because a node does not answer and keys keep changing';
  throw new ClientError('TIMEOUT', message, 'see `conclave status`, and resume or stop that node');
}

function reportOf(copies: readonly ShardCopy[]): BackupReport {
  return {
    index: null,
    term: null,
    keyCount: copies.reduce((sum, { report }) => sum + report.keyCount, 0),
    highestToken: Math.max(...copies.map(({ report }) => report.highestToken ?? 0)) || null,
  };
}

function closeAll(copies: readonly ShardCopy[]): void {
  for (const { close } of copies) close();
}

async function* piecesOf(copies: readonly ShardCopy[]): AsyncGenerator<ArchivedPiece, void> {
  for (const { id, keys } of copies) {
    try {
      yield* readPieces(keys);
    } catch (error) {
      failIn(id, error);
    }
  }
}

async function* joined(
  first: readonly ArchivedPiece[],
  rest: AsyncIterable<ArchivedPiece>,
): AsyncGenerator<ArchivedPiece, void> {
  yield* first;
  yield* rest;
}

/** The first pieces, until they have `bytesMax` or there are no more. */
async function take(
  pieces: AsyncIterator<ArchivedPiece>,
  bytesMax: number,
): Promise<readonly ArchivedPiece[]> {
  const taken: ArchivedPiece[] = [];
  for (let bytes = 0; bytes < bytesMax;) {
    const next = await pieces.next();
    if (next.done) break;
    taken.push(next.value);
    bytes += next.value.bytes.length;
  }
  return taken;
}

function failIn(shard: ShardId, error: unknown): never {
  if (!(error instanceof ClientError)) throw error;
  const named = new ClientError(
    error.code,
    `shard ${shard} could not be copied: ${error.message}`,
    error.hint,
  );
  named.shard = shard;
  throw named;
}
