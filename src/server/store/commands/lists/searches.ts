/** LPOS and LREM, which look for an element from either end of a list. */
import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import type { ReadonlyCollection } from '../../collections/collection.js';
import { SYNTAX_ERROR } from '../../errors.js';
import { Encoding } from '../../keyspace/key-record.js';
import { refuse } from '../../refusal.js';
import { countArgument, integerArgument } from '../arguments.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import type { Execution } from '../execution.js';

const ZERO_RANK = new ErrorReply(
  "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list",
);
const NEGATIVE_COUNT = new ErrorReply("ERR COUNT can't be negative");
const NEGATIVE_LENGTH = new ErrorReply("ERR MAXLEN can't be negative");

interface Search {
  /** The first match to return, counted from 1, or from -1 at the end. */
  firstMatch: number;
  /** How many matches to return; 0 for all, null for one. */
  count: number | null;
  /** How many elements to compare; 0 for all. */
  lengthMax: number;
}

export function lpos(
  execution: Execution,
  [, key = '', element = '', ...options]: readonly BinaryString[],
): Reply {
  const search = parseSearch(options);
  const list = execution.read(key, Encoding.List);
  const ranks = list === null ? [] : findMatches(list, element, search);
  new ReplyBudget(execution).expect(2 * ranks.length);
  return search.count === null ? (ranks[0] ?? null) : ranks;
}

export function lrem(execution: Execution, [, key = '', text, element = '']: readonly BinaryString[]): Reply {
  const count = integerArgument(text);
  const list = execution.edit(key, Encoding.List);
  if (list === null) return 0;
  const ranks = findMatches(list, element, {
    firstMatch: count < 0 ? -1 : 1,
    count: Math.abs(count),
    lengthMax: 0,
  });
  if (ranks.length === 0) return 0;
  list.removeRanks(count < 0 ? ranks.reverse() : ranks);
  execution.save(key, Encoding.List, list);
  return ranks.length;
}

function parseSearch(options: readonly BinaryString[]): Search {
  const search: Search = { firstMatch: 1, count: null, lengthMax: 0 };
  for (let at = 0; at < options.length; at += 2) {
    const option = upperCase(options[at] ?? '');
    const value = options[at + 1] ?? refuse(SYNTAX_ERROR);
    if (option === 'RANK') search.firstMatch = integerArgument(value) || refuse(ZERO_RANK);
    else if (option === 'COUNT') search.count = countArgument(value, NEGATIVE_COUNT);
    else if (option === 'MAXLEN') search.lengthMax = countArgument(value, NEGATIVE_LENGTH);
    else refuse(SYNTAX_ERROR);
  }
  return search;
}

function findMatches(list: ReadonlyCollection, element: BinaryString, search: Search): number[] {
  const { count, firstMatch, lengthMax } = search;
  const ranks: number[] = [];
  let skipped = Math.abs(firstMatch) - 1;
  const visit = (_element: BinaryString, _value: BinaryString, rank: number): boolean => {
    skipped -= 1;
    return skipped >= 0 || ranks.push(rank) !== (count ?? 1);
  };
  const length = lengthMax || list.size;
  if (firstMatch > 0) list.forEach(0, length, visit, element);
  else list.forEachBackward(list.size - length, list.size, visit, element);
  return ranks;
}
