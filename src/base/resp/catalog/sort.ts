/** Commands that sort the elements of a list, a set or a sorted set. */
import { upperCase } from '../upper-case.js';
import { inGroup } from './description.js';
import { keyAt, searchedKeys } from './key-specification.js';
import { oneCopy } from './traits.js';

const SORTING = {
  group: 'generic',
  categories: ['set', 'sortedset', 'list', 'dangerous'],
} as const;
const SYNTAX = 'key [BY pattern] [LIMIT offset count] [GET pattern] [ASC|DESC] [ALPHA]';
/** The keys of BY and GET depend on the elements, so no argument names them. */
const READ_KEYS = [keyAt(1, 'RO access'), searchedKeys('RO access')];
const VALUE_COUNTS: ReadonlyMap<string, number> = new Map(
  Object.entries({ BY: 1, GET: 1, LIMIT: 2, STORE: 1 }),
);

export const sortCommands = inGroup(SORTING, [
  {
    name: 'SORT',
    kind: 'write',
    arity: -2,
    flags: ['denyoom'],
    keys: [...READ_KEYS, searchedKeys('OW update', findDestination)],
    syntax: `${SYNTAX} [STORE destination]`,
    since: '1.0.0',
    summary: 'Sorts the elements of a list, set or sorted set, and returns or stores them',
    effect: 'combines',
    event: 'sortstore',
    eventClass: 'l',
    growth: (words, copyBytes) =>
      hasOption(words, 'GET') ? Number.POSITIVE_INFINITY : oneCopy(words, copyBytes),
    isLong: true,
    onlyReads: (words) => !hasOption(words, 'STORE'),
  },
  {
    name: 'SORT_RO',
    kind: 'read',
    arity: -2,
    keys: READ_KEYS,
    syntax: SYNTAX,
    since: '7.0.0',
    summary: 'Returns the elements of a list, set or sorted set in order',
  },
]);

/** Each option of a command, in upper case, with its values. The last one may lack some. */
export function sortOptionsIn(words: readonly string[]): readonly (readonly [string, ...string[]])[] {
  const options: [string, ...string[]][] = [];
  for (let at = 2; at < words.length;) {
    const option = upperCase(words[at] ?? '');
    const end = at + 1 + (VALUE_COUNTS.get(option) ?? 0);
    options.push([option, ...words.slice(at + 1, end)]);
    at = end;
  }
  return options;
}

function hasOption(words: readonly string[], name: string): boolean {
  return sortOptionsIn(words).some(([option]) => option === name);
}

function findDestination(words: readonly string[]): readonly string[] {
  return sortOptionsIn(words)
    .flatMap(([option, ...values]) => (option === 'STORE' ? values : []))
    .slice(-1);
}
