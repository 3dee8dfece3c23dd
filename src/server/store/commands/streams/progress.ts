/**
 * How far a consumer group has read: `entries-read` and `lag` of XINFO GROUPS. Both are exact or unknown. The counter is stored, so a
 * change of any value needs a new cluster version.
 */

import { addIntegers, type Integer } from '../integers.js';
import type { Group } from './group.js';
import type { Stream } from './stream.js';
import type { StreamId } from './stream-id.js';

/** Notes that the group has been given its next entry. Without the second mark, entries that were removed before that one go uncounted. */
export function advance(group: Group, id: StreamId, isNewer: boolean): void {
  const { entriesRead, stream } = group;
  if (entriesRead !== null && isCompleteFrom(stream, isNewer ? group.lastId : id))
    group.entriesRead = addIntegers(entriesRead, 1);
  else {
    const unread = countAfter(stream, id);
    group.entriesRead = unread === null ? null : addIntegers(stream.entriesAdded, -unread);
  }
  group.lastId = id;
}

/** The number of entries that the group has yet to read, or null if it is unknown. */
export function lagOf({ entriesRead, lastId, stream }: Group): Integer | null {
  if (stream.length === 0) return 0;
  return entriesRead !== null && isCompleteFrom(stream, lastId)
    ? addIntegers(stream.entriesAdded, -entriesRead)
    : countAfter(stream, lastId);
}

/** Whether neither trimming nor XDEL can have removed an entry with this ID or a later one. */
function isCompleteFrom(stream: Stream, id: StreamId): boolean {
  return id > stream.maxDeletedId && id >= stream.firstId;
}

/** The number of entries after an ID, in a stream that has some. Redis knows it only at the two ends, so elsewhere it is null. */
function countAfter(stream: Stream, id: StreamId): number | null {
  if (id === stream.lastId) return 0;
  const { firstId, length } = stream;
  if (id > firstId || !isCompleteFrom(stream, firstId)) return null;
  return id === firstId ? length - 1 : length;
}
