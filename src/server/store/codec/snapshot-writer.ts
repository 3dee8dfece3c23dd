/** Writes a snapshot of a frozen machine, in slices. */
import { OutputBuffer } from '../../../base/bytes/output-buffer.js';
import type { RecordMemory } from '../keyspace/record-memory.js';
import type { Address } from '../keyspace/slabs.js';
import { deletionsOf, type FrozenDatabase, type FrozenMachine } from './frozen-machine.js';
import { END_OF_DATABASES, EXPIRES_FLAG, SNAPSHOT_MARK } from './snapshot-format.js';

const SLICE_BYTES = 64 * 1024;

/** Yields the bytes in slices of about 64 KiB. */
export function* serialise(machine: FrozenMachine): Generator<Uint8Array, void, undefined> {
  const output = new OutputBuffer();
  output.writeString(SNAPSHOT_MARK);
  output.writeFloat64(machine.lastApplied);
  output.writeFloat64(machine.timeMs);
  try {
    for (const database of machine.databases) {
      writeHeader(output, database);
      while (database.records.read(SLICE_BYTES, (memory, address) => writeRecord(output, memory, address))) {
        yield* slicesOf(output);
      }
    }
  } finally {
    for (const { records } of machine.databases) records.end();
  }
  output.writeByte(END_OF_DATABASES);
  yield* slicesOf(output);
}

/** Long values are cut, so that no slice takes long to write. */
function* slicesOf(output: OutputBuffer): Generator<Uint8Array, void, undefined> {
  for (const piece of output.take()) {
    for (let at = 0; at < piece.length; at += SLICE_BYTES) yield piece.subarray(at, at + SLICE_BYTES);
  }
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

function writeRecord(output: OutputBuffer, memory: RecordMemory, address: Address): void {
  const expiresAtMs = memory.expiresAtMs(address);
  output.writeByte(memory.encoding(address) + (expiresAtMs === null ? 0 : EXPIRES_FLAG));
  output.writeFloat64(memory.version(address));
  if (expiresAtMs !== null) output.writeFloat64(expiresAtMs);
  const bytes = memory.bytes(address);
  const keyStart = memory.keyStart(address);
  const valueStart = keyStart + memory.keyLength(address);
  output.writeCount(valueStart - keyStart);
  output.writeRange(bytes, keyStart, valueStart);
  output.writeCount(memory.valueLength(address));
  const long = memory.longValue(address);
  if (long === null) output.writeRange(bytes, valueStart, valueStart + memory.valueLength(address));
  else output.writeLastingBytes(long);
}
