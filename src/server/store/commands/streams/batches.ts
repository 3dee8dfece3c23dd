/**
 * Redis keeps the entries of a stream in nodes, and approximate trimming deletes only whole ones. A _batch_ records which entries
 * would share a node. This is a stored format, in the collection of the stream; brackets are `packTexts`, and numbers are decimal.
 *
 *     0x04 first ID -> [last ID, entries, bytes, hash of the field names of the first entry]
 *
 * As in Redis, deleted entries keep counting until their batch is empty. Entries of an unmarked XADD are in no batch.
 */
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { Collection, ReadonlyCollection } from '../../collections/collection.js';
import { hashText } from '../../keyspace/key-hash.js';
import { type Integer, parseInteger } from '../integers.js';
import { countIn, packText, packTexts, unpackTexts } from './packed-texts.js';
import { differencesBetween, justAfter, type StreamId } from './stream-id.js';

const BATCHES = '\x04';
const PAST_BATCHES = '\x05';
/** The defaults of `stream-node-max-entries` and `stream-node-max-bytes`. */
export const BATCH_ENTRIES_MAX = 100;
export const BATCH_BYTES_MAX = 4096;
/** The frame of a listpack, and three small integers in that of a stream. */
const EMPTY_NODE_BYTES = 13;
const SMALL_INTEGER_BYTES = 2;
/** The bits of each signed integer of a listpack below 64, with the bytes that it takes. */
const INTEGER_SIZES = [13, 16, 24, 32].map((bits, at) => ({ limit: 2 ** (bits - 1), bytes: 3 + at }));
const LONG_INTEGER_BYTES = 10;

interface Batch {
  readonly rank: number;
  readonly firstId: StreamId;
  readonly lastId: StreamId;
  readonly entries: number;
  readonly bytes: number;
  readonly namesHash: string;
}

export function batchCount(elements: ReadonlyCollection): number {
  return elements.rankOf(PAST_BATCHES) - elements.rankOf(BATCHES);
}

/** The last batch that begins at or before an ID. */
export function batchFrom(elements: ReadonlyCollection, id: StreamId): Batch | null {
  const rank = elements.rankOf(BATCHES + justAfter(id)) - 1;
  const key = elements.keyAt(rank);
  if (key[0] !== BATCHES) return null;
  const [lastId = '', entries = '', bytes = '', namesHash = ''] = unpackTexts(elements.valueAt(rank));
  return { rank, firstId: key.slice(1), lastId, entries: countIn(entries), bytes: countIn(bytes), namesHash };
}

/** Call it before the entry is appended. `fields` are names and values in turn. */
export function addToBatch(elements: Collection, id: StreamId, fields: readonly BinaryString[]): void {
  const nameCount = fields.length / 2;
  let names = '';
  let namesBytes = integerBytes(nameCount);
  for (let at = 0; at < fields.length; at += 2) {
    names += packText(fields[at] ?? '');
    namesBytes += textBytes(fields[at] ?? '');
  }
  const namesHash = `${hashText(names)}`;
  const batch = batchWithRoom(elements, id, fields);
  // A node has the names of its first entry once, and any others with each entry.
  const repeatsNames = batch !== null && batch.namesHash !== namesHash;
  let bytes = (batch?.bytes ?? EMPTY_NODE_BYTES + namesBytes) + SMALL_INTEGER_BYTES;
  for (const difference of differencesBetween(id, batch?.firstId ?? id)) bytes += integerBytes(difference);
  for (let at = 1; at < fields.length; at += 2) bytes += textBytes(fields[at] ?? '');
  bytes += repeatsNames ? namesBytes + integerBytes(fields.length + 4) : integerBytes(nameCount + 3);
  const value = packTexts([id, `${(batch?.entries ?? 0) + 1}`, `${bytes}`, batch?.namesHash ?? namesHash]);
  if (batch === null) elements.set(BATCHES + id, value);
  else elements.setAt(batch.rank, value);
}

/** Forgets the batch of a deleted entry if that was its last one. */
export function dropBatchIfEmpty(elements: Collection, id: StreamId): void {
  const batch = batchFrom(elements, id);
  if (batch !== null && isEmpty(elements, batch)) elements.removeRange(batch.rank, batch.rank + 1);
}

/** Forgets the batches that have lost all their entries because those up to an ID were deleted. */
export function dropBatchesThrough(elements: Collection, id: StreamId): void {
  const batch = batchFrom(elements, id);
  if (batch !== null)
    elements.removeRange(elements.rankOf(BATCHES), batch.rank + Number(isEmpty(elements, batch)));
}

function isEmpty(elements: ReadonlyCollection, { firstId, lastId }: Batch): boolean {
  return elements.rankOf(firstId) === elements.rankOf(justAfter(lastId));
}

function batchWithRoom(elements: Collection, id: StreamId, fields: readonly BinaryString[]): Batch | null {
  const batch = batchFrom(elements, id);
  if (batch === null || batch.entries >= BATCH_ENTRIES_MAX) return null;
  const isFull = fields.reduce((sum, field) => sum + field.length, batch.bytes) >= BATCH_BYTES_MAX;
  // An unmarked XADD may have added entries without a batch.
  return isFull || elements.keyAt(elements.size - 1) > batch.lastId ? null : batch;
}

/** In a listpack. It is too low for texts that fill a batch anyway. */
function textBytes(text: BinaryString): number {
  const integer = parseInteger(text);
  if (integer !== null) return integerBytes(integer);
  const bytes = text.length + (text.length < 64 ? 1 : 2);
  return bytes + (bytes < 128 ? 1 : 2);
}

function integerBytes(value: Integer): number {
  if (value >= 0 && value < 128) return SMALL_INTEGER_BYTES;
  return INTEGER_SIZES.find(({ limit }) => value >= -limit && value < limit)?.bytes ?? LONG_INTEGER_BYTES;
}
