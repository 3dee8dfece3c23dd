/**
 * The replicated key-value machine: its contents and replies are a function of the log. It uses no clock and
 * no randomness of its own. The leader adds the time to each entry, and the machine's clock is the latest of
 * these times, unless an entry sets it back. Keys that are due by that clock are removed before an entry is
 * applied, so they expire at the same log position on every replica.
 *
 * Deliberately left out: eviction and access control.
 */

import type { WatchScope } from '../../base/resp/changes.js';
import { REPLY_BYTES_MAX } from '../../base/resp/limits.js';
import { type BinaryString, type ErrorReply, NULL_ARRAY, OK, type Reply } from '../../base/resp/reply.js';
import { UnknownEntryError } from '../../contracts/versions/unknown-entry.js';
import { InvariantError, invariant } from '../../protocols/consensus/invariant.js';
import type { LogIndex } from '../../protocols/consensus/types.js';
import type { ChangeFeed } from './changes/change.js';
import { ChangeListeners } from './changes/change-listeners.js';
import { ChangeRecorder } from './changes/change-recorder.js';
import { ChangeRing } from './changes/change-ring.js';
import { FrozenScope } from './changes/frozen-scope.js';
import {
  commandTime,
  openCommand,
  type StoredCommand,
  type StoredTransaction,
  setsClock,
} from './codec/command-codec.js';
import { digestOf } from './codec/digest.js';
import { trailerOf } from './codec/entry-trailer.js';
import { FrozenKeys } from './codec/frozen-keys.js';
import { freeze } from './codec/frozen-machine.js';
import { isPlainSet, PlainSet } from './codec/plain-set.js';
import type { RestoredMachine } from './codec/snapshot-loader.js';
import { type SliceLifetime, serialise } from './codec/snapshot-writer.js';
import type { ReadCommand, SingleCommand, WatchedKey } from './command.js';
import { checkArity } from './commands/arity.js';
import { commandTable, longHandlerOf } from './commands/command-table.js';
import { Execution, SeededRandom } from './commands/execution.js';
import { internalCommands } from './commands/internal-commands.js';
import { APPLIED_REVISION, PUBLISHED_REVISION, VERSION_READ } from './commands/internal-reads.js';
import { DATABASE_OUT_OF_RANGE, REPLY_TOO_LONG } from './errors.js';
import type { KeyRecord } from './keyspace/key-record.js';
import type { Keys } from './keyspace/keys.js';
import { DATABASE_COUNT, INTERNAL_DATABASE, Keyspace } from './keyspace/keyspace.js';
import { StoredKeys } from './keyspace/stored-keys.js';
import type { LockListener } from './locks/lock.js';
import { FENCED } from './locks/rules.js';
import { isSlowRead } from './long-commands.js';
import { finish, type LongTask } from './long-task.js';
import type { Audience, Publication } from './publication.js';
import { RECEIPTS_READ, Receipts } from './receipts/receipts.js';
import { isRead, wouldExceed } from './reply-room.js';
import { type BugLog, isAllocationFailure, requestFailed } from './request-bugs.js';
import { countedBytes } from './revised-commands.js';
import { STAGE_KEY } from './rewind/names.js';

/**
 * How many expired keys and fields are removed before an entry is applied. If more are due, they no longer exist for any
 * command, but still take memory. An entry that only advances the clock leaves time for more.
 */
const EXPIRED_BY_ENTRY_MAX = 32;
const EXPIRED_BY_CLOCK_ENTRY_MAX = 512;
const COMMANDS_BETWEEN_PAUSES = 128;

export class Store {
  private audience: Audience | null = null;
  private readonly publish = (publication: Publication): void => {
    this.lastPublished = this.appliedIndex + 1;
    this.audience?.deliver(publication);
  };
  private readonly lockListeners: LockListener[] = [];
  private readonly lockChanged: LockListener = (name, lock) => {
    for (const listener of this.lockListeners) listener(name, lock);
  };
  private keyspace = new Keyspace();
  private stored = new StoredKeys(this.keyspace, this.publish, this.lockChanged);
  private readonly execution = new Execution(this.stored);
  private readonly plainSet = new PlainSet();
  private readonly random = new SeededRandom();
  private appliedIndex: LogIndex = 0;
  private clockMs = 0;
  /** No later entry has done more than advance the clock. Replicas may differ in this. */
  lastWritten: LogIndex = 0;
  /** No later entry has published a message. Replicas may differ in this, too. */
  lastPublished: LogIndex = 0;
  private readonly listeners = new ChangeListeners(true);
  /** The changes of each entry, reported as soon as all of it is applied. */
  readonly changes: ChangeFeed = this.listeners;
  readonly history: ChangeRing;
  /** Do not keep it: a snapshot replaces it. */
  receipts: Receipts = new Receipts();
  private readonly recorder: ChangeRecorder;

