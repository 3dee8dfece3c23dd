/**
 * A log entry must have the same effect whenever it is applied. So a command whose meaning was revised carries a mark, which the node that
 * takes it always sets. Stored logs also have such commands without their marks, and there they keep their former meaning.
 *
 * The first mark, `isRevised`:
 * - SET has more conditions than IFEQ, and XADD and XTRIM trim where Redis does.
 * - Commands with many elements in their reply count its true size against the limit, instead of an estimate. That decides whether a pop
 *   takes effect, and how much room a read leaves for the writes of its transaction.
 * - The commit of a rewind also takes back a hash from which its own entry sweeps a field.
 *
 * With the second mark, `isNewer`, a command acts or answers as in Redis 8 and Valkey 9, instead of Redis 7.0. Reads need it too, because the
 * length of their replies decides about that room.
 *
 * With only two marks, a consumer that finds nothing is noted in its stream. The third, `isQuiet`, makes such a request change no key, and
 * the nodes remember the consumer (`replica/contract/sightings.ts`).
 */

import type { BinaryString, Reply } from '../../base/resp/reply.js';
import { replyBytes, replyBytesMax } from '../../base/resp/reply-size.js';
import type { SingleCommand } from './command.js';
import { newerComparisonIn } from './commands/conditions.js';
import { RewordedError } from './errors.js';
import { RewindCommand } from './rewind/names.js';

const COUNTING_TRUE_SIZES: ReadonlySet<string> = new Set([
  ...['MGET', 'SORT', 'SORT_RO'],
  ...['HGETALL', 'HGETDEL', 'HGETEX', 'HKEYS', 'HMGET', 'HRANDFIELD', 'HSCAN', 'HVALS'],
  ...['BLMPOP', 'LMPOP', 'LPOP', 'LPOS', 'LRANGE', 'RPOP'],
  ...['SDIFF', 'SINTER', 'SMEMBERS', 'SPOP', 'SRANDMEMBER', 'SSCAN', 'SUNION'],
  ...['BZMPOP', 'ZDIFF', 'ZINTER', 'ZMPOP', 'ZPOPMAX', 'ZPOPMIN', 'ZRANDMEMBER', 'ZSCAN', 'ZUNION'],
  ...['ZRANGE', 'ZRANGEBYLEX', 'ZRANGEBYSCORE', 'ZREVRANGE', 'ZREVRANGEBYLEX', 'ZREVRANGEBYSCORE'],
  ...['GEOHASH', 'GEOPOS', 'GEOSEARCH'],
  ...['GEORADIUS', 'GEORADIUS_RO', 'GEORADIUSBYMEMBER', 'GEORADIUSBYMEMBER_RO'],
  ...['XAUTOCLAIM', 'XCLAIM', 'XPENDING', 'XRANGE', 'XREAD', 'XREADGROUP', 'XREVRANGE'],
]);
const NEWER: ReadonlySet<string> = new Set([
  ...['HSCAN', 'OBJECT', 'ZSCAN'],
  ...['XAUTOCLAIM', 'XCLAIM', 'XGROUP', 'XINFO', 'XREAD', 'XREADGROUP'],
]);
const POLLS: ReadonlySet<string> = new Set(['XAUTOCLAIM', 'XCLAIM', 'XREADGROUP']);

/** The command for the words of a client, whose name is in upper case. */
export function commandFor(database: number, words: readonly BinaryString[]): SingleCommand {
  const isNewer = needsSecondMark(words);
  const isQuiet = isNewer && needsThirdMark(words);
  return markedCommand(database, words, needsMark(words), isNewer, isQuiet);
}

export function markedCommand(
  database: number,
  words: readonly BinaryString[],
  isRevised: boolean,
  isNewer: boolean,
  isQuiet = false,
): SingleCommand {
  if (isQuiet) return { kind: 'single', database, arguments: words, isRevised: true, isNewer: true, isQuiet };
  if (isNewer) return { kind: 'single', database, arguments: words, isRevised: true, isNewer };
  return isRevised
    ? { kind: 'single', database, arguments: words, isRevised }
    : { kind: 'single', database, arguments: words };
}

export function needsThirdMark(words: readonly BinaryString[]): boolean {
  return POLLS.has(words[0] ?? '');
}

export function needsSecondMark(words: readonly BinaryString[]): boolean {
  return NEWER.has(words[0] ?? '');
}

export function needsMark(words: readonly BinaryString[]): boolean {
  const name = words[0] ?? '';
  if (name === 'SET') return newerComparisonIn(words) !== null;
  return (
    COUNTING_TRUE_SIZES.has(name) || name === 'XADD' || name === 'XTRIM' || name === RewindCommand.Commit
  );
}

/** How much of the limit on replies the reply to a command uses up. */
export function countedBytes({ arguments: [name = ''], isRevised }: SingleCommand, reply: Reply): number {
  if (reply instanceof RewordedError) return replyBytesMax(reply.former);
  return isRevised && COUNTING_TRUE_SIZES.has(name) ? replyBytes(reply) : replyBytesMax(reply);
}
