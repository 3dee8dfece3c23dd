/** The union, intersection and difference of sorted sets. */

import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { Collection } from '../../collections/collection.js';
import { Encoding } from '../../keyspace/key-record.js';
import type { LongTask } from '../../long-task.js';
import { refuse } from '../../refusal.js';
import { SLICE_ELEMENTS } from '../elements/slices.js';
import type { Execution, Handler } from '../execution.js';
import { atOnce } from '../long-handlers.js';
import { MemberList } from './member-list.js';
import {
  type Combination,
  type CombinationOption,
  type Operand,
  parseCombination,
  type Source,
  sourceOf,
} from './operands.js';
import { type MemberVisit, memberCount, removeMember, updateScore, visitMembers } from './sorted-set.js';

/** A request can name one large key many times, so the size of the data does not bound the work. */
const VISITS_MAX = 10_000_000;
const TOO_MUCH_WORK = new ErrorReply(
  `ERR the command would visit more than ${VISITS_MAX} members; combine fewer keys at a time`,
);

const OPERATIONS = {
  zdiff: { combine: difference, options: [] },
  zinter: { combine: intersection, options: ['WEIGHTS', 'AGGREGATE'] },
  zunion: { combine: union, options: ['WEIGHTS', 'AGGREGATE'] },
} as const satisfies Record<string, { combine: unknown; options: readonly CombinationOption[] }>;

export function listing(name: keyof typeof OPERATIONS): Handler {
  const { combine, options } = OPERATIONS[name];
  return atOnce(function* (execution, [, ...words]) {
    const combination = parseCombination(execution, name, words, [...options, 'WITHSCORES']);
    // Other commands use the execution while a read pauses.
    const list = new MemberList(execution, combination.withScores);
    const result = yield* combine(combination);
    yield* visitMembers(result, { start: 0, end: memberCount(result) }, list.add);
    return list.reply;
  });
}

export function storing(name: keyof typeof OPERATIONS): Handler {
  const { combine, options } = OPERATIONS[name];
  return atOnce(function* (execution, [, destination = '', ...words]) {
    const result = yield* combine(parseCombination(execution, `${name}store`, words, options));
    execution.replace(destination, Encoding.SortedSet, result);
    return memberCount(result);
  });
}

export function* zintercard(execution: Execution, [, ...words]: readonly BinaryString[]): LongTask<Reply> {
  const combination = parseCombination(execution, 'zintercard', words, ['LIMIT']);
  let count = 0;
  yield* forEachCommon(combination, () => {
    count += 1;
    return count !== combination.limit;
  });
  return count;
}

function* union({ aggregate, operands }: Combination): LongTask<Collection> {
  checkVisits(operands.reduce((visits, { source }) => visits + source.size, 0));
  let result = new Collection();
  for (const { source, weight } of bySize(operands)) {
    let added = source;
    // Two scores give the same result in either order, so the smaller side is added to a copy of the larger one.
    if (source.sorted !== null && weight === 1 && source.size > memberCount(result)) {
      added = sourceOf(result);
      result = source.sorted.fork();
    }
    yield* visitAll(added, (member, score) => {
      const weighted = weight * score || 0;
      updateScore(result, member, (present) =>
        present === null ? weighted : aggregated(aggregate, present, weighted),
      );
    });
  }
  return result;
}

function* intersection(combination: Combination): LongTask<Collection> {
  const result = new Collection();
  yield* forEachCommon(combination, (member, score) => void updateScore(result, member, () => score));
  return result;
}

function forEachCommon({ aggregate, operands }: Combination, visit: MemberVisit): LongTask<void> {
  const [smallest, ...others] = bySize(operands) as [Operand, ...Operand[]];
  checkVisits(smallest.source.size * operands.length);
  const visitIfCommon: MemberVisit = (member, first) => {
    let total = smallest.weight * first || 0;
    for (const { source, weight } of others) {
      const score = source.scoreOf(member);
      if (score === null) return true;
      total = aggregated(aggregate, total, weight * score);
    }
    return visit(member, total);
  };
  return visitAll(smallest.source, visitIfCommon, operands.length);
}

function* difference({ operands }: Combination): LongTask<Collection> {
  const [first, ...others] = operands.map(({ source }) => source) as [Source, ...Source[]];
  // Looking up the members of the first set costs less than walking a larger one.
  const larger = others.filter(({ size }) => size >= first.size);
  const smaller = others.filter(({ size }) => size < first.size);
  checkVisits(smaller.reduce((visits, { size }) => visits + size, first.size * (1 + larger.length)));
  const copy = larger.length === 0 ? first.sorted?.fork() : undefined;
  const result = copy ?? new Collection();
  const addIfUnique: MemberVisit = (member, score) => {
    if (larger.every((source) => source.scoreOf(member) === null)) updateScore(result, member, () => score);
  };
  if (copy === undefined) yield* visitAll(first, addIfUnique, 1 + larger.length);
  for (const source of smaller) yield* visitAll(source, (member) => void removeMember(result, member));
  return result;
}

/** Redis adds scores in this order, which decides how a sum is rounded. */
function bySize(operands: readonly Operand[]): Operand[] {
  return [...operands].sort((one, other) => one.source.size - other.source.size);
}

/** As in Redis, a sum that is not a number is 0, and MIN and MAX ignore a score that is not a number. */
function aggregated(aggregate: Combination['aggregate'], total: number, score: number): number {
  if (aggregate === 'SUM') return total + score || 0;
  return (aggregate === 'MIN' ? score < total : score > total) ? score : total;
}

/** `cost` is the number of sets in which a visit looks. Also pauses at the end, since there may be very many sources. */
function* visitAll(source: Source, visit: MemberVisit, cost = 1): LongTask<void> {
  const step = Math.ceil(SLICE_ELEMENTS / cost);
  let goesOn = true;
  for (let start = 0; goesOn && start < source.size; start += step) {
    source.forEach({ start, end: Math.min(start + step, source.size) }, (member, score) => {
      goesOn = visit(member, score) !== false;
      return goesOn;
    });
    yield;
  }
}

function checkVisits(visits: number): void {
  if (visits > VISITS_MAX) refuse(TOO_MUCH_WORK);
}
