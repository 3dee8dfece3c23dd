/** What a key has for blocked clients. A node reads this before it tries their commands, so that few attempts find nothing. */

import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import type { ReadCommand } from '../command.js';
import { Encoding } from '../keyspace/key-record.js';
import { markedCommand } from '../revised-commands.js';
import type { Handler } from './execution.js';
import { memberCount } from './sorted-sets/sorted-set.js';
import { findGroup } from './streams/group.js';
import { packTexts, unpackTexts } from './streams/packed-texts.js';
import { Stream } from './streams/stream.js';
import { FIRST_ID, justAfter, type StreamId } from './streams/stream-id.js';

/** Its arguments are the key and the names of consumer groups. With the second mark, packed readers come last. */
export const SUPPLY_READ = '#SUPPLY';
/** It costs a write to note that a consumer has begun to wait, so that is done at most this often. */
const WAIT_NOTE_MS = 1000;

export interface Supply {
  /** Null if the key does not exist. */
  readonly encoding: Encoding | null;
  /** The number of elements of a list, a sorted set or a stream. */
  readonly size: number;
  /** What `$` stands for, and the newest entry, which is older if that one was deleted. Both are 0-0 without a stream. */
  readonly lastId: StreamId;
  readonly newestId: StreamId;
  /** How many entries each of the groups has yet to get. A group that does not exist is left out. */
  readonly undelivered: ReadonlyMap<BinaryString, number>;
  /** The readers that their group has not seen lately. */
  readonly unseen: ReadonlySet<BinaryString>;
}

type SupplyReply = [
  Encoding | null,
  size: number,
  last?: StreamId,
  newest?: StreamId,
  [BinaryString, number][]?,
  unseen?: BinaryString[],
];

/** A reader is a consumer together with its group. */
export function readerOf(group: BinaryString, consumer: BinaryString): BinaryString {
  return packTexts([group, consumer]);
}

export function supplyRead(
  database: number,
  key: BinaryString,
  groups: readonly BinaryString[],
  readers: readonly BinaryString[],
): ReadCommand {
  const hasReaders = readers.length > 0;
  const words = [SUPPLY_READ, key, ...groups, ...(hasReaders ? [packTexts(readers)] : [])];
  return markedCommand(database, words, hasReaders, hasReaders);
}

export const readSupply: Handler = (execution, [, key = '', ...groups]) => {
  const record = execution.find(key);
  if (record === null) return [null, 0];
  const { encoding } = record;
  if (encoding === Encoding.List) return [encoding, record.read().size];
  if (encoding === Encoding.SortedSet) return [encoding, memberCount(record.read())];
  if (encoding !== Encoding.Stream) return [encoding, 0];
  const stream = new Stream(record.read());
  const { lastId, length } = stream;
  const readers = execution.isNewer ? unpackTexts(groups.pop() ?? '') : [];
  const unseen = readers.filter((reader) => {
    const [group = '', consumer = ''] = unpackTexts(reader);
    return !findGroup(stream, group)?.hasSeenAfter(consumer, execution.nowMs - WAIT_NOTE_MS);
  });
  const undelivered = groups.flatMap((name) => {
    const group = findGroup(stream, name);
    return group === null ? [] : [[name, length - stream.positionOf(justAfter(group.lastId))]];
  });
  return [encoding, length, lastId, length === 0 ? FIRST_ID : stream.idAt(length - 1), undelivered, unseen];
};

export function supplyOf(reply: Reply): Supply {
  const [encoding, size, lastId = FIRST_ID, newestId = FIRST_ID, undelivered, unseen] = reply as SupplyReply;
  return { encoding, size, lastId, newestId, undelivered: new Map(undelivered), unseen: new Set(unseen) };
}
