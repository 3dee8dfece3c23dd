/** The context of a running command: its database, its time and its log index. */
import type { CommandDescription, NameIn } from '../../../base/resp/catalog/description.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import type { Database } from '../keyspace/database.js';
import { KeyBytes } from '../keyspace/key-bytes.js';
import { Encoding, isDue, type KeyRecord } from '../keyspace/key-record.js';
import type { Keyspace } from '../keyspace/keyspace.js';
import { NO_RECORD } from '../keyspace/slabs.js';

/** Runs one command; the number of its arguments has been checked. */
export type Handler = (execution: Execution, commandArguments: readonly BinaryString[]) => Reply;

/** Exactly one handler for each of the described commands, by name. */
export type Handlers<Descriptions extends readonly CommandDescription[]> = Readonly<
  Record<NameIn<Descriptions>, Handler>
>;

/** A machine reuses one object for all its commands. */
export class Execution {
  database: Database;
  databaseNumber = 0;
  /** Milliseconds since the epoch; the same for all commands of a transaction. */
  nowMs = 0;
  /** The log index, which becomes the version of changed records. */
  version = 0;
  /** Returns numbers in [0, 1). */
  random: () => number = () => 0;

  constructor(readonly keyspace: Keyspace) {
    this.database = keyspace.database(0);
  }

  select(databaseNumber: number): void {
    this.databaseNumber = databaseNumber;
    this.database = this.keyspace.database(databaseNumber);
  }

  /** The record of an existing key, or null. Read it before any change. */
  find(key: BinaryString): KeyRecord | null {
    return this.database.recordAt(key, this.nowMs);
  }

  /**
   * Creates or overwrites a key. If the key has already expired, it is deleted, which also counts as a
   * change.
   */
  put(
    key: BinaryString,
    value: BinaryString,
    expiresAtMs: number | null = null,
    encoding: Encoding = Encoding.Automatic,
    database: Database = this.database,
  ): void {
    database.keys.put(KeyBytes.of(key), { value, encoding, expiresAtMs, version: this.version });
    if (isDue(expiresAtMs, this.nowMs)) database.remove(database.keys.find(KeyBytes.of(key)), this.version);
  }

  /** Changes the expiry time of a key, whose record is given. */
  expireAt(key: BinaryString, record: KeyRecord, expiresAtMs: number | null): void {
    this.put(key, record.value, expiresAtMs, record.encoding);
  }

  /** Returns whether the key existed. */
  remove(key: BinaryString, database: Database = this.database): boolean {
    const address = database.keys.find(KeyBytes.of(key));
    if (address === NO_RECORD || isDue(database.keys.memory.expiresAtMs(address), this.nowMs)) return false;
    database.remove(address, this.version);
    return true;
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
