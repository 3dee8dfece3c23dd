/** The union, intersection and difference of sorted sets. */
import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { Collection } from '../../collections/collection.js';
import { Encoding } from '../../keyspace/key-record.js';
import { refuse } from '../../refusal.js';
import type { Execution, Handler } from '../execution.js';
import { MemberList } from './member-list.js';
import {
  type Combination,
  type CombinationOption,
  type Operand,
  parseCombination,
  type Source,
} from './operands.js';
import { forEachMember, type MemberVisit, memberCount, removeMember, updateScore } from './sorted-set.js';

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
  return (execution, [, ...words]) => {
    const combination = parseCombination(execution, name, words, [...options, 'WITHSCORES']);
    const result = combine(combination);
    const list = new MemberList(execution, combination.withScores).expect(memberCount(result));
    forEachMember(result, { start: 0, end: memberCount(result) }, list.add);
    return list.reply;
  };
}

export function storing(name: keyof typeof OPERATIONS): Handler {
  const { combine, options } = OPERATIONS[name];
  return (execution, [, destination = '', ...words]) => {
    const result = combine(parseCombination(execution, `${name}store`, words, options));
    execution.replace(destination, Encoding.SortedSet, result);
    return memberCount(result);
  };
}

export function zintercard(execution: Execution, [, ...words]: readonly BinaryString[]): Reply {
  const combination = parseCombination(execution, 'zintercard', words, ['LIMIT']);
  let count = 0;
  forEachCommon(combination, () => {
    count += 1;
    return count !== combination.limit;
  });
  return count;
}

function union({ aggregate, operands }: Combination): Collection {
  checkVisits(operands.reduce((visits, { source }) => visits + source.size, 0));
  const result = new Collection();
  for (const { source, weight } of bySize(operands)) {
    visitAll(source, (member, score) => {
      const weighted = weight * score || 0;
      updateScore(result, member, (present) =>
        present === null ? weighted : aggregated(aggregate, present, weighted),
      );
    });
  }
  return result;
}

function intersection(combination: Combination): Collection {
  const result = new Collection();
  forEachCommon(combination, (member, score) => updateScore(result, member, () => score));
  return result;
}

function forEachCommon({ aggregate, operands }: Combination, visit: MemberVisit): void {
  const [smallest, ...others] = bySize(operands) as [Operand, ...Operand[]];
  checkVisits(smallest.source.size * operands.length);
  visitAll(smallest.source, (member, first) => {
    let total = smallest.weight * first || 0;
    for (const { source, weight } of others) {
      const score = source.scoreOf(member);
      if (score === null) return true;
      total = aggregated(aggregate, total, weight * score);
    }
    return visit(member, total);
  });
}

function difference({ operands }: Combination): Collection {
  const [first, ...others] = operands.map(({ source }) => source) as [Source, ...Source[]];
  // Looking up the members of the first set costs less than walking a larger one.
  const larger = others.filter(({ size }) => size >= first.size);
  const smaller = others.filter(({ size }) => size < first.size);
  checkVisits(smaller.reduce((visits, { size }) => visits + size, first.size * (1 + larger.length)));
  const result = new Collection();
  visitAll(first, (member, score) => {
    if (larger.every((source) => source.scoreOf(member) === null)) updateScore(result, member, () => score);
  });
  for (const source of smaller) visitAll(source, (member) => void removeMember(result, member));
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

function visitAll(source: Source, visit: MemberVisit): void {
  source.forEach({ start: 0, end: source.size }, visit);
}

function checkVisits(visits: number): void {
  if (visits > VISITS_MAX) refuse(TOO_MUCH_WORK);
}