  /** `log` gets the bugs of reads, which then answer with an error. Without it, they are thrown. */
  constructor(
    historyBytesMax?: number,
    private readonly log: BugLog | null = null,
  ) {
    this.history = new ChangeRing(historyBytesMax);
    this.recorder = new ChangeRecorder(this.history);
    this.keyspace.recorder = this.recorder;
  }

  /** `audience` gets the messages of the entries that are applied. There is only one. */
  listen(audience: Audience): void {
    this.audience = audience;
  }

  /** `listener` gets each change of a lock, while its entry is applied. */
  onLockChange(listener: LockListener): void {
    this.lockListeners.push(listener);
  }

  /** Index of the newest entry that was applied or skipped; initially 0. */
  get lastApplied(): LogIndex {
    return this.appliedIndex;
  }

  /** The machine's clock, in milliseconds since the epoch. */
  get timeMs(): number {
    return this.clockMs;
  }

  /** When the next key or field expires, in milliseconds since the epoch; Infinity if none does. */
  get nextExpiryMs(): number {
    return this.keyspace.nextExpiryMs;
  }

  /** Whether keys that are due by the machine's clock still wait to be removed. */
  get hasExpiredKeys(): boolean {
    return this.keyspace.hasExpired(this.clockMs);
  }

  get expiredKeys(): number {
    return this.recorder.expiredKeys;
  }

  /** It grows whenever keys or fields are removed because they were due. */
  get expiries(): number {
    return this.recorder.expiredKeys + this.recorder.sweeps;
  }

  /** The memory that all keys and values take. The stage of a rewind is left out, so that it never makes clients' writes fail. */
  get dataBytes(): number {
    const internal = this.keyspace.database(INTERNAL_DATABASE);
    return this.keyspace.dataBytes - (internal.keys.expiry.size > 0 ? internal.bytesOf(STAGE_KEY) : 0);
  }

  /** The share of one key in `dataBytes`. */
  bytesOf(database: number, key: BinaryString): number {
    return this.keyspace.database(database).bytesOf(key);
  }

  /** The keys at `lastApplied`, only to be read, and only until the next entry is applied. */
  get appliedKeys(): Keys {
    return this.stored;
  }

  /** The same watch, with the current version if only other keys have changed that: see `Database`. */
  renew(watched: WatchedKey): WatchedKey {
    return {
      ...watched,
      version: this.keyspace.database(watched.database).renew(watched.key, watched.version),
    };
  }

  /**
   * Applies the entry at `index`, which must follow `lastApplied`, and returns its reply. Throws `UnknownEntryError`, or
   * `MalformedBytesError` if `payload` is not a command, which means that the log is damaged. The payload may be
   * only a part of its buffer, from `start` to `end`, because a view for each entry is not free.
   */
  apply(index: LogIndex, payload: Uint8Array, start = 0, end = payload.length): Reply {
    if (setsClock(payload, start)) return finish(this.applyLong(index, payload.subarray(start, end)));
    // The short way of a plain SET makes no texts, which listeners need.
    const reply =
      !this.startRecording() && isPlainSet(payload, start)
        ? this.applySet(index, payload, start, end)
        : this.run(this.begin(index, payload, start, end));
    return this.end(index, payload, start, end, reply);
  }

  /**
   * Like `apply`, for an entry that may take long. Until the task is done, the machine is between two entries:
   * neither read nor freeze it.
   */
  *applyLong(index: LogIndex, payload: Uint8Array): LongTask<Reply> {
    this.startRecording();
    if (setsClock(payload, 0)) yield* this.setClockBack(-commandTime(payload));
    const reply = yield* this.runLong(this.begin(index, payload, 0, payload.length));
    return this.end(index, payload, 0, payload.length, reply);
  }

  /** Moves past the entry at `index`, which must follow `lastApplied`. Enough for an entry without a command. */
  advance(index: LogIndex): void {
    if (index !== this.appliedIndex + 1)
      throw new InvariantError(`entry ${index} cannot follow entry ${this.appliedIndex}`);
    this.appliedIndex = index;
    const changes = this.recorder.take();
    this.history.advance();
    if (changes !== null && changes.length > 0) this.listeners.changed({ revision: index, changes });
  }

  /** Like `read`, for a command that visits very many keys or elements. Entries may be applied before it ends. */
  readLong(command: ReadCommand, nowMs: number): LongTask<Reply> {
    const read = longHandlerOf(command.arguments[0] ?? '');
    invariant(read !== null, () => `${command.arguments[0]} is no long read`);
    this.prepareRead(command, nowMs);
    return read(this.execution, command.arguments);
  }

