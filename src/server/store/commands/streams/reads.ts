/** XREAD and XREADGROUP. Neither waits: that is up to the node. With the third mark, finding nothing changes nothing. */

import {
  type BinaryString,
  ErrorReply,
  NestedMapReply,
  NULL_ARRAY,
  type Reply,
} from '../../../../base/resp/reply.js';
import { FRAME_BYTES } from '../../../../base/resp/reply-size.js';
import type { LongTask } from '../../long-task.js';
import { refuse } from '../../refusal.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import { countInSlices, inSlices } from '../elements/slices.js';
import type { Execution } from '../execution.js';
import { addIntegers } from '../integers.js';
import { entryReply, rangeReply } from './entry-replies.js';
import { noSuchGroupToRead } from './errors.js';
import { type EditedGroup, findGroup, type Pending } from './group.js';
import { advance } from './progress.js';
import { parseStreamRead, type StreamRead } from './read-arguments.js';
import { EditedStream, editStream, readStream } from './stream.js';
import { idArgument, justAfter, LAST_ID, type StreamId } from './stream-id.js';

const NEW_WITHOUT_GROUP = new ErrorReply(
  'ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.',
);

export function xread(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  const { count, ids, keys } = parseStreamRead(commandArguments);
  const starts = keys.map((key, at) => {
    const stream = readStream(execution, key);
    if (ids[at] === '>') refuse(NEW_WITHOUT_GROUP);
    if (ids[at] === '+' && execution.isNewer) return Math.max((stream?.length ?? 0) - 1, 0);
    const after = ids[at] === '$' ? LAST_ID : idArgument(ids[at]);
    return stream?.positionOf(justAfter(after)) ?? 0;
  });
  const budget = new ReplyBudget(execution);
  const found: [Reply, Reply][] = [];
  for (const [at, key] of keys.entries()) {
    const stream = readStream(execution, key);
    const start = starts[at] ?? 0;
    if (stream === null || start === stream.length) continue;
    const entries = rangeReply(budget, stream, start, Math.min(start + count, stream.length));
    found.push([budget.take(key, 2 * FRAME_BYTES), entries]);
  }
  return found.length === 0 ? NULL_ARRAY : new NestedMapReply(found);
}

export function* xreadgroup(
  execution: Execution,
  commandArguments: readonly BinaryString[],
): LongTask<Reply> {
  const read = parseStreamRead(commandArguments);
  const groups = new Map<BinaryString, EditedGroup>();
  const requests = read.keys.map((key, at) => {
    const group = groups.get(key) ?? openGroup(execution, key, read);
    groups.set(key, group);
    const id = read.ids[at];
    if (id === '$' || (id === '+' && execution.isNewer)) refuse(meaninglessWithGroup(id));
    return { key, group, after: id === '>' ? LAST_ID : idArgument(id) };
  });
  const budget = new ReplyBudget(execution);
  for (const key of read.keys) budget.take(key, 2 * FRAME_BYTES);
  const found: [BinaryString, Reply][] = [];
  const served = new Set<BinaryString>();
  for (const { after, group, key } of requests) {
    const delivery = { budget, execution, group, read };
    const entries = yield* after === LAST_ID ? deliverNew(delivery) : deliverAgain(delivery, after);
    if (entries === null) continue;
    found.push([key, entries]);
    if (entries.length > 0 || !execution.isQuiet) served.add(key);
  }
  for (const key of served) groups.get(key)?.stream.save(execution, key);
  for (const [key, group] of groups)
    if (!served.has(key) && group.notePoll(read.consumer, execution)) group.stream.save(execution, key);
  return found.length === 0 ? NULL_ARRAY : new NestedMapReply(found);
}

function meaninglessWithGroup(id: string): ErrorReply {
  return new ErrorReply(
    `ERR The ${id} ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The ${id} ID would just return an empty result set.`,
  );
}

interface Delivery {
  readonly budget: ReplyBudget;
  readonly group: EditedGroup;
  readonly execution: Execution;
  readonly read: StreamRead;
}

/** With several keys, changes go to a copy, since the entries of a later key can make the reply too long. */
function openGroup(execution: Execution, key: BinaryString, { group, keys }: StreamRead): EditedGroup {
  const stream = editStream(execution, key);
  const opened = stream !== null && keys.length > 1 ? new EditedStream(stream.elements.fork()) : stream;
  return findGroup(opened, group) ?? refuse(noSuchGroupToRead(key, group));
}

/** Null if there are none. */
function* deliverNew({ budget, execution, group, read }: Delivery): LongTask<Reply[] | null> {
  const { stream } = group;
  const start = stream.positionOf(justAfter(group.lastId));
  const count = Math.min(read.count, stream.length - start);
  if (count === 0) return null;
  const ids: StreamId[] = [];
  const entries: Reply[] = [];
  yield* inSlices(count, (from, to) =>
    stream.forEach(start + from, start + to, (id, fields) => {
      ids.push(id);
      entries.push(entryReply(budget, id, fields));
    }),
  );
  const owner = group.meet(read.consumer, execution, read.needsAcknowledgment).number;
  yield* countInSlices(ids, (id) => {
    advance(group, id, execution.isNewer);
    if (read.needsAcknowledgment) group.assign({ id, owner, deliveredMs: execution.nowMs, deliveries: 1 });
  });
  group.store();
  return entries;
}

/** The entries that are pending for the consumer. */
function* deliverAgain({ budget, execution, group, read }: Delivery, after: StreamId): LongTask<Reply[]> {
  const entries: Reply[] = [];
  const delivered: Pending[] = [];
  const consumer = group.consumer(read.consumer);
  if (consumer !== null) {
    yield* group.visitPending(consumer, justAfter(after), (pending) => {
      const fields = group.stream.fieldsOf(pending.id);
      if (fields !== null) delivered.push(pending);
      return entries.push(entryReply(budget, pending.id, fields)) < read.count;
    });
  }
  if (entries.length > 0 || !execution.isQuiet) group.meet(read.consumer, execution);
  yield* countInSlices(delivered, (pending) => {
    const deliveries = addIntegers(pending.deliveries, 1) ?? pending.deliveries;
    group.assign({ ...pending, deliveredMs: execution.nowMs, deliveries });
  });
  return entries;
}
