/** Parses arguments that many commands take. Each function refuses the command with Redis's error if it cannot. */
import { type BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import { NOT_AN_INTEGER } from '../errors.js';
import { refuse } from '../refusal.js';
import { parseInteger } from './integers.js';

const NOT_POSITIVE = new ErrorReply('ERR value is out of range, must be positive');

/** A 64-bit integer. One beyond 2^53 is rounded, which is harmless for a position or a count. */
export function integerArgument(text: BinaryString | undefined, error: ErrorReply = NOT_AN_INTEGER): number {
  return Number(parseInteger(text ?? '') ?? refuse(error));
}

/** An integer of at least `minimum`. */
export function countArgument(
  text: BinaryString | undefined,
  error: ErrorReply = NOT_POSITIVE,
  minimum = 0,
): number {
  const count = integerArgument(text, error);
  return count < minimum ? refuse(error) : count;
}

/** The ranks from `first` through `last`, which count from the end if they are negative. `end` is excluded. */
export function rankRange(first: number, last: number, size: number): { start: number; end: number } {
  const start = Math.min(Math.max(first < 0 ? size + first : first, 0), size);
  const end = Math.min((last < 0 ? size + last : last) + 1, size);
  return { start, end: Math.max(start, end) };
}
