/** Commands that read, count, store or remove a range of a sorted set. */

import type { sortedSetRangeCommands } from '../../../../base/resp/catalog/sorted-set-ranges.js';
import type { BinaryString, Reply } from '../../../../base/resp/reply.js';
import { Collection } from '../../collections/collection.js';
import { Encoding } from '../../keyspace/key-record.js';
import type { LongTask } from '../../long-task.js';
import type { Execution, Handler, Handlers } from '../execution.js';
import { atOnce } from '../long-handlers.js';
import { listing, storing, zintercard } from './algebra.js';
import { MemberList } from './member-list.js';
import { parseRange, parseRangeQuery, type RangeForm, type RangeKind } from './range-arguments.js';
import { forEachMember, memberCount, removeMembers, updateScore, visitMembers } from './sorted-set.js';

export const sortedSetRangeHandlers: Handlers<typeof sortedSetRangeCommands> = {
  ZCOUNT: counting('BYSCORE'),
  ZDIFF: listing('zdiff'),
  ZDIFFSTORE: storing('zdiff'),
  ZINTER: listing('zinter'),
  ZINTERCARD: atOnce(zintercard),
  ZINTERSTORE: storing('zinter'),
  ZLEXCOUNT: counting('BYLEX'),
  ZRANGE: reading({}),
  ZRANGEBYLEX: reading({ kind: 'BYLEX', isReverse: false }),
  ZRANGEBYSCORE: reading({ kind: 'BYSCORE', isReverse: false }),
  ZRANGESTORE: atOnce(zrangestore),
  ZREMRANGEBYLEX: removing('BYLEX'),
  ZREMRANGEBYRANK: removing('BYRANK'),
  ZREMRANGEBYSCORE: removing('BYSCORE'),
  ZREVRANGE: reading({ kind: 'BYRANK', isReverse: true }),
  ZREVRANGEBYLEX: reading({ kind: 'BYLEX', isReverse: true }),
  ZREVRANGEBYSCORE: reading({ kind: 'BYSCORE', isReverse: true }),
  ZUNION: listing('zunion'),
  ZUNIONSTORE: storing('zunion'),
};

function reading(form: RangeForm): Handler {
  return (execution, [, key = '', ...words]) => {
    const { isReverse, range, withScores } = parseRangeQuery(words, form);
    const set = execution.read(key, Encoding.SortedSet);
    if (set === null) return [];
    const ranks = range(set);
    const list = new MemberList(execution, withScores).expect(ranks.end - ranks.start);
    forEachMember(set, ranks, list.add, isReverse);
    return list.reply;
  };
}

function counting(kind: RangeKind): Handler {
  return (execution, [, key = '', minimum = '', maximum = '']) => {
    const range = parseRange(kind, minimum, maximum);
    const set = execution.read(key, Encoding.SortedSet);
    if (set === null) return 0;
    const { start, end } = range(set);
    return end - start;
  };
}

function removing(kind: RangeKind): Handler {
  return atOnce(function* (execution, [, key = '', minimum = '', maximum = '']) {
    const range = parseRange(kind, minimum, maximum);
    const set = execution.edit(key, Encoding.SortedSet);
    if (set === null) return 0;
    const ranks = range(set);
    if (ranks.start === ranks.end) return 0;
    yield* removeMembers(set, ranks);
    execution.save(key, Encoding.SortedSet, set);
    return ranks.end - ranks.start;
  });
}

function* zrangestore(
  execution: Execution,
  [, destination = '', key = '', ...words]: readonly BinaryString[],
): LongTask<Reply> {
  const { range } = parseRangeQuery(words, { isStored: true });
  const set = execution.read(key, Encoding.SortedSet);
  const result = new Collection();
  if (set !== null)
    yield* visitMembers(set, range(set), (member, score) => updateScore(result, member, () => score));
  execution.replace(destination, Encoding.SortedSet, result);
  return memberCount(result);
}
