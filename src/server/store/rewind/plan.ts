/**
 * The plan of a rewind as bytes: a header, and parts with steps. The process of the past writes it, and the store carries it out. It
 * is in the log and in snapshots, so never change the meaning of these bytes.
 *
 * A step is its kind, the database and the key. A step that keeps the key continues with its expiry time, or 0 for none. One that
 * has a value ends with the encoding and the value. A large collection has only its layout there, and its entries in steps before.
 */
import { latin1Text } from '../../../base/bytes/latin1-text.js';
import { OutputBuffer } from '../../../base/bytes/output-buffer.js';
import { PayloadReader } from '../../../base/bytes/payload-reader.js';
import { checkPattern } from '../../../base/resp/glob.js';
import { DATABASE_COUNT } from '../../../base/resp/limits.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { checkEntry } from '../collections/entry.js';
import { KeyBytes } from '../keyspace/key-bytes.js';
import { HASH_BITS } from '../keyspace/key-hash.js';
import { Encoding, isCollection } from '../keyspace/key-record.js';

const MARK = 'conclave rewind 1';
const RANGE_BITS = 12;
/** Keys are counted by the range of their hashes, so that a conflict concerns only a few of them. */
export const RANGE_COUNT = 2 ** RANGE_BITS;

export function rangeOf(hash: number): number {
  return hash >>> (HASH_BITS - RANGE_BITS);
}

export function firstHashOf(range: number): number {
  return range * 2 ** (HASH_BITS - RANGE_BITS);
}

/** The keys that the point was compared with. The plan has no step for those that were equal. */
export interface Base {
  readonly revision: number;
  readonly timeMs: number;
  /** Only the keys that match are rewound. */
  readonly pattern: BinaryString;
  /** Only this database is rewound; all of them if it is left out. */
  readonly database?: number | undefined;
}

export interface PlanHeader {
  readonly base: Base;
  /** The number of keys of the base in each range. */
  readonly counts: readonly number[];
  /** Expiry times count from this time of the point. */
  readonly pointMs: number;
}

export const StepKind = {
  /** The key is in the base, but not at the point. */
  Delete: 0,
  /** The key has another expiry time than in the base, and the same value. */
  Expire: 1,
  /** The key is not in the base. */
  Create: 2,
  /** The key has another value than in the base. */
  Replace: 3,
  /** The key has the same value as in the base. This copy is needed only if a client has changed the key since. */
  Spare: 4,
  /** Some entries of the next collection. It has no database and no key. */
  Entries: 5,
} as const;
export type StepKind = (typeof StepKind)[keyof typeof StepKind];

export function encodeHeader({ base, counts, pointMs }: PlanHeader): BinaryString {
  const output = new OutputBuffer();
  output.writeString(MARK);
  for (const number of [base.revision, base.timeMs, pointMs]) output.writeFloat64(number);
  output.writeString(base.pattern);
  for (const count of counts) output.writeCount(count);
  if (base.database !== undefined) output.writeByte(base.database);
  return Buffer.concat(output.take()).toString('latin1');
}

/** Throws `MalformedBytesError`. */
export function decodeHeader(text: BinaryString): PlanHeader {
  const reader = new PayloadReader(Buffer.from(text, 'latin1'));
  if (reader.readString() !== MARK) reader.fail('it is not the plan of a rewind');
  const [revision, timeMs, pointMs] = [readWhole(reader), readWhole(reader), readWhole(reader)];
  const pattern = reader.readString();
  if (checkPattern(pattern) !== null) reader.fail('the pattern is too long');
  const counts = Array.from({ length: RANGE_COUNT }, () => reader.readCount());
  const database = reader.position < text.length ? readBelow(reader, DATABASE_COUNT) : undefined;
  reader.expectEnd();
  return { base: { revision, timeMs, pattern, database }, counts, pointMs };
}

/** A key as a step has it. */
export interface StepKey {
  readonly database: number;
  readonly key: BinaryString;
  readonly expiresAtMs: number | null;
  readonly encoding: Encoding;
  readonly value: BinaryString;
}

