/** Entries of a stream as replies, within the limit on their size. */
import { type BinaryString, NULL_ARRAY, type Reply } from '../../../../base/resp/reply.js';
import { FRAME_BYTES, lineBytes } from '../../../../base/resp/reply-size.js';
import type { ReplyBudget } from '../elements/reply-budget.js';
import type { Stream } from './stream.js';
import { formatId, type StreamId } from './stream-id.js';

/** An entry, or with null fields one that was deleted while it was pending. */
export function entryReply(budget: ReplyBudget, id: StreamId, fields: readonly BinaryString[] | null): Reply {
  for (const field of fields ?? []) budget.take(field);
  const arraysBytes = budget.countsTrueSizes
    ? lineBytes(2) + lineBytes(fields?.length ?? -1)
    : 2 * FRAME_BYTES;
  return [budget.take(formatId(id), arraysBytes), fields ?? NULL_ARRAY];
}

/** The entries from position `start` up to but not including `end`. */
export function rangeReply(
  budget: ReplyBudget,
  stream: Stream,
  start: number,
  end: number,
  isReverse = false,
): Reply[] {
  const entries: Reply[] = [];
  // The shortest entry has two arrays, an ID, a name and a value.
  budget.expect(5 * (end - start));
  stream.forEach(start, end, (id, fields) => entries.push(entryReply(budget, id, fields)), isReverse);
  return entries;
}
