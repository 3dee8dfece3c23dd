/** Counts how far a group has read, as Redis does. An entry that was deleted out of order makes the count unknown. */
import { addIntegers, type Integer } from '../integers.js';
import type { Group } from './group.js';
import type { Stream } from './stream.js';
import { FIRST_ID, type StreamId } from './stream-id.js';

/** Moves a group to the entry that is delivered to it. */
export function advance(group: Group, id: StreamId, isNewer: boolean): void {
  const { entriesRead, lastId, stream } = group;
  // Redis 7.0 overlooks the entries that were deleted or trimmed between the two IDs.
  const isNext = isNewer ? lastId >= stream.firstId && !hasGapFrom(stream, lastId) : !hasGapFrom(stream, id);
  if (entriesRead !== null && isNext) group.entriesRead = addIntegers(entriesRead, 1);
  else if (stream.entriesAdded !== 0) group.entriesRead = addedThrough(stream, id);
  group.lastId = id;
}

/** The number of entries that a group has yet to read, or null if it is unknown. */
export function lagOf({ entriesRead, lastId, stream }: Group): Integer | null {
  if (stream.length === 0) return 0;
  if (lastId < stream.firstId && stream.maxDeletedId < stream.firstId) return stream.length;
  const read =
    entriesRead !== null && !hasGapFrom(stream, lastId) ? entriesRead : addedThrough(stream, lastId);
  return read === null ? null : addIntegers(stream.entriesAdded, -read);
}

function hasGapFrom(stream: Stream, id: StreamId): boolean {
  const { length, maxDeletedId } = stream;
  return length > 0 && maxDeletedId !== FIRST_ID && maxDeletedId >= id && maxDeletedId >= stream.firstId;
}

/** How many entries were ever added up to an ID. Only known at the two ends of a stream. */
function addedThrough(stream: Stream, id: StreamId): Integer | null {
  const { entriesAdded, firstId, lastId, length, maxDeletedId } = stream;
  if (id > lastId) return null;
  if (length === 0 || id === lastId) return entriesAdded;
  if (id > firstId || (maxDeletedId !== FIRST_ID && maxDeletedId >= firstId)) return null;
  return addIntegers(entriesAdded, (id === firstId ? 1 : 0) - length);
}
