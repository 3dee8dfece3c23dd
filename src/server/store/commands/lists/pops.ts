/** Commands that take elements from the ends of lists. The blocking forms answer at once, as inside a transaction. */
import { type BinaryString, NULL_ARRAY, type Reply } from '../../../../base/resp/reply.js';
import { Collection } from '../../collections/collection.js';
import { Encoding } from '../../keyspace/key-record.js';
import { countArgument } from '../arguments.js';
import { wrongArity } from '../arity.js';
import {
  type MultiplePop,
  multiplePopArguments,
  timeoutArgument,
  wordArgument,
} from '../elements/pop-arguments.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import type { Execution, Handler } from '../execution.js';

const ENDS = ['LEFT', 'RIGHT'] as const;
export type End = (typeof ENDS)[number];

export function pushTo(list: Collection, end: End, element: BinaryString): void {
  list.insertAt(end === 'LEFT' ? 0 : list.size, element, '');
}

/** LPOP and RPOP. */
export function pop(end: End): Handler {
  return (execution, [name = '', key = '', count, extra]) => {
    if (extra !== undefined) return wrongArity(name.toLowerCase());
    if (count === undefined) return popFrom(execution, key, end, 1)?.[0] ?? null;
    return popFrom(execution, key, end, countArgument(count)) ?? NULL_ARRAY;
  };
}

/** BLPOP and BRPOP. */
export function blockingPop(end: End): Handler {
  return (execution, commandArguments) => {
    timeoutArgument(commandArguments.at(-1));
    return popFirst(execution, { keys: commandArguments.slice(1, -1), end, count: 1 })?.flat() ?? NULL_ARRAY;
  };
}

export function lmpop(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  return popFirst(execution, multiplePopArguments(commandArguments, 1, ENDS)) ?? NULL_ARRAY;
}

export function blmpop(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  const request = multiplePopArguments(commandArguments, 2, ENDS);
  timeoutArgument(commandArguments[1]);
  return popFirst(execution, request) ?? NULL_ARRAY;
}

/** LMOVE and BLMOVE. */
export function lmove(
  execution: Execution,
  [, source = '', destination = '', from, to, timeout]: readonly BinaryString[],
): Reply {
  const fromEnd = wordArgument(from, ENDS);
  const toEnd = wordArgument(to, ENDS);
  if (timeout !== undefined) timeoutArgument(timeout);
  return move(execution, source, destination, fromEnd, toEnd);
}

/** RPOPLPUSH and BRPOPLPUSH. */
export function rpoplpush(
  execution: Execution,
  [, source = '', destination = '', timeout]: readonly BinaryString[],
): Reply {
  if (timeout !== undefined) timeoutArgument(timeout);
  return move(execution, source, destination, 'RIGHT', 'LEFT');
}

function popFirst(
  execution: Execution,
  { keys, end, count }: MultiplePop<End>,
): [BinaryString, BinaryString[]] | null {
  for (const key of keys) {
    const elements = popFrom(execution, key, end, count);
    if (elements !== null) return [key, elements];
  }
  return null;
}

/** Null if there is no list. */
function popFrom(execution: Execution, key: BinaryString, end: End, wanted: number): BinaryString[] | null {
  const list = execution.edit(key, Encoding.List);
  if (list === null) return null;
  if (wanted === 0) return [];
  const count = Math.min(wanted, list.size);
  const start = end === 'LEFT' ? 0 : list.size - count;
  const budget = new ReplyBudget(execution).expect(count);
  const elements: BinaryString[] = [];
  list.forEach(start, start + count, (element) => elements.push(budget.take(element)));
  list.removeRange(start, start + count);
  execution.save(key, Encoding.List, list);
  return end === 'LEFT' ? elements : elements.reverse();
}

function move(
  execution: Execution,
  source: BinaryString,
  destination: BinaryString,
  from: End,
  to: End,
): Reply {
  const list = execution.edit(source, Encoding.List);
  if (list === null) return null;
  const target =
    source === destination ? list : (execution.edit(destination, Encoding.List) ?? new Collection());
  const rank = from === 'LEFT' ? 0 : list.size - 1;
  const element = new ReplyBudget(execution).take(list.keyAt(rank));
  list.removeRange(rank, rank + 1);
  pushTo(target, to, element);
  execution.save(destination, Encoding.List, target);
  if (target !== list) execution.save(source, Encoding.List, list);
  return element;
}
