/** Commands on single members of a sorted set. */

import type { sortedSetCommands } from '../../../../base/resp/catalog/sorted-sets.js';
import { EXACT_INTEGER_MAX, formatDouble, formatRounded } from '../../../../base/resp/double.js';
import { type BinaryString, DoubleReply, NULL_ARRAY, type Reply } from '../../../../base/resp/reply.js';
import type { ReadonlyCollection } from '../../collections/collection.js';
import { Encoding } from '../../keyspace/key-record.js';
import type { LongTask } from '../../long-task.js';
import { wrongArity } from '../arity.js';
import { type Scanner, scanElements } from '../elements/element-scan.js';
import { wordArgument } from '../elements/pop-arguments.js';
import { randomRank, sampleArguments, sampleRanks } from '../elements/sampling.js';
import { countInSlices } from '../elements/slices.js';
import type { Execution, Handler, Handlers } from '../execution.js';
import { atOnce } from '../long-handlers.js';
import { zadd, zincrby } from './additions.js';
import { MemberList } from './member-list.js';
import { blockingPop, bzmpop, pop, zmpop } from './pops.js';
import {
  forEachByHash,
  forEachMember,
  memberAt,
  memberCount,
  rankOfMember,
  removeMember,
  scoreOf,
} from './sorted-set.js';

/** Redis's default for `zset-max-listpack-entries`. Up to it, ZSCAN returns all members in the order of their scores. */
const SMALL_MEMBERS_MAX = 128;
const SMALL_BYTES_MAX = 32 * 1024;

/** Even Redis 8 and Valkey 9 scan a large set with 17 digits. */
const scannerWith = (formatListed: (score: number) => BinaryString): Scanner => ({
  encoding: Encoding.SortedSet,
  isSmall: isSmallSortedSet,
  walk(set, prefix, visit): void {
    if (isSmallSortedSet(set)) {
      const ranks = { start: 0, end: memberCount(set) };
      forEachMember(set, ranks, (member, score) => visit(member, formatListed(score)));
    } else forEachByHash(set, prefix, (member, score) => visit(member, formatRounded(score)));
  },
});

export const sortedSetHandlers: Handlers<typeof sortedSetCommands> = {
  BZMPOP: atOnce(bzmpop),
  BZPOPMAX: blockingPop('MAX'),
  BZPOPMIN: blockingPop('MIN'),
  ZADD: zadd,
  ZCARD: (execution, [, key = '']) => memberCount(execution.read(key, Encoding.SortedSet)),
  ZINCRBY: zincrby,
  ZMPOP: atOnce(zmpop),
  ZMSCORE(execution, [, key = '', ...members]): Reply {
    const set = execution.read(key, Encoding.SortedSet);
    return members.map((member) => scoreReply(set, member));
  },
  ZPOPMAX: pop('MAX'),
  ZPOPMIN: pop('MIN'),
  ZRANDMEMBER: zrandmember,
  ZRANK: rank(false),
  ZREM: atOnce(zrem),
  ZREVRANK: rank(true),
  ZSCAN: (execution, commandArguments) =>
    scanElements(execution, commandArguments, scannerWith(execution.isNewer ? formatDouble : formatUnmarked)),
  ZSCORE: (execution, [, key = '', member = '']) =>
    scoreReply(execution.read(key, Encoding.SortedSet), member),
};

/** About those that Redis keeps in a listpack. */
export function isSmallSortedSet(set: ReadonlyCollection): boolean {
  return memberCount(set) <= SMALL_MEMBERS_MAX && set.packedBytes <= SMALL_BYTES_MAX;
}

/** A ZSCAN without the second mark shows the scores of a small set as Redis 7.0 does. */
function formatUnmarked(score: number): BinaryString {
  return Number.isInteger(score) && Math.abs(score) <= EXACT_INTEGER_MAX
    ? String(BigInt(score))
    : formatRounded(score);
}

function scoreReply(set: ReadonlyCollection | null, member: BinaryString): Reply {
  const score = scoreOf(set, member);
  return score === null ? null : new DoubleReply(score);
}

function rank(isReverse: boolean): Handler {
  return (execution, [name = '', key = '', member = '', option, extra]) => {
    if (extra !== undefined) return wrongArity(name);
    if (option !== undefined) wordArgument(option, ['WITHSCORE']);
    const set = execution.read(key, Encoding.SortedSet);
    const found = set === null ? null : rankOfMember(set, member);
    if (found === null) return option === undefined ? null : NULL_ARRAY;
    const position = isReverse ? memberCount(set) - 1 - found : found;
    return option === undefined ? position : [position, scoreReply(set, member)];
  };
}

function* zrem(execution: Execution, [, key = '', ...members]: readonly BinaryString[]): LongTask<Reply> {
  const set = execution.edit(key, Encoding.SortedSet);
  if (set === null) return 0;
  const removed = yield* countInSlices(members, (member) => removeMember(set, member));
  if (removed > 0) execution.save(key, Encoding.SortedSet, set);
  return removed;
}

function zrandmember(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  const sample = commandArguments.length > 2 ? sampleArguments(commandArguments, 'WITHSCORES') : null;
  const set = execution.read(commandArguments[1] ?? '', Encoding.SortedSet);
  if (set === null) return sample === null ? null : [];
  if (sample === null) return memberAt(set, randomRank(execution, memberCount(set)));
  const list = new MemberList(execution, sample.withValues);
  for (const start of sampleRanks(execution, memberCount(set), sample.count)) {
    forEachMember(set, { start, end: start + 1 }, list.add);
  }
  return list.reply;
}
