/**
 * The registers of an acceptor, in the tables of the store: outside the JavaScript heap, found by key, in the order
 * of their hashes or by the time at which their key expires. Each numbered database has a table of its own.
 *
 * The encoding of a record, which only the store's commands need, holds the marks of a register.
 */

import type { BinaryString } from '../../../../base/resp/reply.js';
import { invariant } from '../../../../protocols/consensus/invariant.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { Ballot } from '../../../../protocols/paxos/ballot.js';
import type { Register, RegisterBallot } from '../../../../protocols/paxos/register.js';
import type { RegisterBallots, RegisterPage, Registers } from '../../../../protocols/paxos/registers.js';
import type { FrozenTable } from '../../../store/keyspace/frozen-table.js';
import { type ByteRange, KeyBytes } from '../../../store/keyspace/key-bytes.js';
import { HASH_LIMIT } from '../../../store/keyspace/key-hash.js';
import { Encoding } from '../../../store/keyspace/key-record.js';
import { KeyTable } from '../../../store/keyspace/key-table.js';
import { INTERNAL_DATABASE } from '../../../store/keyspace/keyspace.js';
import type { RecordMemory } from '../../../store/keyspace/record-memory.js';
import { type Address, NO_RECORD } from '../../../store/keyspace/slabs.js';
import { expiryOf } from '../../../store/single-key.js';
import { hasAccepted, isTombstone, RegisterBytes } from './register-bytes.js';

const CHOSEN = 1;
const PREPARED = 2;
/** A page ends after this many bytes of keys, since keys may be long. */
const PAGE_BYTES_MAX = 64 * 1024;

/** The registers of one database. */
export interface RegisterDatabase {
  readonly number: number;
  readonly table: KeyTable;
  /** The number of registers without a key: nothing was accepted, or a tombstone. */
  withoutKey: number;
}

/** The registers of one database at an earlier moment. */
export interface FrozenRegisters {
  readonly database: number;
  readonly records: FrozenTable;
}

export class RegisterTable implements Registers {
  /** The expired states that were replaced or removed. */
  expiredKeys = 0;
  /** How often a register was set or removed. */
  changes = 0;
  /** Only for that count; null during recovery. */
  wallMs: (() => number) | null = null;
  private readonly internalListeners: ((key: BinaryString) => void)[] = [];
  private readonly byNumber: (RegisterDatabase | undefined)[] = [];
  private readonly format = new RegisterBytes();
  preparedCount = 0;
  /** How often the tables were frozen: the version of all records since. */
  private version = 0;

  get size(): number {
    return this.databases.reduce((size, { table }) => size + table.size, 0);
  }

  /** The memory that all registers take, tombstones included. */
  get dataBytes(): number {
    let bytes = 0;
    for (const database of this.byNumber) bytes += database?.table.dataBytes ?? 0;
    return bytes;
  }

  /** The databases that were ever used. */
  get databases(): readonly RegisterDatabase[] {
    return this.byNumber.filter((database) => database !== undefined);
  }

  /** `listener` gets the key of each register of the internal database that is set. */
  onInternalSet(listener: (key: BinaryString) => void): void {
    this.internalListeners.push(listener);
  }

  /** Null if it was never used. */
  database(number: number): RegisterDatabase | null {
    return this.byNumber[number] ?? null;
  }

  get(name: string): Register | null {
    const { table } = this.databaseOf(name);
    const address = table.find(keyOf(name));
    return address === NO_RECORD ? null : this.registerAt(table.memory, address);
  }

  ballots(name: string): RegisterBallots | null {
    const { table } = this.databaseOf(name);
    const address = table.find(keyOf(name));
    return address === NO_RECORD ? null : this.format.ballots(table.memory.valueRange(address));
  }

