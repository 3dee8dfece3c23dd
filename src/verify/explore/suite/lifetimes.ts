/** Finds out which keys a test has left with a time to live, and copies its keys, to compare them or to run the test again from that state. */
import { flatReply } from '../../../base/resp/flat-reply.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { replyText } from '../../../base/resp/reply-text.js';
import type { Keys } from '../../../cluster/api/keys.js';
import type { RecordedRequest } from '../../../contracts/recording/recording.js';
import { groupBy } from '../requests.js';
import { mapInBatches } from './stored-data.js';

export type Lifetimes = ReadonlyMap<BinaryString, 'expires' | 'stays' | 'missing'>;

export interface KeyCopy {
  readonly database: number;
  readonly key: BinaryString;
  /** It creates the key again. */
  readonly command: readonly BinaryString[];
}

/** For each type: the command that writes it, and the one that reads it, with the words after the key. */
const COPIERS: Readonly<Record<string, readonly string[]>> = {
  string: ['SET', 'GET'],
  list: ['RPUSH', 'LRANGE', '0', '-1'],
  set: ['SADD', 'SMEMBERS'],
  hash: ['HSET', 'HGETALL'],
  zset: ['ZADD', 'ZRANGE', '0', '-1', 'WITHSCORES'],
};

/** A key can be in a window only if two requests name it. */
export function keysInWindows(requests: readonly RecordedRequest[]): readonly BinaryString[] {
  const uses = requests.flatMap(({ commands }) => commands.flatMap(({ keys }) => keys));
  return [...groupBy(uses, (key) => key)].flatMap(([key, all]) => (all.length > 1 ? key : []));
}

export async function readLifetimes(keys: Keys, names: readonly BinaryString[]): Promise<Lifetimes> {
  const replies = await mapInBatches(names, async (key) => Number(await keys.send(['PTTL', key])));
  return new Map(
    names.map((key, at) => [key, replies[at] === -1 ? 'stays' : replies[at] === -2 ? 'missing' : 'expires']),
  );
}

/** Streams are not copied. */
export async function copyKeys(
  keys: Keys,
  lifetimes: Lifetimes,
  database: number,
): Promise<readonly KeyCopy[]> {
  const copies: KeyCopy[] = [];
  for (const [key, lifetime] of lifetimes) {
    const type = lifetime === 'missing' ? '' : replyText(await keys.send(['TYPE', key]));
    const [writer, reader, ...rest] = COPIERS[type] ?? [];
    if (writer === undefined || reader === undefined) continue;
    const reply = flatReply(await keys.send([reader, key, ...rest]));
    const words = Array.isArray(reply) ? reply.flat().map(replyText) : [replyText(reply)];
    // ZADD takes the score before the member.
    copies.push({ database, key, command: [writer, key, ...(type === 'zset' ? words.reverse() : words)] });
  }
  return copies;
}
