/** What a key has for blocked clients. A node reads this before it tries their commands, so that few attempts find nothing. */

import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { type ReadCommand, singleCommand } from '../command.js';
import { Encoding } from '../keyspace/key-record.js';
import type { Handler } from './execution.js';
import { memberCount } from './sorted-sets/sorted-set.js';
import { findGroup } from './streams/group.js';
import { Stream } from './streams/stream.js';
import { FIRST_ID, justAfter, type StreamId } from './streams/stream-id.js';

/** Its arguments are the key and the names of consumer groups. */
export const SUPPLY_READ = '#SUPPLY';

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
}

type SupplyReply = [
  Encoding | null,
  size: number,
  last?: StreamId,
  newest?: StreamId,
  [BinaryString, number][]?,
];

export function supplyRead(
  database: number,
  key: BinaryString,
  groups: readonly BinaryString[],
): ReadCommand {
  return singleCommand([SUPPLY_READ, key, ...groups], database);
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
  const undelivered = groups.flatMap((name) => {
    const group = findGroup(stream, name);
    return group === null ? [] : [[name, length - stream.positionOf(justAfter(group.lastId))]];
  });
  return [encoding, length, lastId, length === 0 ? FIRST_ID : stream.idAt(length - 1), undelivered];
};

export function supplyOf(reply: Reply): Supply {
  const [encoding, size, lastId = FIRST_ID, newestId = FIRST_ID, undelivered] = reply as SupplyReply;
  return { encoding, size, lastId, newestId, undelivered: new Map(undelivered) };
}
