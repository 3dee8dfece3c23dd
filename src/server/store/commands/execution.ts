/** The context of a running command: its keys, its database and its time. */

import { countStep } from '../../../base/progress/work-meter.js';
import type { CommandDescription, NameIn } from '../../../base/resp/catalog/description.js';
import { REPLY_BYTES_MAX } from '../../../base/resp/limits.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import type { Collection, ReadonlyCollection } from '../collections/collection.js';
import type { SingleCommand } from '../command.js';
import { NO_INTERPRETER, WRONG_TYPE } from '../errors.js';
import type { Database } from '../keyspace/database.js';
import {
  type CollectionEncoding,
  type Content,
  Encoding,
  isCollection,
  isDue,
  type KeyRecord,
  type StringContent,
} from '../keyspace/key-record.js';
import type { Databases, Keys } from '../keyspace/keys.js';
import type { Keyspace } from '../keyspace/keyspace.js';
import { LongString } from '../keyspace/long-string.js';
import { LONG_VALUE_BYTES_MIN } from '../keyspace/record-memory.js';
import { SingleRecord } from '../keyspace/single-record.js';
import { StoredKeys } from '../keyspace/stored-keys.js';
import { refuse } from '../refusal.js';
import { hasFieldTimes, settleExpiry } from './hashes/field-times.js';

/** A command may take a millisecond without a step of its own, but most take less time than a report of progress. */
const COMMAND_STEPS = 16;

const NO_DATABASES = new ErrorReply(
  'NOTSUPPORTED on this engine, a command on a whole database cannot be combined with others',
);

/** Runs one command; the number of its arguments has been checked. */
export type Handler = (execution: Execution, commandArguments: readonly BinaryString[]) => Reply;

/** Exactly one handler for each of the described commands, by name. */
export type Handlers<Descriptions extends readonly CommandDescription[]> = Readonly<
  Record<NameIn<Descriptions>, Handler>
>;

/** A machine reuses one object for all its commands. */
export class Execution {
  databaseNumber = 0;
  /** Milliseconds since the epoch; the same for all commands of a transaction. */
  nowMs = 0;
  /** Returns numbers in [0, 1). */
  random: () => number = () => 0;
  /** How long the reply may be. The commands of a transaction share the limit. */
  replyBytesLeft: number = REPLY_BYTES_MAX;
  /** Runs EVAL and its relatives. A log has only their effects, so applying it needs no interpreter. */
  runScript: Handler = () => NO_INTERPRETER;
  /** The marks of the running command: see `revised-commands.ts`. */
  isRevised = false;
  isNewer = false;
  isQuiet = false;
  /** See `SingleCommand`. */
  isOnReplica = false;
  meetsMigration = false;
  showsCalls = false;
  /** Whether a script has called the command. Only a reply may depend on it, since a log has the effects without the script. */
  isInScript = false;

  constructor(public keys: Keys) {}

  /** Refuses the command where keys are fetched one by one. */
  get databases(): Databases {
    return this.keys.databases ?? refuse(NO_DATABASES);
  }

  /** For commands that need a node's own memory. */
  get keyspace(): Keyspace {
    return this.stored.keyspace;
  }

  get database(): Database {
    return this.keyspace.database(this.databaseNumber);
  }

  /** The log index. */
  get version(): number {
    return this.stored.index;
  }

  /** Call it before each command that is not part of a script. */
  prepare({
    database,
    isNewer,
    isOnReplica,
    isQuiet,
    isRevised,
    meetsMigration,
    showsCalls,
  }: SingleCommand): void {
    countStep(COMMAND_STEPS);
    this.databaseNumber = database;
    this.isRevised = isRevised === true;
    this.isNewer = isNewer === true;
    this.isQuiet = isQuiet === true;
    this.isOnReplica = isOnReplica === true;
    this.meetsMigration = meetsMigration === true;
    this.showsCalls = showsCalls === true;
    this.isInScript = false;
  }

  select(databaseNumber: number): void {
    this.databaseNumber = databaseNumber;
  }

