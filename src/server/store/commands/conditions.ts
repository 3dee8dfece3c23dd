/** The conditions of SET and DELEX that compare the old value, or its digest. */
import { xxh3 } from '../../../base/bytes/xxh3.js';
import { type BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import type { KeyRecord } from '../keyspace/key-record.js';
import { refuse } from '../refusal.js';
import { TIME_OPTIONS } from './time-arguments.js';

const COMPARISONS = ['IFEQ', 'IFNE', 'IFDEQ', 'IFDNE'] as const;
const DIGEST_LENGTH = 16;
const BAD_DIGEST = new ErrorReply(`ERR must be exactly ${DIGEST_LENGTH} hexadecimal characters`);

export type Comparison = (typeof COMPARISONS)[number];

export function isComparison(option: string): option is Comparison {
  return COMPARISONS.includes(option as Comparison);
}

/** `old` is a string. A missing key differs from every value. */
export function compares(comparison: Comparison, old: KeyRecord | null, operand: BinaryString): boolean {
  const wantsEqual = comparison.endsWith('EQ');
  if (old === null) return !wantsEqual;
  if (!comparison.startsWith('IFD')) return (old.value === operand) === wantsEqual;
  if (operand.length !== DIGEST_LENGTH) refuse(BAD_DIGEST);
  return (valueDigest(old) === operand.toLowerCase()) === wantsEqual;
}

export function valueDigest({ value }: KeyRecord): BinaryString {
  return xxh3(Buffer.from(value, 'latin1')).toString(16).padStart(DIGEST_LENGTH, '0');
}

/** The comparison of a SET, unless it is IFEQ: the others were syntax errors before cluster version 4. */
export function newerComparisonIn(words: readonly BinaryString[]): Comparison | null {
  for (let at = 3; at < words.length; at += 1) {
    const option = upperCase(words[at] ?? '');
    if (option === 'IFEQ' || TIME_OPTIONS.has(option)) at += 1;
    else if (isComparison(option)) return option;
  }
  return null;
}
