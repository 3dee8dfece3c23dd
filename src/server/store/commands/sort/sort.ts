/** SORT and SORT_RO. ALPHA compares bytes, like Redis in the locale `C`, because replicas must not depend on their surroundings. */
import { type sortCommands, sortOptionsIn } from '../../../../base/resp/catalog/sort.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { Collection, type ReadonlyCollection } from '../../collections/collection.js';
import { SYNTAX_ERROR, upToZero, WRONG_TYPE } from '../../errors.js';
import { Encoding } from '../../keyspace/key-record.js';
import type { LongTask } from '../../long-task.js';
import { refuse } from '../../refusal.js';
import { integerArgument } from '../arguments.js';
import { forEachName } from '../elements/dictionary.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import { inSlices, SLICE_ELEMENTS } from '../elements/slices.js';
import { WorkBudget } from '../elements/work-budget.js';
import type { Execution, Handlers } from '../execution.js';
import { sortWeight } from '../floats.js';
import { pushTo } from '../lists/pops.js';
import { atOnce } from '../long-handlers.js';
import { forEachMember, memberCount } from '../sorted-sets/sorted-set.js';
import { mergeSort } from './merge-sort.js';
import { asteriskIn, type Lookup, lookupFor } from './patterns.js';

const BAD_WEIGHT = new ErrorReply("ERR One or more scores can't be converted into double");
/** With a LIMIT, the items beyond it are dropped once there are so many times more than it needs. */
const KEPT_FACTOR = 4;

export const sortHandlers: Handlers<typeof sortCommands> = { SORT: atOnce(sort), SORT_RO: atOnce(sort) };

interface Options {
  by: BinaryString;
  /** False after a BY without an asterisk. */
  sorts: boolean;
  isAlphabetic: boolean;
  isDescending: boolean;
  offset: number;
  /** Negative: all. */
  count: number;
  readonly gets: BinaryString[];
  destination: BinaryString | null;
}

interface Source {
  readonly size: number;
  readonly isSet: boolean;
  forEach(start: number, end: number, visit: (element: BinaryString) => void): void;
}

/** Items are ordered by their number, and then by their text. */
interface Item {
  readonly element: BinaryString;
  readonly number: number;
  readonly text: BinaryString;
}

/** With patterns, it reads keys after pauses, so nothing else may use the store until it ends: see `needsStoreAlone`. */
function* sort(execution: Execution, words: readonly BinaryString[]): LongTask<Reply> {
  const options = parseOptions(words);
  const { destination, gets } = options;
  const source = readSource(execution, words[1] ?? '');
  // A set has no order of its own, and Redis gives it one wherever the result may be stored.
  if (!options.sorts && source.isSet && (destination !== null || execution.isInScript))
    Object.assign(options, { by: '#', sorts: true, isAlphabetic: true });
  const work = new WorkBudget();
  const budget = destination === null ? new ReplyBudget(execution) : work;
  const elements = options.sorts
    ? yield* sortedElements(source, options, lookupFor(execution, options.by, work), work)
    : yield* unsortedElements(source, options, work);
  const lookups = (gets.length === 0 ? ['#'] : gets).map((pattern) => lookupFor(execution, pattern, work));
  const count = elements.length * lookups.length;
  budget.expect(count);
  const values: (BinaryString | null)[] = [];
  const list = new Collection();
  yield* inSlices(count, (from, to) => {
    for (let at = from; at < to; at += 1) {
      const value = lookups[at % lookups.length]?.(elements[Math.floor(at / lookups.length)] ?? '') ?? null;
      budget.take(value ?? '');
      if (destination === null) values.push(value);
      else pushTo(list, 'RIGHT', value ?? '');
    }
  });
  if (destination === null) return values;
  execution.replace(destination, Encoding.List, list);
  return count;
}

