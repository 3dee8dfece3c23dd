/** The union, intersection and difference of sets. A missing key is an empty set. */

import { type BinaryString, ErrorReply, type Reply, SetReply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import type { Collection, ReadonlyCollection } from '../../collections/collection.js';
import { SYNTAX_ERROR } from '../../errors.js';
import { Encoding } from '../../keyspace/key-record.js';
import type { LongTask } from '../../long-task.js';
import { countArgument } from '../arguments.js';
import {
  deleteName,
  forEachName,
  hasName,
  Layout,
  newDictionary,
  SMALL_SIZE_MAX,
  setName,
} from '../elements/dictionary.js';
import { keyCountArgument } from '../elements/pop-arguments.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import { SLICE_ELEMENTS } from '../elements/slices.js';
import type { Execution, Handler } from '../execution.js';
import { atOnce } from '../long-handlers.js';

const TOO_FEW_KEYS = new ErrorReply("ERR Number of keys can't be greater than number of args");
const NEGATIVE_LIMIT = new ErrorReply("ERR LIMIT can't be negative");
const EMPTY: ReadonlyCollection = newDictionary(Layout.Integers);

/** The result may share its pages with one of the sets. */
type Operation = (sets: readonly ReadonlyCollection[]) => LongTask<Collection>;

export const intersection: Operation = function* (sets) {
  const [smallest = EMPTY, ...others] = bySize(sets);
  const result = smallest.fork();
  for (const other of others) yield* removeWhere(result, (member) => !hasName(other, member));
  return result;
};

export const union: Operation = function* (sets) {
  const [largest = EMPTY, ...others] = bySize(sets).reverse();
  const result = largest.fork();
  for (const other of others) yield* visitAll(other, (member) => setName(result, member, ''));
  return result;
};

export const difference: Operation = function* ([first = EMPTY, ...others]) {
  const result = first.fork();
  for (const other of new Set(others)) {
    // Walking the smaller of the two keeps the work within the total size of the sets.
    if (other.size < result.size) yield* visitAll(other, (member) => deleteName(result, member));
    else yield* removeWhere(result, (member) => hasName(other, member));
  }
  return result;
};

export function listing(operation: Operation): Handler {
  return atOnce(function* (execution, [, ...keys]) {
    // Other commands use the execution while a read pauses.
    const budget = new ReplyBudget(execution);
    const result = yield* operation(readSets(execution, keys));
    budget.expect(result.size);
    const members: BinaryString[] = [];
    yield* visitAll(result, (member) => members.push(budget.take(member)));
    return new SetReply(members);
  });
}

/** It never pauses, since the limit on replies bounds its work. */
export function smembers(execution: Execution, [, key = '']: readonly BinaryString[]): Reply {
  const set = execution.read(key, Encoding.Set) ?? EMPTY;
  const budget = new ReplyBudget(execution).expect(set.size);
  const members: BinaryString[] = [];
  forEachName(set, (member) => members.push(budget.take(member)));
  return new SetReply(members);
}

export function storing(operation: Operation): Handler {
  return atOnce(function* (execution, [, destination = '', ...keys]) {
    let result = yield* operation(readSets(execution, keys));
    if (result.size <= SMALL_SIZE_MAX) {
      // Like any new set, a small one of integers is sorted.
      const small = newDictionary(Layout.Integers);
      yield* visitAll(result, (member) => setName(small, member, ''));
      result = small;
    }
    execution.replace(destination, Encoding.Set, result);
    return result.size;
  });
}

export function* sintercard(
  execution: Execution,
  [, text, ...rest]: readonly BinaryString[],
): LongTask<Reply> {
  const keyCount = keyCountArgument(text);
  if (keyCount > rest.length) return TOO_FEW_KEYS;
  let limit = 0;
  for (let at = keyCount; at < rest.length; at += 2) {
    if (upperCase(rest[at] ?? '') !== 'LIMIT' || at + 1 === rest.length) return SYNTAX_ERROR;
    limit = countArgument(rest[at + 1], NEGATIVE_LIMIT);
  }
  let count = 0;
  const [smallest = EMPTY, ...others] = bySize(readSets(execution, rest.slice(0, keyCount)));
  const isEnough = (): boolean => limit > 0 && count >= limit;
  const countIfCommon = (member: BinaryString): void => {
    if (!isEnough() && others.every((set) => hasName(set, member))) count += 1;
  };
  yield* visitAll(smallest, countIfCommon, isEnough);
  return count;
}

/** Copies, because the keys may change while a read pauses. A key that is named twice gives the same object twice, so repeating it adds no work. */
function readSets(execution: Execution, keys: readonly BinaryString[]): ReadonlyCollection[] {
  const sets = new Map([...new Set(keys)].map((key) => [key, execution.read(key, Encoding.Set)?.fork()]));
  return keys.map((key) => sets.get(key) ?? EMPTY);
}

function bySize(sets: readonly ReadonlyCollection[]): ReadonlyCollection[] {
  return [...new Set(sets)].sort((one, other) => one.size - other.size);
}

function* visitAll(
  set: ReadonlyCollection,
  visit: (member: BinaryString) => void,
  isDone = (): boolean => false,
): LongTask<void> {
  for (let start = 0; start < set.size && !isDone(); start += SLICE_ELEMENTS) {
    forEachName(set, (member) => void visit(member), start, start + SLICE_ELEMENTS);
    yield;
  }
}

function* removeWhere(set: Collection, isRemoved: (member: BinaryString) => boolean): LongTask<void> {
  for (let end = set.size; end > 0; end -= SLICE_ELEMENTS) {
    const start = Math.max(end - SLICE_ELEMENTS, 0);
    const ranks: number[] = [];
    forEachName(set, (member, _value, rank) => !isRemoved(member) || ranks.push(rank), start, end);
    set.removeRanks(ranks);
    yield;
  }
}
