/** Commands for lists. The elements are the keys of a collection, and its values are empty. */

import type { listCommands } from '../../../../base/resp/catalog/lists.js';
import { type BinaryString, ErrorReply, OK, type Reply } from '../../../../base/resp/reply.js';
import { Collection, type ReadonlyCollection } from '../../collections/collection.js';
import { NO_SUCH_KEY } from '../../errors.js';
import { Encoding } from '../../keyspace/key-record.js';
import type { LongTask } from '../../long-task.js';
import { integerArgument, rankRange } from '../arguments.js';
import { wordArgument } from '../elements/pop-arguments.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import type { Execution, Handler, Handlers } from '../execution.js';
import { atOnce, SLICE_ARGUMENTS } from '../long-handlers.js';
import { blmpop, blockingPop, type End, lmove, lmpop, pop, pushTo, rpoplpush } from './pops.js';
import { lpos, lrem } from './searches.js';

export const listHandlers: Handlers<typeof listCommands> = {
  BLMOVE: lmove,
  BLMPOP: blmpop,
  BLPOP: blockingPop('LEFT'),
  BRPOP: blockingPop('RIGHT'),
  BRPOPLPUSH: rpoplpush,
  LINDEX: lindex,
  LINSERT: linsert,
  LLEN: (execution, [, key = '']) => execution.read(key, Encoding.List)?.size ?? 0,
  LMOVE: lmove,
  LMPOP: lmpop,
  LPOP: pop('LEFT'),
  LPOS: lpos,
  LPUSH: push('LEFT', 'create'),
  LPUSHX: push('LEFT', 'skip'),
  LRANGE: lrange,
  LREM: lrem,
  LSET: lset,
  LTRIM: ltrim,
  RPOP: pop('RIGHT'),
  RPOPLPUSH: rpoplpush,
  RPUSH: push('RIGHT', 'create'),
  RPUSHX: push('RIGHT', 'skip'),
};

const INDEX_OUT_OF_RANGE = new ErrorReply('ERR index out of range');

function push(end: End, ifMissing: 'create' | 'skip'): Handler {
  return atOnce(function* (execution, commandArguments): LongTask<Reply> {
    const key = commandArguments[1] ?? '';
    const list = execution.edit(key, Encoding.List) ?? new Collection();
    if (list.size === 0 && ifMissing === 'skip') return 0;
    for (let at = 2; at < commandArguments.length; at += 1) {
      pushTo(list, end, commandArguments[at] ?? '');
      if (at % SLICE_ARGUMENTS === 0) yield;
    }
    execution.save(key, Encoding.List, list);
    return list.size;
  });
}

function lindex(execution: Execution, [, key = '', index]: readonly BinaryString[]): Reply {
  const list = execution.read(key, Encoding.List);
  if (list === null) return null;
  const rank = rankOfIndex(list, index);
  return rank === null ? null : list.keyAt(rank);
}

function lset(execution: Execution, [, key = '', index, element = '']: readonly BinaryString[]): Reply {
  const list = execution.edit(key, Encoding.List);
  if (list === null) return NO_SUCH_KEY;
  const rank = rankOfIndex(list, index);
  if (rank === null) return INDEX_OUT_OF_RANGE;
  list.removeRange(rank, rank + 1);
  list.insertAt(rank, element, '');
  execution.save(key, Encoding.List, list);
  return OK;
}

function rankOfIndex({ size }: ReadonlyCollection, text: BinaryString | undefined): number | null {
  const index = integerArgument(text);
  const rank = index < 0 ? size + index : index;
  return rank >= 0 && rank < size ? rank : null;
}

function linsert(
  execution: Execution,
  [, key = '', side, pivot = '', element = '']: readonly BinaryString[],
): Reply {
  const isAfter = wordArgument(side, ['BEFORE', 'AFTER']) === 'AFTER';
  const list = execution.edit(key, Encoding.List);
  if (list === null) return 0;
  const rank = list.indexOf(pivot);
  if (rank < 0) return -1;
  list.insertAt(isAfter ? rank + 1 : rank, element, '');
  execution.save(key, Encoding.List, list);
  return list.size;
}

function lrange(execution: Execution, [, key = '', from, to]: readonly BinaryString[]): Reply {
  const first = integerArgument(from);
  const last = integerArgument(to);
  const list = execution.read(key, Encoding.List);
  if (list === null) return [];
  const { start, end } = rankRange(first, last, list.size);
  const budget = new ReplyBudget(execution).expect(end - start);
  const elements: BinaryString[] = [];
  list.forEach(start, end, (element) => elements.push(budget.take(element)));
  return elements;
}

function ltrim(execution: Execution, [, key = '', from, to]: readonly BinaryString[]): Reply {
  const first = integerArgument(from);
  const last = integerArgument(to);
  const list = execution.edit(key, Encoding.List);
  if (list === null) return OK;
  const { start, end } = rankRange(first, last, list.size);
  list.removeRange(end, list.size);
  list.removeRange(0, start);
  execution.save(key, Encoding.List, list);
  return OK;
}