  set(name: string, register: Register): void {
    const state = register.accepted?.value.state ?? null;
    const expiresAtMs = state === null ? Number.POSITIVE_INFINITY : expiryOf(state);
    const database = this.databaseOf(name);
    const key = keyOf(name);
    const address = database.table.find(key);
    this.changes += 1;
    this.countExpiry(database, address, expiresAtMs);
    this.leave(database, address);
    this.put(database, key, this.format.encode(register), expiresAtMs);
    if (register.isChosen) this.mark(database.table, database.table.find(key), CHOSEN);
    if (database.number === INTERNAL_DATABASE)
      for (const listener of this.internalListeners) listener(name.slice(1));
  }

  promise(name: string, ballot: Ballot): void {
    const database = this.databaseOf(name);
    const { table } = database;
    const { memory } = table;
    const key = keyOf(name);
    const address = table.find(key);
    const known = address === NO_RECORD ? null : memory.valueRange(address);
    const expiresAtMs = known === null ? null : memory.expiresAtMs(address);
    const isChosen = known !== null && (memory.encoding(address) & CHOSEN) !== 0;
    const changed = this.format.withPromise(known, ballot);
    this.leave(database, address);
    this.put(database, key, changed, expiresAtMs ?? Number.POSITIVE_INFINITY);
    if (isChosen) this.mark(table, table.find(key), CHOSEN);
  }

  remove(name: string): void {
    const database = this.databaseOf(name);
    const address = database.table.find(keyOf(name));
    if (address === NO_RECORD) return;
    this.changes += 1;
    this.countExpiry(database, address, null);
    this.leave(database, address);
    database.table.remove(address);
  }

  /** A round may accept the same state again, which has the same expiry time. */
  private countExpiry({ number, table }: RegisterDatabase, address: number, nextMs: number | null): void {
    const expiresAtMs = address === NO_RECORD ? null : table.memory.expiresAtMs(address);
    if (expiresAtMs === null || expiresAtMs === nextMs || number === INTERNAL_DATABASE) return;
    if (this.wallMs !== null && expiresAtMs <= this.wallMs()) this.expiredKeys += 1;
  }

  markChosen(name: string, ballot: Ballot): void {
    const { table } = this.databaseOf(name);
    const address = table.find(keyOf(name));
    if (address === NO_RECORD) return;
    if (this.format.hasAcceptedBallot(table.memory.valueRange(address), ballot)) {
      this.mark(table, address, CHOSEN);
    }
  }

  markPrepared(name: string, accepted: Ballot, promised: Ballot): void {
    const { table } = this.databaseOf(name);
    const address = table.find(keyOf(name));
    if (address === NO_RECORD || this.isPrepared(table.memory, address)) return;
    const register = table.memory.valueRange(address);
    if (!this.format.hasAcceptedBallot(register, accepted)) return;
    if (!this.format.hasPromised(register, promised)) return;
    this.mark(table, address, PREPARED);
    this.preparedCount += 1;
  }

  takePrepared(name: string): boolean {
    const { table } = this.databaseOf(name);
    const { memory } = table;
    const address = table.find(keyOf(name));
    if (address === NO_RECORD || !this.isPrepared(memory, address)) return false;
    memory.setEncoding(address, memory.encoding(address) & ~PREPARED);
    this.preparedCount -= 1;
    return true;
  }

  /** In the order of the databases, then of the hashes of the keys. */
  page(from: number, countMax: number): RegisterPage {
    const registers: RegisterBallot[] = [];
    let visited = 0;
    let bytes = 0;
    let last = -1;
    for (const { number, table } of this.databases) {
      const { memory } = table;
      const start = number * HASH_LIMIT;
      if (start + HASH_LIMIT <= from) continue;
      for (const address of table.inOrder(Math.max(0, from - start))) {
        const place = start + memory.hash(address);
        // A page never ends between registers with the same place, because the next one starts at a place.
        if ((visited >= countMax || bytes >= PAGE_BYTES_MAX) && place !== last) {
          return { registers, next: place };
        }
        last = place;
        visited += 1;
        const ballot = this.ballotsAt(memory, address).accepted;
        if (ballot === null) continue;
        const key = registerOf(number, memory.keyText(address));
        registers.push({ key, ballot });
        bytes += key.length;
      }
    }
    return { registers, next: null };
  }

