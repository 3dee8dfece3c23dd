/** Reads and writes the keys of a cluster over the Redis protocol. Keys and values are binary strings. */

import { UserError } from '../../base/errors/user-error.js';
import { type BinaryString, ErrorReply, type Reply } from '../../base/resp/reply.js';
import { replyText } from '../../base/resp/reply-text.js';
import { toPrintable } from '../../base/text/printable.js';
import { isCollectionType } from '../../contracts/archive/elements.js';
import type { EngineTraits } from '../../contracts/report/engines.js';
import type { ChangesRequest, KeyChange } from '../api/changes.js';
import { isOperatingError } from '../api/client-error.js';
import type {
  CallOptions,
  CallWatcher,
  Following,
  KeyChoice,
  Keys,
  Outcome,
  PutOptions,
  ReadKey,
} from '../api/keys.js';
import type { Fence } from '../api/locks.js';
import { ClusterClient } from './cluster-client.js';
import { deleteBySlot } from './delete-by-slot.js';
import type { ClusterClientOptions } from './failover.js';
import { ClusterLocks } from './locks/cluster-locks.js';
import { sendFenced } from './locks/send-fenced.js';
import { keepsReadsInOrder, ReadPipeline } from './read-pipeline.js';
import { KEYS_AT_ONCE, scanPages } from './scan-pages.js';
import { refusedBy } from './translate-errors.js';

const READS = { hash: 'HGETALL', list: 'LRANGE', set: 'SMEMBERS', zset: 'ZRANGE', stream: 'XRANGE' } as const;

export class ClusterKeys implements Keys {
  readonly locks: ClusterLocks;
  private readonly client: ClusterClient;
  private readonly hasShards: boolean;
  private readonly reads: ReadPipeline | null;

  constructor(
    options: ClusterClientOptions,
    private readonly traits: EngineTraits,
  ) {
    this.client = new ClusterClient(options);
    this.hasShards = Boolean(options.sharding);
    this.reads = keepsReadsInOrder(traits, this.hasShards) ? new ReadPipeline(options.host) : null;
    this.locks = new ClusterLocks(options);
  }

  set watcher(watcher: CallWatcher | null) {
    this.client.watcher = watcher;
  }

  get watcher(): CallWatcher | null {
    return this.client.watcher;
  }

  get connectedTo(): string | null {
    return this.client.connectedTo?.id ?? null;
  }

  async get(key: BinaryString): Promise<BinaryString | null> {
    const reply = await this.sendForString(['GET', key]);
    return typeof reply === 'string' ? reply : null;
  }

  async put(key: BinaryString, value: BinaryString, options: PutOptions = {}): Promise<boolean> {
    const { fence, ifAbsent = false, ifValue, ttlMs } = options;
    const condition = ifAbsent ? ['NX'] : ifValue === undefined ? [] : ['IFEQ', ifValue];
    const expiry = ttlMs === undefined ? [] : ['PX', String(ttlMs)];
    return (await this.sendForString(['SET', key, value, ...condition, ...expiry], fence)) !== null;
  }

  async delete(keys: readonly BinaryString[], fence?: Fence): Promise<number> {
    if (this.hasShards && fence === undefined) return deleteBySlot(this, keys);
    if (this.traits.hasTransactions || fence !== undefined)
      return Number(await this.sendUnder(fence, ['DEL', ...keys]));
    const replies = await this.sendForEach('DEL', keys);
    return replies.reduce<number>((total, reply) => total + Number(reply), 0);
  }

  async increment(key: BinaryString, by: string, fence?: Fence): Promise<string> {
    return String(await this.sendForString(['INCRBY', key, by], fence));
  }

  async scan(prefix: BinaryString, limit: number, signal?: AbortSignal): Promise<readonly BinaryString[]> {
    const keys = new Set<BinaryString>();
    for await (const page of this.scanPages({ prefix })) {
      for (const key of page) keys.add(key);
      if (keys.size >= limit || signal?.aborted) break;
    }
    return [...keys].slice(0, limit).sort();
  }

  scanPages(choice: KeyChoice): AsyncIterable<readonly BinaryString[]> {
    return scanPages(this, choice);
  }

  async read(keys: readonly BinaryString[]): Promise<readonly ReadKey[]> {
    const found: ReadKey[] = [];
    for (let start = 0; start < keys.length; start += KEYS_AT_ONCE) {
      const batch = keys.slice(start, start + KEYS_AT_ONCE);
      const values = await this.valuesOf(batch);
      for (const [position, key] of batch.entries()) {
        const value = values[position];
        found.push({ key, value: typeof value === 'string' ? value : null });
      }
    }
    return found;
  }

  async send(command: readonly BinaryString[], options?: CallOptions): Promise<Reply> {
    const reply = await this.client.call(command, options);
    if (reply instanceof ErrorReply) throw refusedBy(reply, command[0] ?? '');
    return reply;
  }

  pipeline(commands: readonly (readonly BinaryString[])[]): Promise<readonly Outcome[]> {
    return this.client.pipeline(commands);
  }

  async readAhead(commands: Iterable<readonly BinaryString[]>): Promise<readonly Reply[]> {
    return this.reads === null ? [] : this.client.readAhead(this.reads, commands);
  }

  async fenced(fence: Fence, command: readonly BinaryString[]): Promise<Reply> {
    if (!this.traits.hasTransactions) {
      throw new UserError(
        'NOT_SUPPORTED',
        'Nothing was written: a fence needs a transaction, and this engine decides each key separately.',
        'Use the engine raft or etcd, or let the resource that the lock protects compare tokens.',
      );
    }
    return this.client.alone(() => sendFenced(this.locks.connections, fence, command), command);
  }

  follow(command: readonly BinaryString[], onReply: (reply: Reply) => void): Promise<Following> {
    return this.client.follow(command, onReply);
  }

  watchChanges(request: ChangesRequest): AsyncIterable<KeyChange> {
    return this.client.watchChanges(request);
  }

  close(): void {
    this.client.close();
    this.locks.close();
  }

  /** For a command whose first argument is a key. If that holds a collection, the error says which type. */
  private async sendForString(
    command: readonly [name: string, key: BinaryString, ...BinaryString[]],
    fence?: Fence,
  ): Promise<Reply> {
    try {
      return await this.sendUnder(fence, command);
    } catch (error) {
      if (!(error instanceof UserError) || error.code !== 'WRONGTYPE') throw error;
      const reply = await this.send(['TYPE', command[1]]).catch((failure: unknown) => {
        if (!isOperatingError(failure)) throw failure;
        return null;
      });
      const type = replyText(reply);
      if (!isCollectionType(type)) throw error;
      const message = `The key ${toPrintable(command[1])} holds a ${type}, not a string. Nothing was done.`;
      throw new UserError(
        'WRONGTYPE',
        message,
        `Use the Redis commands of its type, such as ${READS[type]}.`,
      );
    }
  }

  private sendUnder(fence: Fence | undefined, command: readonly BinaryString[]): Promise<Reply> {
    return fence === undefined ? this.send(command) : this.fenced(fence, command);
  }

  private async valuesOf(keys: readonly BinaryString[]): Promise<readonly Reply[]> {
    if (!this.traits.hasTransactions || this.hasShards) return (await this.sendForEach('MGET', keys)).flat();
    const reply = await this.send(['MGET', ...keys]);
    return Array.isArray(reply) ? reply : [];
  }

  private sendForEach(command: string, keys: readonly BinaryString[]): Promise<readonly Reply[]> {
    return Promise.all(keys.map((key) => this.send([command, key])));
  }
}
