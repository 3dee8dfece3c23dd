/** Chooses elements at random, by rank. Ranks depend on the elements alone, so all replicas choose the same. */

import { countStep } from '../../../../base/progress/work-meter.js';
import { type BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../errors.js';
import { refuse } from '../../refusal.js';
import type { Execution } from '../execution.js';
import { INTEGER_MAX, INTEGER_MIN, parseInteger } from '../integers.js';
import { ReplyBudget } from './reply-budget.js';

const OUT_OF_RANGE = new ErrorReply('ERR value is out of range');
const NOT_NEGATABLE = new ErrorReply(
  `ERR value is out of range, value must between ${-INTEGER_MAX} and ${INTEGER_MAX}`,
);

interface Sample {
  /** If negative, elements may repeat. */
  readonly count: number;
  readonly withValues: boolean;
}

/** Parses `count [option]` after the key. The option is WITHVALUES or WITHSCORES. */
export function sampleArguments([, , text = '', ...rest]: readonly BinaryString[], option: string): Sample {
  const count = parseInteger(text) ?? refuse(NOT_AN_INTEGER);
  if (count === INTEGER_MIN) refuse(NOT_NEGATABLE);
  const withValues = rest.length > 0;
  if (rest.length > 1 || (withValues && upperCase(rest[0] ?? '') !== option)) refuse(SYNTAX_ERROR);
  if (withValues && (count > INTEGER_MAX / 2n || count < -INTEGER_MAX / 2n)) refuse(OUT_OF_RANGE);
  return { count: Number(count), withValues };
}

/** A sample is dense if it has at least one of this many elements. */
const DENSE_SAMPLE_RATIO = 16;

export function randomRank(execution: Execution, size: number): number {
  countStep();
  return Math.floor(execution.random() * size);
}

/**
 * Up to `count` different ranks in ascending order, or exactly `-count` ranks that may repeat. Refuses the command if no
 * reply can have so many items.
 */
export function sampleRanks(execution: Execution, size: number, count: number): number[] {
  const length = count < 0 ? -count : Math.min(count, size);
  new ReplyBudget(execution).expect(length);
  if (count < 0) return Array.from({ length }, () => randomRank(execution, size));
  if (length === size) return Array.from({ length }, (_, rank) => rank);
  if (length * DENSE_SAMPLE_RATIO >= size) return denseSample(execution, size, length);
  // Floyd's algorithm draws once for each result.
  const chosen = new Set<number>();
  for (let last = size - length; last < size; last += 1) {
    const rank = randomRank(execution, last + 1);
    chosen.add(chosen.has(rank) ? last : rank);
  }
  return Array.from(Uint32Array.from(chosen).sort());
}

/** The same draws and the same result, without sorting: a node could send no sign of life while it sorts a million ranks. */
function denseSample(execution: Execution, size: number, length: number): number[] {
  const isChosen = new Uint8Array(size);
  for (let last = size - length; last < size; last += 1) {
    const rank = randomRank(execution, last + 1);
    isChosen[isChosen[rank] === 1 ? last : rank] = 1;
  }
  const ranks: number[] = [];
  for (let rank = 0; rank < size; rank += 1) {
    countStep();
    if (isChosen[rank] === 1) ranks.push(rank);
  }
  return ranks;
}