function parseOptions(words: readonly BinaryString[]): Options {
  const options: Options = {
    ...{ by: '#', sorts: true, isAlphabetic: false, isDescending: false },
    ...{ offset: 0, count: -1, gets: [], destination: null },
  };
  for (const [option, first, second] of sortOptionsIn(words)) {
    if (option === 'ASC' || option === 'DESC') options.isDescending = option === 'DESC';
    else if (option === 'ALPHA') options.isAlphabetic = true;
    else if (first === undefined) refuse(SYNTAX_ERROR);
    else if (option === 'GET') options.gets.push(first);
    else if (option === 'STORE' && words[0] === 'SORT') options.destination = first;
    else if (option === 'BY') {
      options.by = first;
      options.sorts &&= asteriskIn(first) >= 0;
    } else if (option === 'LIMIT' && second !== undefined) {
      options.offset = Math.max(integerArgument(first), 0);
      options.count = integerArgument(second);
    } else refuse(SYNTAX_ERROR);
  }
  return options;
}

/** A copy, because the key may change while a read pauses. */
function readSource(execution: Execution, key: BinaryString): Source {
  const record = execution.find(key);
  const encoding = record?.encoding ?? Encoding.List;
  if (encoding !== Encoding.List && encoding !== Encoding.Set && encoding !== Encoding.SortedSet)
    refuse(WRONG_TYPE);
  const collection: ReadonlyCollection = record?.read().fork() ?? new Collection();
  return {
    size: encoding === Encoding.SortedSet ? memberCount(collection) : collection.size,
    isSet: encoding === Encoding.Set,
    forEach: (start, end, visit) => {
      if (encoding === Encoding.SortedSet) forEachMember(collection, { start, end }, visit);
      else if (encoding === Encoding.Set) forEachName(collection, visit, start, end);
      else collection.forEach(start, end, visit);
    },
  };
}

function limitedRange({ count, offset }: Options, size: number): readonly [start: number, end: number] {
  return [Math.min(offset, size), count < 0 ? size : Math.min(offset + count, size)];
}

function* unsortedElements(source: Source, options: Options, work: WorkBudget): LongTask<BinaryString[]> {
  const [start, end] = limitedRange(options, source.size);
  const isReverse = options.isDescending && !source.isSet;
  const first = isReverse ? source.size - end : start;
  work.expect(end - start);
  const elements: BinaryString[] = [];
  yield* inSlices(end - start, (from, to) =>
    source.forEach(first + from, first + to, (element) => void elements.push(work.take(element))),
  );
  return isReverse ? elements.reverse() : elements;
}

function* sortedElements(
  source: Source,
  options: Options,
  weightOf: Lookup,
  work: WorkBudget,
): LongTask<BinaryString[]> {
  work.expect(source.size);
  const [start, end] = limitedRange(options, source.size);
  const order: typeof compare = options.isDescending ? (one, other) => compare(other, one) : compare;
  let items: Item[] = [];
  /** Once the range is full, this is its last item. A later one that does not come before it is not needed. */
  let last: Item | undefined;
  const add = (element: BinaryString): void => {
    const weight = weightOf(work.take(element));
    if (weight !== null && weight !== element) work.take(weight);
    const item = itemOf(element, weight, options);
    if (last === undefined || order(item, last) < 0) items.push(item);
  };
  for (let from = 0; from < source.size; from += SLICE_ELEMENTS) {
    if (from > 0) yield;
    source.forEach(from, Math.min(from + SLICE_ELEMENTS, source.size), add);
    if (items.length < KEPT_FACTOR * end) continue;
    items = (yield* mergeSort(items, order)).slice(0, end);
    last = items.at(-1);
  }
  return (yield* mergeSort(items, order)).slice(start, end).map(({ element }) => element);
}

function itemOf(element: BinaryString, weight: BinaryString | null, options: Options): Item {
  if (!options.isAlphabetic) return { element, number: sortWeight(weight ?? '', BAD_WEIGHT), text: element };
  if (weight === null) return { element, number: -1, text: '' };
  // For a reply, Redis compares C strings.
  return { element, number: 0, text: options.destination === null ? upToZero(weight) : weight };
}

function compare(one: Item, other: Item): number {
  if (one.number !== other.number) return one.number < other.number ? -1 : 1;
  return one.text < other.text ? -1 : Number(one.text > other.text);
}