  placeOf(name: string): number {
    return name.charCodeAt(0) * HASH_LIMIT + keyOf(name).hash;
  }

  /** The table must not change during the iteration. */
  *[Symbol.iterator](): Generator<readonly [string, Register], void, undefined> {
    for (const { number, table } of this.databases) {
      for (const address of table.inOrder(0)) {
        const name = registerOf(number, table.memory.keyText(address));
        yield [name, this.registerAt(table.memory, address)];
      }
    }
  }

  /** All registers as they are now, to be read while they change. */
  freeze(): readonly FrozenRegisters[] {
    const { version } = this;
    this.version += 1;
    return this.databases.map(({ number, table }) => ({ database: number, records: table.freeze(version) }));
  }

  /** The register in a record of a table or of a frozen copy. */
  registerAt(memory: RecordMemory, address: Address): Register {
    const isChosen = (memory.encoding(address) & CHOSEN) !== 0;
    return this.format.decode(memory.valueRange(address), isChosen);
  }

  ballotsAt(memory: RecordMemory, address: Address): RegisterBallots {
    return this.format.ballots(memory.valueRange(address));
  }

  /**
   * Some registers whose key has expired at `nowMs` and was last written by a proposer for which `isWanted` is true. At
   * most `countMax` expired keys are looked at, and any of them may be among these.
   */
  someDue(
    nowMs: number,
    isWanted: (proposer: NodeId) => boolean,
    countMax: number,
    random: () => number,
  ): readonly string[] {
    const due: string[] = [];
    for (const { number, table } of this.databases) {
      const { expiry, memory } = table;
      for (const address of expiry.someDue(nowMs, countMax, random)) {
        const { accepted } = this.ballotsAt(memory, address);
        if (accepted === null || !isWanted(accepted.nodeId)) continue;
        due.push(registerOf(number, memory.keyText(address)));
      }
    }
    return due;
  }

  /** Infinity if no key expires. */
  get nextExpiryMs(): number {
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { table } of this.databases) if (table.isUsed) nextMs = Math.min(nextMs, table.expiry.nextMs);
    return nextMs;
  }

  private put(database: RegisterDatabase, key: KeyBytes, value: ByteRange, expiresAtMs: number): void {
    if (!hasAccepted(value) || isTombstone(value)) database.withoutKey += 1;
    database.table.put(key, {
      value,
      encoding: Encoding.Automatic,
      expiresAtMs: expiresAtMs === Number.POSITIVE_INFINITY ? null : expiresAtMs,
      version: this.version,
    });
  }

  /** The record at `address`, if any, is about to be replaced or removed. */
  private leave(database: RegisterDatabase, address: Address): void {
    if (address === NO_RECORD) return;
    const { memory } = database.table;
    const register = memory.valueRange(address);
    if (!hasAccepted(register) || isTombstone(register)) database.withoutKey -= 1;
    if (this.isPrepared(memory, address)) this.preparedCount -= 1;
    invariant(database.withoutKey >= 0 && this.preparedCount >= 0, 'a register was not counted');
  }

  private mark({ memory }: KeyTable, address: Address, mark: number): void {
    memory.setEncoding(address, memory.encoding(address) | mark);
  }

  private isPrepared(memory: RecordMemory, address: Address): boolean {
    return (memory.encoding(address) & PREPARED) !== 0;
  }

  private databaseOf(name: string): RegisterDatabase {
    const number = name.charCodeAt(0);
    const known = this.byNumber[number];
    if (known !== undefined) return known;
    const database = { number, table: new KeyTable(), withoutKey: 0 };
    this.byNumber[number] = database;
    return database;
  }
}

/** The register name of a key: one character for the database, then the key. */
export function registerOf(database: number, key: BinaryString): string {
  return String.fromCharCode(database) + key;
}

export function partsOfRegister(name: string): { readonly database: number; readonly key: BinaryString } {
  return { database: name.charCodeAt(0), key: name.slice(1) };
}

/** Valid only until the next call. */
function keyOf(name: string): KeyBytes {
  return KeyBytes.of(name, 1);
}
