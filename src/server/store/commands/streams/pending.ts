/** XACK and XPENDING: the entries that were delivered but not acknowledged. */

import { type BinaryString, NULL_ARRAY, type Reply } from '../../../../base/resp/reply.js';
import { FRAME_BYTES } from '../../../../base/resp/reply-size.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { SYNTAX_ERROR } from '../../errors.js';
import type { LongTask } from '../../long-task.js';
import { refuse } from '../../refusal.js';
import { integerArgument } from '../arguments.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import { countInSlices } from '../elements/slices.js';
import type { Execution } from '../execution.js';
import { noSuchKeyOrGroup } from './errors.js';
import { findGroup, type Group, type Pending } from './group.js';
import { editStream, readStream } from './stream.js';
import { endArgument, formatId, idArgument, startArgument } from './stream-id.js';

/** The array and the two numbers that describe a pending entry. */
export const PENDING_BYTES = 5 * FRAME_BYTES;

export function* xack(
  execution: Execution,
  [, key = '', name = '', ...texts]: readonly BinaryString[],
): LongTask<Reply> {
  const group = findGroup(editStream(execution, key), name);
  if (group === null) return 0;
  const acknowledged = yield* countInSlices(texts.map(idArgument), (id) => group.acknowledge(id));
  if (acknowledged > 0) group.stream.save(execution, key);
  return acknowledged;
}

/** Whether an entry has been pending for so long. Without a positive time, every entry has. */
export function isIdle({ deliveredMs }: Pending, idleMsMin: number, nowMs: number): boolean {
  return idleMsMin <= 0 || nowMs - deliveredMs >= idleMsMin;
}

export function xpending(
  execution: Execution,
  [, key = '', name = '', ...words]: readonly BinaryString[],
): Reply {
  const open = (): Group =>
    findGroup(readStream(execution, key), name) ?? refuse(noSuchKeyOrGroup(key, name));
  const budget = new ReplyBudget(execution);
  if (words.length === 0) return summary(open(), budget);
  if (words.length < 3 || words.length > 6) return SYNTAX_ERROR;
  const hasIdle = upperCase(words[0] ?? '') === 'IDLE';
  const idleMsMin = hasIdle ? integerArgument(words[1]) : 0;
  const [first, last, countText, consumerName] = words.slice(hasIdle ? 2 : 0);
  const count = integerArgument(countText ?? refuse(SYNTAX_ERROR));
  const start = startArgument(first);
  const end = endArgument(last);
  const group = open();
  const consumer = consumerName === undefined ? null : group.consumer(consumerName);
  if (count <= 0 || (consumerName !== undefined && consumer === null)) return [];
  const { nowMs } = execution;
  const found: Reply[] = [];
  group.forEachPending(consumer, start, end, (pending) => {
    if (!isIdle(pending, idleMsMin, nowMs)) return true;
    const id = budget.take(formatId(pending.id), PENDING_BYTES);
    const idleMs = Math.max(nowMs - pending.deliveredMs, 0);
    return found.push([id, budget.take(group.ownerName(pending)), idleMs, pending.deliveries]) < count;
  });
  return found;
}

function summary(group: Group, budget: ReplyBudget): Reply {
  const count = group.pendingCount(null);
  if (count === 0) return [0, null, null, NULL_ARRAY];
  const owners: Reply[] = [];
  group.forEachConsumer((consumer) => {
    const owned = group.pendingCount(consumer);
    if (owned > 0) owners.push([budget.take(consumer.name, FRAME_BYTES), budget.take(String(owned))]);
  });
  return [count, formatId(group.pendingIdAt(0)), formatId(group.pendingIdAt(count - 1)), owners];
}