export class StepWriter {
  private readonly output = new OutputBuffer();

  get bytes(): number {
    return this.output.length;
  }

  /** It leaves out the fields that the kind does not have. */
  write(kind: Exclude<StepKind, typeof StepKind.Entries>, step: StepKey): void {
    const { output } = this;
    output.writeByte(kind);
    output.writeByte(step.database);
    output.writeString(step.key);
    if (kind === StepKind.Delete) return;
    output.writeFloat64(step.expiresAtMs ?? 0);
    if (kind === StepKind.Expire) return;
    output.writeByte(step.encoding);
    output.writeString(step.value);
  }

  /** `entries` are whole packed entries. */
  writeEntries(entries: Uint8Array): void {
    this.output.writeByte(StepKind.Entries);
    this.output.writeCount(entries.length);
    this.output.writeBytes(entries);
  }

  /** The steps since the last part. */
  takePart(): BinaryString {
    return Buffer.concat(this.output.take()).toString('latin1');
  }
}

/** Its fields are those of the step that was read last. Clients wait while a plan is read, so a step makes no text unless it is asked to. */
export class StepReader {
  kind: StepKind = StepKind.Delete;
  database = 0;
  expiresAtMs: number | null = null;
  encoding: Encoding = Encoding.Automatic;
  readonly keyBytes: KeyBytes;
  readonly valueBytes: { readonly bytes: Buffer; start: number; length: number };
  private readonly reader: PayloadReader;

  constructor(private readonly bytes: Buffer) {
    this.reader = new PayloadReader(bytes);
    this.keyBytes = new KeyBytes(bytes, 0, 0);
    this.valueBytes = { bytes, start: 0, length: 0 };
  }

  get key(): BinaryString {
    const { length, start } = this.keyBytes;
    return latin1Text(this.bytes, start, start + length);
  }

  get value(): BinaryString {
    return latin1Text(this.bytes, this.valueBytes.start, this.reader.position);
  }

  /** The packed entries of an `Entries` step, or of a collection's value. */
  get entries(): Uint8Array {
    const layoutBytes = this.kind === StepKind.Entries ? 0 : 1;
    return this.bytes.subarray(this.valueBytes.start + layoutBytes, this.reader.position);
  }

  /** Returns false at the end of the part. Throws `MalformedBytesError`. */
  next(): boolean {
    const { reader } = this;
    if (reader.position === this.bytes.length) return false;
    this.kind = readBelow(reader, StepKind.Entries + 1) as StepKind;
    if (this.kind !== StepKind.Entries) {
      this.database = readBelow(reader, DATABASE_COUNT);
      const length = reader.readCount();
      this.keyBytes.moveTo(this.bytes, reader.pass(length), length);
      if (this.kind === StepKind.Delete) return true;
      this.expiresAtMs = readWhole(reader) || null;
      if (this.kind === StepKind.Expire) return true;
      this.encoding = readBelow(reader, Encoding.Stream + 1) as Encoding;
    }
    this.valueBytes.length = reader.readCount();
    this.valueBytes.start = reader.pass(this.valueBytes.length);
    return true;
  }
}

/** Throws `MalformedBytesError` unless the part can be read. Like Redis's RESTORE, it trusts that entries fit the type of their key. */
export function checkPart(part: BinaryString): void {
  for (const step = new StepReader(Buffer.from(part, 'latin1')); step.next();) {
    const hasValue = step.kind !== StepKind.Delete && step.kind !== StepKind.Expire;
    if (step.kind !== StepKind.Entries && !(hasValue && isCollection(step.encoding))) continue;
    const reader = new PayloadReader(step.entries);
    while (reader.position < reader.bytes.length) checkEntry(reader);
  }
}

function readBelow(reader: PayloadReader, limit: number): number {
  const byte = reader.readByte();
  return byte < limit ? byte : reader.fail('a step is invalid');
}

/** Times may exceed 2^53, where doubles are integers but not exact. */
function readWhole(reader: PayloadReader): number {
  const number = reader.readFloat64();
  return Number.isInteger(number) && number >= 0 ? number : reader.fail('a number is invalid');
}
