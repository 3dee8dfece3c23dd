/** Commands that pop the members with the lowest or highest scores. None of them waits: that is up to the node. */

import { type BinaryString, NULL_ARRAY, type Reply } from '../../../../base/resp/reply.js';
import { SYNTAX_ERROR } from '../../errors.js';
import { Encoding } from '../../keyspace/key-record.js';
import type { LongTask } from '../../long-task.js';
import { countArgument } from '../arguments.js';
import { type MultiplePop, multiplePopArguments, timeoutArgument } from '../elements/pop-arguments.js';
import type { Execution, Handler } from '../execution.js';
import { atOnce } from '../long-handlers.js';
import { MemberList } from './member-list.js';
import { memberCount, removeMembers, visitMembers } from './sorted-set.js';

const ENDS = ['MIN', 'MAX'] as const;
type End = (typeof ENDS)[number];

export function pop(end: End): Handler {
  return atOnce(function* (execution, [, key = '', text, extra]) {
    if (extra !== undefined) return SYNTAX_ERROR;
    const popped = yield* popFrom(execution, key, end, text === undefined ? 1 : countArgument(text));
    return (text === undefined ? popped?.pairs[0] : popped?.reply) ?? [];
  });
}

export function blockingPop(end: End): Handler {
  return atOnce(function* (execution, commandArguments) {
    timeoutArgument(commandArguments.at(-1));
    for (const key of commandArguments.slice(1, -1)) {
      const pair = (yield* popFrom(execution, key, end, 1))?.pairs[0];
      if (pair !== undefined) return [key, ...pair];
    }
    return NULL_ARRAY;
  });
}

export function zmpop(execution: Execution, commandArguments: readonly BinaryString[]): LongTask<Reply> {
  return popFirst(execution, multiplePopArguments(commandArguments, 1, ENDS));
}

export function bzmpop(execution: Execution, commandArguments: readonly BinaryString[]): LongTask<Reply> {
  const request = multiplePopArguments(commandArguments, 2, ENDS);
  timeoutArgument(commandArguments[1]);
  return popFirst(execution, request);
}

function* popFirst(execution: Execution, { count, end, keys }: MultiplePop<End>): LongTask<Reply> {
  for (const key of keys) {
    const popped = yield* popFrom(execution, key, end, count);
    if (popped !== null) return [key, popped.pairs];
  }
  return NULL_ARRAY;
}

/** Null if nothing was popped. */
function* popFrom(
  execution: Execution,
  key: BinaryString,
  end: End,
  wanted: number,
): LongTask<MemberList | null> {
  const set = execution.edit(key, Encoding.SortedSet);
  if (set === null || wanted === 0) return null;
  const size = memberCount(set);
  const count = Math.min(wanted, size);
  const ranks = end === 'MIN' ? { start: 0, end: count } : { start: size - count, end: size };
  const popped = new MemberList(execution, true).expect(count);
  yield* visitMembers(set, ranks, popped.add, end === 'MAX');
  yield* removeMembers(set, ranks);
  execution.save(key, Encoding.SortedSet, set);
  return popped;
}
