/** The conditions of SET and DELEX that compare the old value, or its digest. */
import { xxh3 } from '../../../base/bytes/xxh3.js';
import { type BinaryString, BytesReply, ErrorReply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import type { KeyRecord } from '../keyspace/key-record.js';
import { finish, type LongTask } from '../long-task.js';
import { refuse } from '../refusal.js';
import { TIME_OPTIONS } from './time-arguments.js';

const COMPARISONS = ['IFEQ', 'IFNE', 'IFDEQ', 'IFDNE'] as const;
const DIGEST_LENGTH = 16;
const BAD_DIGEST = new ErrorReply(`ERR must be exactly ${DIGEST_LENGTH} hexadecimal characters`);

/** A stored long value never changes its buffer, so it is hashed once, however often a client asks. */
const knownDigests = new WeakMap<Buffer, BinaryString>();

export type Comparison = (typeof COMPARISONS)[number];

export function isComparison(option: string): option is Comparison {
  return COMPARISONS.includes(option as Comparison);
}

/** `old` is a string. A missing key differs from every value. */
export function compares(comparison: Comparison, old: KeyRecord | null, operand: BinaryString): boolean {
  const wantsEqual = comparison.endsWith('EQ');
  if (old === null) return !wantsEqual;
  if (!comparison.startsWith('IFD'))
    return (old.valueLength === operand.length && old.value === operand) === wantsEqual;
  if (operand.length !== DIGEST_LENGTH) refuse(BAD_DIGEST);
  return (finish(valueDigest(old)) === operand.toLowerCase()) === wantsEqual;
}

/** It reads the record before its first pause. */
export function* valueDigest({ reply }: KeyRecord): LongTask<BinaryString> {
  if (!(reply instanceof BytesReply)) return yield* digestOf(Buffer.from(reply, 'latin1'));
  const digest = knownDigests.get(reply.bytes) ?? (yield* digestOf(reply.bytes));
  knownDigests.set(reply.bytes, digest);
  return digest;
}

function* digestOf(bytes: Buffer): LongTask<BinaryString> {
  return (yield* xxh3(bytes)).toString(16).padStart(DIGEST_LENGTH, '0');
}

/** The comparison of a SET, unless it is IFEQ alone: the others are syntax errors in an unmarked SET. */
export function newerComparisonIn(words: readonly BinaryString[]): string | null {
  let hasIfEqual = false;
  for (let at = 3; at < words.length; at += 1) {
    const option = upperCase(words[at] ?? '');
    hasIfEqual ||= option === 'IFEQ';
    if (option === 'IFEQ' || TIME_OPTIONS.has(option)) at += 1;
    else if (isComparison(option)) return option;
    else if (hasIfEqual && (option === 'NX' || option === 'XX')) return `IFEQ and ${option}`;
  }
  return null;
}
