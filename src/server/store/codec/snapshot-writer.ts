/** Writes a snapshot of a frozen machine, in slices. */

import { OutputBuffer } from '../../../base/bytes/output-buffer.js';
import { isCollection } from '../keyspace/key-record.js';
import type { RecordMemory } from '../keyspace/record-memory.js';
import type { Address } from '../keyspace/slabs.js';
import { deletionsOf, type FrozenDatabase, type FrozenMachine } from './frozen-machine.js';
import { recordHead } from './record-head.js';
import { END_OF_DATABASES, SNAPSHOT_MARK } from './snapshot-format.js';

const SLICE_BYTES = 64 * 1024;

/**
 * A borrowed slice is valid only until the next one is asked for. That saves as much garbage as the snapshot has bytes, and
 * the memory that holds it until the next collection.
 */
export type SliceLifetime = 'lasting' | 'borrowed';

/** Yields the bytes in slices of about 64 KiB. */
export function* serialise(
  machine: FrozenMachine,
  lifetime: SliceLifetime,
  receipts: Uint8Array,
): Generator<Uint8Array, void, undefined> {
  const output = new OutputBuffer();
  output.writeString(SNAPSHOT_MARK);
  output.writeFloat64(machine.lastApplied);
  output.writeFloat64(machine.timeMs);
  try {
    for (const database of machine.databases) {
      writeHeader(output, database);
      yield* writeRecords(output, database, lifetime);
    }
  } finally {
    for (const { records } of machine.databases) records.end();
  }
  output.writeByte(END_OF_DATABASES);
  output.writeCount(receipts.length);
  output.writeLastingBytes(receipts);
  yield* slicesOf(output, lifetime);
}

/** A large collection takes many slices, so it follows the other records of the slice in which it was found. */
function* writeRecords(
  output: OutputBuffer,
  { records }: FrozenDatabase,
  lifetime: SliceLifetime,
): Generator<Uint8Array, void, undefined> {
  const postponed: { beginning: Buffer; pieces: Iterable<Uint8Array> }[] = [];
  const aside = new OutputBuffer();
  const visit = (memory: RecordMemory, address: Address): void => {
    const large = memory.largeCollection(address);
    writeKey(large === null ? output : aside, memory, address);
    if (large === null) writeValue(output, memory, address);
    else {
      aside.writeFloat64(large.packedBytes);
      aside.writeByte(large.layout);
      postponed.push({ beginning: Buffer.concat(aside.take()), pieces: large.pieces() });
    }
  };
  while (records.read(SLICE_BYTES, visit)) {
    for (const { beginning, pieces } of postponed.splice(0)) {
      output.writeLastingBytes(beginning);
      for (const piece of pieces) {
        output.writeLastingBytes(piece);
        if (output.length >= SLICE_BYTES) yield* slicesOf(output, lifetime);
      }
    }
    yield* slicesOf(output, lifetime);
  }
}

/** Long values are cut, so that no slice takes long to write. */
function* slicesOf(output: OutputBuffer, lifetime: SliceLifetime): Generator<Uint8Array, void, undefined> {
  for (const piece of output.take()) {
    for (let at = 0; at < piece.length; at += SLICE_BYTES) yield piece.subarray(at, at + SLICE_BYTES);
  }
  if (lifetime === 'borrowed') output.reuse();
}

function writeHeader(output: OutputBuffer, database: FrozenDatabase): void {
  const deletions = [...deletionsOf(database)];
  output.writeByte(database.number);
  output.writeFloat64(database.swappedAtVersion);
  output.writeCount(deletions.length);
  for (const [at, version] of deletions) {
    output.writeCount(at);
    output.writeFloat64(version);
  }
  output.writeCount(database.records.size);
}

function writeKey(output: OutputBuffer, memory: RecordMemory, address: Address): void {
  const expiresAtMs = memory.expiresAtMs(address);
  output.writeByte(recordHead(memory.encoding(address), expiresAtMs !== null));
  output.writeFloat64(memory.version(address));
  if (expiresAtMs !== null) output.writeFloat64(expiresAtMs);
  const bytes = memory.bytes(address);
  const keyStart = memory.keyStart(address);
  const valueStart = keyStart + memory.keyLength(address);
  output.writeCount(valueStart - keyStart);
  output.writeRange(bytes, keyStart, valueStart);
}

function writeValue(output: OutputBuffer, memory: RecordMemory, address: Address): void {
  const { bytes, length, start } = memory.valueRange(address);
  if (isCollection(memory.encoding(address))) output.writeFloat64(length);
  else output.writeCount(length);
  if (memory.longValue(address) === null) output.writeRange(bytes, start, start + length);
  else output.writeLastingBytes(bytes);
}