  /**
   * Answers a read. Keys that are due at `nowMs`, or by the machine's clock if that is later, do not exist.
   * `random` returns numbers in [0, 1). `#VERSION key` returns the version for WATCH, and `#COUNTKEYSINSLOT
   * slot` the number of keys in a hash slot.
   */
  read(command: ReadCommand, nowMs: number, random: () => number): Reply {
    const name = command.arguments[0] ?? '';
    invariant(commandTable.get(name)?.kind !== 'write', () => `${name} is not a read`);
    if (name === RECEIPTS_READ) return this.receipts.describeNode(Number(command.arguments[1]));
    if (name === VERSION_READ && command.arguments[2] === APPLIED_REVISION) return this.appliedIndex;
    if (name === VERSION_READ && command.arguments[2] === PUBLISHED_REVISION) return this.lastPublished;
    this.prepareRead(command, nowMs);
    this.execution.random = random;
    return this.run(command);
  }

  /**
   * A fingerprint of the whole machine, the same on all replicas at the same index. Reads every
   * key; entries may be applied before it ends.
   */
  digest(): LongTask<string> {
    return digestOf(freeze(this.keyspace, this.clockMs, this.appliedIndex));
  }

  /**
   * The machine at `lastApplied`, frozen before this returns, to be read in slices while entries are applied.
   * Replaced records stay in memory until it has been read to the end or abandoned.
   */
  snapshot(lifetime: SliceLifetime = 'lasting'): Iterable<Uint8Array> {
    return serialise(
      freeze(this.keyspace, this.clockMs, this.appliedIndex),
      lifetime,
      this.receipts.encoded(),
    );
  }

  /** The keys at `lastApplied`, frozen before this returns. The caller reads them to the end, or ends them. */
  keys(): FrozenKeys {
    return new FrozenKeys(freeze(this.keyspace, this.clockMs, this.appliedIndex, DATABASE_COUNT - 1));
  }

  /** Like `keys`, for a watcher. */
  keysIn(scope: WatchScope): FrozenScope {
    return new FrozenScope(this.keyspace, scope, this.appliedIndex, this.clockMs);
  }

  /** Replaces everything by a machine that was loaded from a snapshot. */
  replace({ keyspace, lastApplied, receipts = new Receipts(), timeMs }: RestoredMachine): void {
    this.receipts = receipts;
    this.keyspace = keyspace;
    this.stored = new StoredKeys(keyspace, this.publish, this.lockChanged);
    keyspace.recorder = this.recorder;
    this.recorder.take();
    this.execution.keys = this.stored;
    // A transaction that was partly applied never ends.
    this.execution.replyBytesLeft = REPLY_BYTES_MAX;
    this.appliedIndex = lastApplied;
    this.lastWritten = lastApplied;
    this.lastPublished = lastApplied;
    this.clockMs = timeMs;
    this.history.restart(lastApplied);
    this.audience?.missed();
    this.listeners.missed();
  }

  /** Returns false if no one listens. */
  private startRecording(): boolean {
    if (this.listeners.isEmpty) return false;
    this.recorder.changes = [];
    return true;
  }

  private applySet(index: LogIndex, payload: Uint8Array, start: number, end: number): Reply {
    const set = this.plainSet;
    this.lastWritten = index;
    set.read(payload, start, end, index);
    const { database, key } = set;
    if (this.passTime(commandTime(payload, start), EXPIRED_BY_ENTRY_MAX)) this.recordIfExpired(database, key);
    this.history.addPut(database, key, set.value);
    this.keyspace.database(database).keys.put(key, set);
    return OK;
  }

  /** The history must be the same whichever way a node applies a SET. */
  private recordIfExpired(database: number, { bytes, length, start }: PlainSet['key']): void {
    const key = Buffer.from(bytes.buffer, bytes.byteOffset + start, length).toString('latin1');
    const old = this.stored.find(database, key);
    if (old !== null && this.findOld(database, key) === null) this.recorder.expired(database, key, old);
  }

  /** Removes keys that are due by now. Returns true if there are so many that some may be left for later entries. */
  private passTime(timeMs: number, expiredMax: number): boolean {
    if (timeMs > this.clockMs) this.clockMs = Math.floor(timeMs);
    if (!this.keyspace.hasExpired(this.clockMs)) return false;
    return this.expire(expiredMax);
  }

  private expire(countMax: number): boolean {
    // A hash that loses fields gets the version of the entry that is being applied.
    this.stored.index = this.appliedIndex + 1;
    return this.stored.expire(this.clockMs, countMax) === countMax;
  }

  /** Keys that have expired but still take memory are removed first, or they would exist again. */
  private *setClockBack(timeMs: number): LongTask<void> {
    if (timeMs >= this.clockMs) return;
    while (this.expire(EXPIRED_BY_CLOCK_ENTRY_MAX)) yield;
    this.clockMs = Math.floor(timeMs);
  }