  /** The record of an existing key of any type, or null. Read it before any change. */
  find(key: BinaryString, database: number = this.databaseNumber): KeyRecord | null {
    countStep();
    const record = this.keys.find(database, key);
    return record === null || isDue(record.expiresAtMs, this.nowMs) ? null : record;
  }

  /** Like `find`, but refuses the command if the key holds a collection. */
  findString(key: BinaryString): KeyRecord | null {
    const record = this.find(key);
    return record !== null && isCollection(record.encoding) ? refuse(WRONG_TYPE) : record;
  }

  /** Stores a string of which parts were changed, and keeps the expiry time of its key. */
  saveString(key: BinaryString, content: StringContent): void {
    this.put(key, content, this.find(key)?.expiresAtMs ?? null, Encoding.Raw);
  }

  /** Replaces any value and its expiry time by a string that a command has computed. The caller must not change the bytes afterwards. */
  putBytes(key: BinaryString, bytes: Buffer): void {
    // An overlay would take a long string for a changed part of the old one, and not count its memory.
    const isTakenOver = bytes.length >= LONG_VALUE_BYTES_MIN && this.keys instanceof StoredKeys;
    this.put(key, isTakenOver ? LongString.takeOver(bytes) : bytes.toString('latin1'), null, Encoding.Raw);
  }

  /** The collection at a key, or null. Refuses the command if the key holds another type. */
  read(key: BinaryString, encoding: CollectionEncoding): ReadonlyCollection | null {
    return this.findOfType(key, encoding)?.read() ?? null;
  }

  /**
   * Like `read`, for changes. They may take effect at once, so check everything first, and call `save` after the last
   * one. Open each key only once.
   */
  edit(key: BinaryString, encoding: CollectionEncoding): Collection | null {
    return this.findOfType(key, encoding)?.edit() ?? null;
  }

  /** Stores a new or edited collection, and keeps the expiry time of its key. An empty one deletes the key. */
  save(key: BinaryString, encoding: CollectionEncoding, collection: Collection): void {
    if (collection.size === 0) this.remove(key);
    else this.put(key, collection, this.find(key)?.expiresAtMs ?? null, encoding);
  }

  /** Like `save`, but replaces any value and its expiry time. */
  replace(key: BinaryString, encoding: CollectionEncoding, collection: Collection): void {
    if (collection.size === 0) this.remove(key);
    else this.put(key, collection, null, encoding);
  }

  /** Creates or overwrites a key. If the key has already expired, it is deleted, which also counts as a change. */
  put(
    key: BinaryString,
    content: Content,
    expiresAtMs: number | null = null,
    encoding: Encoding = Encoding.Automatic,
    database: number = this.databaseNumber,
  ): void {
    const record = isDue(expiresAtMs, this.nowMs) ? null : new SingleRecord(content, encoding, expiresAtMs);
    this.keys.put(database, key, record);
  }

  /** Changes the expiry time of a key, whose record is given. */
  expireAt(key: BinaryString, record: KeyRecord, expiresAtMs: number | null): void {
    if (hasFieldTimes(record)) {
      const hash = record.read().fork();
      this.put(key, hash, settleExpiry(hash, expiresAtMs), Encoding.Hash);
    } else this.put(key, record.copy(), expiresAtMs, record.encoding);
  }

  /** Returns whether the key existed. */
  remove(key: BinaryString, database: number = this.databaseNumber): boolean {
    if (this.find(key, database) === null) return false;
    this.keys.put(database, key, null);
    return true;
  }

  /** Like `find`, but refuses the command if the key holds another type. */
  findOfType(key: BinaryString, encoding: CollectionEncoding): KeyRecord | null {
    const record = this.find(key);
    return record === null || record.encoding === encoding ? record : refuse(WRONG_TYPE);
  }

  private get stored(): StoredKeys {
    return this.keys instanceof StoredKeys ? this.keys : refuse(NO_DATABASES);
  }
}

/** Random numbers for commands in the log, seeded with the log index so that all replicas draw the same. */
export class SeededRandom {
  private state = 0;

  restart(seed: number): void {
    this.state = seed | 0;
  }

  /** A number in [0, 1) from the mulberry32 generator. */
  readonly next = (): number => {
    this.state = (this.state + 0x6d2b79f5) | 0;
    const { state } = this;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}
