/** LCS: the longest common subsequence of two values, computed with the usual table of lengths. */

import { attempt } from '../../../base/errors/user-error.js';
import { VALUE_BYTES_MAX } from '../../../base/resp/limits.js';
import { type BinaryString, ErrorReply, MapReply, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../errors.js';
import { isCollection } from '../keyspace/key-record.js';
import type { Execution } from './execution.js';
import { parseInteger } from './integers.js';

const NOT_STRINGS = new ErrorReply('ERR The specified keys must contain string values');
const LENGTH_AND_INDEXES = new ErrorReply(
  'ERR If you want both the length and indexes, please just use IDX.',
);
const TOO_LARGE = new ErrorReply(
  'ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len',
);
const NO_MEMORY = new ErrorReply('ERR Insufficient memory, failed allocating transient memory for LCS');
/** As in Redis, for the limit. Within it, no length needs more than half of that. */
const CELL_BYTES = 4;

interface LcsOptions {
  wantsLength: boolean;
  wantsIndexes: boolean;
  wantsMatchLengths: boolean;
  matchLengthMin: number;
}

/** A run of equal bytes, which starts at `first` in one value and at `second` in the other. */
interface Match {
  readonly first: number;
  readonly second: number;
  readonly length: number;
}

export function lcs(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  const [, firstKey = '', secondKey = ''] = commandArguments;
  const isString = (key: BinaryString): boolean => !isCollection(execution.find(key)?.encoding ?? 0);
  if (!isString(firstKey) || !isString(secondKey)) return NOT_STRINGS;
  const first = execution.find(firstKey)?.value ?? '';
  const second = execution.find(secondKey)?.value ?? '';
  const options = parseOptions(commandArguments);
  if (options instanceof ErrorReply) return options;
  if (options.wantsLength && options.wantsIndexes) return LENGTH_AND_INDEXES;
  if ((first.length + 1) * (second.length + 1) * CELL_BYTES > VALUE_BYTES_MAX) return TOO_LARGE;
  const lengths = attempt(() => new Uint16Array((first.length + 1) * (second.length + 1)));
  if (lengths === undefined) return NO_MEMORY;
  fillCommonLengths(first, second, lengths);
  const length = lengths.at(-1) ?? 0;
  if (options.wantsLength) return length;
  const matches = trace(first, second, lengths);
  if (!options.wantsIndexes) return textOf(first, matches);
  return new MapReply([
    ['matches', matches.filter((each) => each.length >= options.matchLengthMin).map(describe(options))],
    ['len', length],
  ]);
}

function parseOptions(commandArguments: readonly BinaryString[]): LcsOptions | ErrorReply {
  const options = { wantsLength: false, wantsIndexes: false, wantsMatchLengths: false, matchLengthMin: 0 };
  for (let at = 3; at < commandArguments.length; at += 1) {
    const option = upperCase(commandArguments[at] ?? '');
    const next = commandArguments[at + 1];
    if (option === 'IDX') options.wantsIndexes = true;
    else if (option === 'LEN') options.wantsLength = true;
    else if (option === 'WITHMATCHLEN') options.wantsMatchLengths = true;
    else if (option === 'MINMATCHLEN' && next !== undefined) {
      const minimum = parseInteger(next);
      if (minimum === null) return NOT_AN_INTEGER;
      options.matchLengthMin = Number(minimum);
      at += 1;
    } else return SYNTAX_ERROR;
  }
  return options;
}

/** The element at `i * (second.length + 1) + j` is the length for the first `i` and the first `j` bytes. */
function fillCommonLengths(first: BinaryString, second: BinaryString, lengths: Uint16Array): void {
  const width = second.length + 1;
  const codes = Buffer.from(second, 'latin1');
  for (let i = 1; i <= first.length; i += 1) fillRow(first.charCodeAt(i - 1), codes, lengths, i * width);
}

/** A length exceeds that on its diagonal by 1 if the bytes are equal, or if a neighbour does. So it needs no branch, which could not be predicted. */
function fillRow(code: number, codes: Uint8Array, lengths: Uint16Array, row: number): void {
  let diagonal = 0;
  let left = 0;
  for (let j = 0; j < codes.length; j += 1) {
    const above = lengths[row - codes.length + j] as number;
    const isEqual = ((code ^ (codes[j] as number)) - 1) >>> 31;
    left = diagonal + (isEqual | (above - diagonal) | (left - diagonal));
    lengths[row + j + 1] = left;
    diagonal = above;
  }
}

/**
 * Walks back through the table and returns the last match first. If both directions are equal, it skips a
 * byte of `second`, like Redis.
 */
function trace(first: BinaryString, second: BinaryString, lengths: Uint16Array): readonly Match[] {
  const width = second.length + 1;
  const matches: Match[] = [];
  let i = first.length;
  let j = second.length;
  let run = 0;
  while (i > 0 && j > 0) {
    if (first.charCodeAt(i - 1) === second.charCodeAt(j - 1)) {
      run += 1;
      i -= 1;
      j -= 1;
      continue;
    }
    if (run > 0) matches.push({ first: i, second: j, length: run });
    run = 0;
    if ((lengths[(i - 1) * width + j] ?? 0) > (lengths[i * width + j - 1] ?? 0)) i -= 1;
    else j -= 1;
  }
  if (run > 0) matches.push({ first: i, second: j, length: run });
  return matches;
}

function textOf(first: BinaryString, matches: readonly Match[]): BinaryString {
  let text = '';
  for (const match of matches) text = first.slice(match.first, match.first + match.length) + text;
  return text;
}

function describe({ wantsMatchLengths }: LcsOptions): (match: Match) => Reply {
  return ({ first, second, length }) => {
    const ranges: Reply[] = [
      [first, first + length - 1],
      [second, second + length - 1],
    ];
    return wantsMatchLengths ? [...ranges, length] : ranges;
  };
}
