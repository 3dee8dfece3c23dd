/**
 * A 64-bit fingerprint of the machine. It adds up the hashes of all records, so their order does not matter. It
 * detects replicas that differ by mistake; it does not protect against forgery.
 */

import { LONG_VALUE_BYTES_MIN, type RecordMemory } from '../keyspace/record-memory.js';
import type { Address } from '../keyspace/slabs.js';
import type { LongTask } from '../long-task.js';
import { deletionsOf, type FrozenDatabase, type FrozenMachine } from './frozen-machine.js';
import { recordHead } from './record-head.js';

const LOW_SEED = 0x243f6a88;
const HIGH_SEED = 0x13198a2e;
const LOW_MULTIPLIER = 0x9e3779b1;
const HIGH_MULTIPLIER = 0x85ebca77;
const SLICE_BYTES = 64 * 1024;

/** Two 32-bit hashes of the same input. */
class Lanes {
  low = LOW_SEED;
  high = HIGH_SEED;

  addWord(word: number): void {
    const low = Math.imul(this.low ^ word, LOW_MULTIPLIER);
    const high = Math.imul((this.high + word) | 0, HIGH_MULTIPLIER);
    this.low = low ^ (low >>> 15);
    this.high = high ^ (high >>> 13);
  }

  /** `value` must be a nonnegative multiple of 0.5. */
  addNumber(value: number): void {
    const doubled = value * 2;
    this.addWord((doubled % 2 ** 32) | 0);
    this.addWord(Math.floor(doubled / 2 ** 32) | 0);
  }

  /** `start` must be a multiple of 4. */
  addBytes(bytes: Buffer, start: number, length: number): void {
    const words = new Uint32Array(bytes.buffer, start, length >>> 2);
    for (let at = 0; at < words.length; at += 1) this.addWord(words[at] as number);
    for (let at = length & ~3; at < length; at += 1) this.addWord(bytes[start + at] as number);
  }
}

/** 16 hexadecimal digits that cover everything in a snapshot but the receipts. Yields whenever it may pause. */
export function* digestOf(machine: FrozenMachine): LongTask<string> {
  const lanes = new Lanes();
  lanes.addNumber(machine.lastApplied);
  lanes.addNumber(machine.timeMs);
  try {
    for (const database of machine.databases) {
      lanes.addWord(database.number);
      yield* addRecords(lanes, database);
      addVersions(lanes, database);
    }
  } finally {
    for (const { records } of machine.databases) records.end();
  }
  return hexadecimal(lanes.high) + hexadecimal(lanes.low);
}

function* addRecords(lanes: Lanes, { records }: FrozenDatabase): LongTask<void> {
  let low = 0;
  let high = 0;
  const add = (record: Lanes): void => {
    low = (low + record.low) | 0;
    high = (high + record.high) | 0;
  };
  const postponed: { record: Lanes; pieces: Iterable<Uint8Array> }[] = [];
  const visit = (memory: RecordMemory, address: Address): void => {
    const record = hashRecord(memory, address);
    const large = memory.largeCollection(address);
    if (large === null) add(record);
    else {
      record.addWord(large.layout);
      postponed.push({ record, pieces: large.pieces() });
    }
  };
  while (records.read(SLICE_BYTES, visit)) {
    for (const { record, pieces } of postponed.splice(0)) {
      for (const piece of pieces) {
        // Replicas cut the pieces differently, so each byte counts by itself.
        for (let at = 0; at < piece.length; at += 1) record.addWord(piece[at] as number);
        yield;
      }
      add(record);
    }
    yield;
  }
  lanes.addNumber(records.size);
  lanes.addWord(low);
  lanes.addWord(high);
}

function addVersions(lanes: Lanes, database: FrozenDatabase): void {
  lanes.addNumber(database.swappedAtVersion);
  for (const [at, version] of deletionsOf(database)) {
    lanes.addWord(at);
    lanes.addNumber(version);
  }
}

function hashRecord(memory: RecordMemory, address: Address): Lanes {
  const lanes = new Lanes();
  const expiresAtMs = memory.expiresAtMs(address);
  lanes.addWord(memory.keyLength(address));
  const valueLength = memory.valueLength(address);
  lanes.addWord(valueLength);
  lanes.addWord(recordHead(memory.encoding(address), expiresAtMs !== null));
  lanes.addNumber(expiresAtMs ?? 0);
  lanes.addNumber(memory.version(address));
  const long = memory.longValue(address);
  const contentBytes = memory.keyLength(address) + (valueLength < LONG_VALUE_BYTES_MIN ? valueLength : 0);
  lanes.addBytes(memory.bytes(address), memory.keyStart(address), contentBytes);
  if (long !== null) lanes.addBytes(long, 0, long.length);
  return lanes;
}

function hexadecimal(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0');
}
