/**
 * Some commands do something else since cluster version 4: SET has more conditions, and XADD and XTRIM trim where Redis does. An
 * entry must have the same effect on every release that ever applies it, so the node that takes such a command marks it once that
 * version is in force. Without the mark, it keeps its former meaning.
 *
 * Since version 5, commands with many elements in their reply count its true size against the limit, and no longer an estimate. That
 * decides whether a pop takes effect, and how much room a read leaves for the writes of its transaction.
 *
 * Since version 8, some commands act or answer as in Redis 8 and Valkey 9, and no longer as in Redis 7.0. Most of them had the mark
 * already, so they get a second one. Reads need it too, because the length of their replies decides about that room.
 *
 * In version 8, a consumer that finds nothing is noted in its stream. Since version 9, a third mark makes such a request quiet: it
 * changes no key, and the nodes remember the consumer (`replica/contract/sightings.ts`).
 *
 * Since version 12, the commit of a rewind has the first mark, and then also takes back a hash from which its own entry sweeps a field.
 */

import { COMMON_COMMANDS_VERSION, NEWER_REDIS_VERSION } from '../../base/resp/catalog/description.js';
import type { BinaryString, Reply } from '../../base/resp/reply.js';
import { replyBytes, replyBytesMax } from '../../base/resp/reply-size.js';
import type { SingleCommand } from './command.js';
import { newerComparisonIn } from './commands/conditions.js';
import { RewordedError } from './errors.js';
import { RewindCommand } from './rewind/names.js';

const TRUE_SIZES_VERSION = 5;
export const QUIET_POLLS_VERSION = 9;
const SWEPT_HASHES_VERSION = 12;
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
export function commandFor(
  database: number,
  words: readonly BinaryString[],
  clusterVersion: number,
): SingleCommand {
  const isNewer = needsSecondMark(words, clusterVersion);
  const isQuiet = isNewer && needsThirdMark(words, clusterVersion);
  return markedCommand(database, words, needsMark(words, clusterVersion), isNewer, isQuiet);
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

export function needsThirdMark(words: readonly BinaryString[], clusterVersion: number): boolean {
  return clusterVersion >= QUIET_POLLS_VERSION && POLLS.has(words[0] ?? '');
}

export function needsSecondMark(words: readonly BinaryString[], clusterVersion: number): boolean {
  return clusterVersion >= NEWER_REDIS_VERSION && NEWER.has(words[0] ?? '');
}

export function needsMark(words: readonly BinaryString[], clusterVersion: number): boolean {
  const name = words[0] ?? '';
  if (COUNTING_TRUE_SIZES.has(name)) return clusterVersion >= TRUE_SIZES_VERSION;
  if (name === RewindCommand.Commit) return clusterVersion >= SWEPT_HASHES_VERSION;
  const isRevised = name === 'SET' ? newerComparisonIn(words) !== null : name === 'XADD' || name === 'XTRIM';
  return isRevised && clusterVersion >= COMMON_COMMANDS_VERSION;
}

/** How much of the limit on replies the reply to a command uses up. */
export function countedBytes({ arguments: [name = ''], isRevised }: SingleCommand, reply: Reply): number {
  if (reply instanceof RewordedError) return replyBytesMax(reply.former);
  return isRevised && COUNTING_TRUE_SIZES.has(name) ? replyBytes(reply) : replyBytesMax(reply);
}