  private prepareRead({ database }: ReadCommand, nowMs: number): void {
    this.execution.nowMs = Math.max(this.clockMs, Math.floor(nowMs));
    this.stored.index = this.appliedIndex;
    if (database < DATABASE_COUNT) this.execution.select(database);
  }

  /** Prepares the execution of an entry. */
  private begin(index: LogIndex, payload: Uint8Array, start: number, end: number): StoredCommand {
    const { command, timeMs } = openCommand(payload, start, end);
    this.passTime(timeMs, command.kind === 'clock' ? EXPIRED_BY_CLOCK_ENTRY_MAX : EXPIRED_BY_ENTRY_MAX);
    if (command.kind !== 'clock') this.lastWritten = index;
    const { execution } = this;
    execution.nowMs = this.clockMs;
    this.stored.index = index;
    execution.random = this.random.next;
    this.random.restart(index);
    return command;
  }

  /** Moves past an entry that has run, and returns its reply. */
  private end(index: LogIndex, bytes: Uint8Array, start: number, end: number, reply: Reply): Reply {
    const { clockMs, receipts } = this;
    const own =
      trailerOf(bytes, start) === 0 ? reply : receipts.applied(index, bytes, start, end, reply, clockMs);
    receipts.expire(clockMs);
    this.advance(index);
    return own;
  }

  private run(command: StoredCommand): Reply {
    if (command.kind === 'clock') return null;
    if (command.kind === 'transaction') return finish(this.runTransaction(command));
    const name = command.arguments[0] ?? '';
    const run = commandTable.get(name)?.run ?? internalCommands.get(name);
    const refusal = this.refusalOf(command);
    try {
      return refusal ?? run?.(this.execution, command.arguments) ?? null;
    } catch (error) {
      return this.failed(command, error);
    }
  }

  private *runLong(command: StoredCommand): LongTask<Reply> {
    if (command.kind === 'transaction') return yield* this.runTransaction(command);
    const handler = command.kind === 'single' ? longHandlerOf(command.arguments[0] ?? '') : null;
    if (command.kind === 'clock' || handler === null) return this.run(command);
    const refusal = this.refusalOf(command);
    try {
      return refusal ?? (yield* handler(this.execution, command.arguments));
    } catch (error) {
      return this.failed(command, error);
    }
  }

  /**
   * A read in the log has changed nothing, and would stop every replica, also at each restart. A write may be half done. A lack of
   * memory strikes only this replica, whose later random choices in the entry could then differ from those of the others.
   */
  private failed(command: SingleCommand, error: unknown): ErrorReply {
    if (this.log === null || !isRead(command) || isAllocationFailure(error)) throw error;
    return requestFailed(this.log, command.arguments[0] ?? '', error);
  }

  /** Selects the database of a command that may run. */
  private refusalOf(command: SingleCommand): ErrorReply | null {
    const name = command.arguments[0] ?? '';
    const known = commandTable.get(name);
    if (known === undefined && !internalCommands.has(name)) {
      throw new UnknownEntryError(
        `unknown command ${JSON.stringify(name)} at index ${this.appliedIndex + 1}`,
      );
    }
    const refusal = known === undefined ? null : checkArity(known.specification, command.arguments);
    if (refusal !== null) return refusal;
    if (command.database >= DATABASE_COUNT) return DATABASE_OUT_OF_RANGE;
    this.execution.prepare(command);
    this.recorder.running(command, this.clockMs);
    return null;
  }

  private readonly findOld = (database: number, key: BinaryString): KeyRecord | null =>
    this.keyspace.database(database).recordAt(key, this.clockMs);

  private *runTransaction({ commands, watched }: StoredTransaction): LongTask<Reply> {
    for (const { database, key, version } of watched) {
      if (this.keyspace.database(database).versionAt(key, this.clockMs) !== version) return NULL_ARRAY;
    }
    let bytesLeft = REPLY_BYTES_MAX;
    const replies: Reply[] = [];
    for (const command of commands) {
      const isLong = longHandlerOf(command.arguments[0] ?? '') !== null;
      let reply: Reply = REPLY_TOO_LONG;
      this.execution.replyBytesLeft = bytesLeft;
      // A command whose reply would be too long is rejected and does nothing.
      if (!wouldExceed(command, bytesLeft, this.findOld))
        reply = isLong ? yield* this.runLong(command) : this.run(command);
      this.execution.replyBytesLeft = REPLY_BYTES_MAX;
      if (reply === FENCED) return reply;
      if (isRead(command) && countedBytes(command, reply) > bytesLeft) reply = REPLY_TOO_LONG;
      bytesLeft -= countedBytes(command, reply);
      replies.push(reply);
      if (replies.length % COMMANDS_BETWEEN_PAUSES === 0 || isSlowRead(command)) yield;
    }
    return replies;
  }
}
