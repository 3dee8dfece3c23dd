/** The union, intersection and difference of sets. A missing key is an empty set. */
import { type BinaryString, ErrorReply, type Reply, SetReply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { Collection, type ReadonlyCollection } from '../../collections/collection.js';
import { SYNTAX_ERROR } from '../../errors.js';
import { Encoding } from '../../keyspace/key-record.js';
import { countArgument } from '../arguments.js';
import { deleteNames, forEachName, hasName, Layout, newDictionary, setName } from '../elements/dictionary.js';
import { keyCountArgument } from '../elements/pop-arguments.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import type { Execution, Handler } from '../execution.js';

const TOO_FEW_KEYS = new ErrorReply("ERR Number of keys can't be greater than number of args");
const NEGATIVE_LIMIT = new ErrorReply("ERR LIMIT can't be negative");
const EMPTY: ReadonlyCollection = new Collection();

/** Visits each member of the result once, until `visit` returns false. */
type Operation = (sets: readonly ReadonlyCollection[], visit: (member: BinaryString) => unknown) => void;

export const intersection: Operation = (sets, visit) => {
  const [smallest = EMPTY, ...others] = [...new Set(sets)].sort((one, other) => one.size - other.size);
  forEachName(smallest, (member) => !others.every((set) => hasName(set, member)) || visit(member));
};

export const union: Operation = (sets, visit) => {
  const result = newDictionary(Layout.Integers);
  for (const set of new Set(sets)) forEachName(set, (member) => void setName(result, member, ''));
  forEachName(result, visit);
};

export const difference: Operation = ([first = EMPTY, ...others], visit) => {
  const result = first.fork();
  for (const other of new Set(others)) {
    // Walking the smaller of the two keeps the work within the total size of the sets.
    const walked = other.size < result.size ? other : result.fork();
    forEachName(walked, (member) => (hasName(other, member) ? deleteNames(result, [member]) : 0));
  }
  forEachName(result, visit);
};

export function listing(operation: Operation): Handler {
  return (execution, [, ...keys]) => {
    const budget = new ReplyBudget(execution);
    const members: BinaryString[] = [];
    operation(readSets(execution, keys), (member) => members.push(budget.take(member)));
    return new SetReply(members);
  };
}

export function storing(operation: Operation): Handler {
  return (execution, [, destination = '', ...keys]) => {
    const result = newDictionary(Layout.Integers);
    operation(readSets(execution, keys), (member) => setName(result, member, ''));
    execution.replace(destination, Encoding.Set, result);
    return result.size;
  };
}

export function sintercard(execution: Execution, [, text, ...rest]: readonly BinaryString[]): Reply {
  const keyCount = keyCountArgument(text);
  if (keyCount > rest.length) return TOO_FEW_KEYS;
  let limit = 0;
  for (let at = keyCount; at < rest.length; at += 2) {
    if (upperCase(rest[at] ?? '') !== 'LIMIT' || at + 1 === rest.length) return SYNTAX_ERROR;
    limit = countArgument(rest[at + 1], NEGATIVE_LIMIT);
  }
  let count = 0;
  intersection(readSets(execution, rest.slice(0, keyCount)), () => {
    count += 1;
    return count !== limit;
  });
  return count;
}

/** A key that is named twice gives the same object twice, so repeating it adds no work. */
function readSets(execution: Execution, keys: readonly BinaryString[]): ReadonlyCollection[] {
  const sets = new Map([...new Set(keys)].map((key) => [key, execution.read(key, Encoding.Set)]));
  return keys.map((key) => sets.get(key) ?? EMPTY);
}
