/** ZADD and ZINCRBY. */

import { type BinaryString, DoubleReply, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { Collection } from '../../collections/collection.js';
import { SYNTAX_ERROR } from '../../errors.js';
import { Encoding } from '../../keyspace/key-record.js';
import type { LongTask } from '../../long-task.js';
import { refuse } from '../../refusal.js';
import type { Execution, Handler } from '../execution.js';
import { doubleArgument } from '../floats.js';
import { atOnce, SLICE_ARGUMENTS } from '../long-handlers.js';
import { memberCount, updateScore } from './sorted-set.js';

const NX_WITH_XX = new ErrorReply('ERR XX and NX options at the same time are not compatible');
const CONFLICTING_CONDITIONS = new ErrorReply(
  'ERR GT, LT, and/or NX options at the same time are not compatible',
);
const SEVERAL_INCREMENTS = new ErrorReply('ERR INCR option supports a single increment-element pair');
const NOT_A_NUMBER = new ErrorReply('ERR resulting score is not a number (NaN)');

/** The options, as bits. */
const NX = 1;
const XX = 2;
const GT = 4;
const LT = 8;
const CH = 16;
const INCR = 32;
const OPTIONS: ReadonlyMap<string, number> = new Map(Object.entries({ NX, XX, GT, LT, CH, INCR }));
const LAST_DIGIT = 57;

export const zadd: Handler = atOnce(addMembers);
export const zincrby: Handler = atOnce((execution, commandArguments) =>
  addMembers(execution, commandArguments, INCR),
);

export function* addMembers(
  execution: Execution,
  commandArguments: readonly BinaryString[],
  implied = 0,
): LongTask<Reply> {
  const { first, options, scores } = parseAddition(commandArguments, implied);
  const key = commandArguments[1] ?? '';
  const set = execution.edit(key, Encoding.SortedSet) ?? new Collection();
  const countBefore = memberCount(set);
  let changed = 0;
  let score: number | null = null;
  for (let at = 0; at < scores.length; at += 1) {
    const choose = (present: number | null): number | null => {
      score = chooseScore(options, present, scores[at] as number);
      return score;
    };
    if (updateScore(set, commandArguments[first + 2 * at + 1] ?? '', choose)) changed += 1;
    if ((at + 1) % SLICE_ARGUMENTS === 0) yield;
  }
  const added = memberCount(set) - countBefore;
  if (changed > 0) execution.save(key, Encoding.SortedSet, set);
  if (options & INCR) return score === null ? null : new DoubleReply(score);
  return options & CH ? changed : added;
}

/** Null if the options forbid the change. Only an increment is refused, and it is the one change of its command. */
function chooseScore(options: number, present: number | null, given: number): number | null {
  if (present === null) return options & XX ? null : given;
  if (options & NX) return null;
  const score = options & INCR ? present + given : given;
  if (Number.isNaN(score)) refuse(NOT_A_NUMBER);
  return (options & GT && score <= present) || (options & LT && score >= present) ? null : score;
}

/** `first` is the position of the first score. */
function parseAddition(
  commandArguments: readonly BinaryString[],
  implied: number,
): { first: number; options: number; scores: number[] } {
  let options = implied;
  let first = 2;
  for (; first < commandArguments.length; first += 1) {
    const word = commandArguments[first] ?? '';
    const option = word.charCodeAt(0) > LAST_DIGIT ? OPTIONS.get(upperCase(word)) : undefined;
    if (option === undefined) break;
    options |= option;
  }
  const count = commandArguments.length - first;
  if (count === 0 || count % 2 === 1) refuse(SYNTAX_ERROR);
  if (options & NX && options & XX) refuse(NX_WITH_XX);
  if ((options & NX && options & (GT | LT)) || (options & GT && options & LT)) refuse(CONFLICTING_CONDITIONS);
  if (options & INCR && count > 2) refuse(SEVERAL_INCREMENTS);
  const scores: number[] = [];
  for (let at = first; at < commandArguments.length; at += 2)
    scores.push(doubleArgument(commandArguments[at]));
  return { first, options, scores };
}
