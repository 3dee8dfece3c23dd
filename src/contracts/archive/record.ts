/**
 * One key in a backup. Its record has nothing of the engine that stored it: a byte for the database and whether the
 * key expires, the expiry time if it does (float64), the key and the value, each after its length.
 */
import type { OutputBuffer } from '../../base/bytes/output-buffer.js';
import { PayloadReader } from '../../base/bytes/payload-reader.js';
import type { BinaryString } from '../../base/resp/reply.js';

export interface ArchivedKey {
  readonly database: number;
  readonly key: BinaryString;
  readonly value: BinaryString;
  /** Milliseconds since the epoch; null if the key does not expire. */
  readonly expiresAtMs: number | null;
}

/** Consecutive records, as a node sends them. */
export interface ArchivedPiece {
  readonly keyCount: number;
  readonly bytes: Buffer;
}

const EXPIRES_FLAG = 128;

/** Begins a record. The key and the value must follow, each after its length. */
export function beginRecord(output: OutputBuffer, database: number, expiresAtMs: number | null): void {
  output.writeByte(database + (expiresAtMs === null ? 0 : EXPIRES_FLAG));
  if (expiresAtMs !== null) output.writeFloat64(expiresAtMs);
}

/** Throws `MalformedBytesError` if `bytes` are not complete records. */
export function readRecords(bytes: Uint8Array): readonly ArchivedKey[] {
  const reader = new PayloadReader(bytes);
  const found: ArchivedKey[] = [];
  while (reader.position < bytes.length) {
    const head = reader.readByte();
    const expiresAtMs = head >= EXPIRES_FLAG ? reader.readFloat64() : null;
    const key = reader.readString();
    found.push({ database: head % EXPIRES_FLAG, key, value: reader.readString(), expiresAtMs });
  }
  return found;
}
