/** Splits a line into a repeat count and words. */
import type { BinaryString } from '../../resp/reply.js';
import { splitArguments } from '../../resp/split-arguments.js';
import { toBinary } from '../../terminal/text/binary-text.js';
import { usageError } from '../../terminal/user-error.js';

export interface ParsedLine {
  readonly repetitions: number;
  /** One character per byte. No words for an empty line or a comment. */
  readonly words: readonly BinaryString[];
}

const REPETITIONS_MAX = 1_000_000;

/** Throws a usage error for unbalanced quotes and for an invalid repeat count. */
export function parseLine(line: string): ParsedLine {
  if (line.trimStart().startsWith('#')) return { repetitions: 1, words: [] };
  const words = splitArguments(toBinary(line.trimStart()));
  if (words === null) {
    throw usageError(
      'UNBALANCED_QUOTES',
      'A quote is not closed, or is closed in the middle of a word.',
      'Quote the whole word: "two words". Inside "…", write \\" for a quote and \\n for a line break.',
    );
  }
  const [first = '', ...rest] = words;
  if (!/^\d+$/.test(first)) return { repetitions: 1, words: withoutProgram(words) };
  const repetitions = Number(first);
  if (rest.length === 0) {
    throw usageError(
      'NO_COMMAND',
      `There is no command after the repeat count ${first}.`,
      `Add one: ${first} incr visits`,
    );
  }
  if (repetitions >= 1 && repetitions <= REPETITIONS_MAX) return { repetitions, words: withoutProgram(rest) };
  throw usageError('BAD_NUMBER', `A command can be repeated 1 to ${REPETITIONS_MAX} times, not ${first}.`);
}

/** Removes the program name from a line that was copied from a shell. */
function withoutProgram(words: readonly BinaryString[]): readonly BinaryString[] {
  return words[0] === 'conclave' && words.length > 1 ? words.slice(1) : words;
}
