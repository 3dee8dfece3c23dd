/** The geo commands. They work on ordinary sorted sets, whose scores `grid.ts` explains. */
import type { geoCommands } from '../../../../base/resp/catalog/geo.js';
import { type BinaryString, DoubleReply, NULL_ARRAY, type Reply } from '../../../../base/resp/reply.js';
import { replyBytes } from '../../../../base/resp/reply-size.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { Collection } from '../../collections/collection.js';
import { SYNTAX_ERROR } from '../../errors.js';
import { Encoding } from '../../keyspace/key-record.js';
import type { LongTask } from '../../long-task.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import { countInSlices, inSlices } from '../elements/slices.js';
import type { Execution, Handler, Handlers } from '../execution.js';
import { atOnce } from '../long-handlers.js';
import { addMembers } from '../sorted-sets/additions.js';
import { scoreOf, updateScore } from '../sorted-sets/sorted-set.js';
import { Area, distanceBetween } from './area.js';
import { distanceText } from './fixed-point.js';
import { DETAILS, parseQuery, positionAt, type Query, unitArgument } from './geo-arguments.js';
import { geohashOf, type Position, positionOf, scoreAt } from './grid.js';
import { type Match, Search } from './search.js';
import { sectorsOf } from './sectors.js';

export const geoHandlers: Handlers<typeof geoCommands> = {
  GEOADD: atOnce(geoadd),
  GEODIST: geodist,
  GEOHASH: listingPositions(geohashOf, null),
  GEOPOS: listingPositions(coordinatesOf, NULL_ARRAY),
  GEORADIUS: searching(1),
  GEORADIUS_RO: searching(1),
  GEORADIUSBYMEMBER: searching(1),
  GEORADIUSBYMEMBER_RO: searching(1),
  GEOSEARCH: searching(1),
  GEOSEARCHSTORE: searching(2),
};

const DETAIL_REPLIES: Readonly<Record<(typeof DETAILS)[number], (match: Match, query: Query) => Reply>> = {
  WITHDIST: ({ meters }, { unitMeters }) => distanceText(meters / unitMeters),
  WITHHASH: ({ score }) => (Number.isSafeInteger(score) ? score : BigInt(Math.trunc(score))),
  WITHCOORD: ({ score }) => coordinatesOf(positionOf(score)),
};

function* geoadd(execution: Execution, words: readonly BinaryString[]): LongTask<Reply> {
  let first = 2;
  while (/^(NX|XX|CH)$/i.test(words[first] ?? '')) first += 1;
  const options = words.slice(2, first).map(upperCase);
  const count = (words.length - first) / 3;
  if (!Number.isInteger(count) || (options.includes('NX') && options.includes('XX'))) return SYNTAX_ERROR;
  const addition = words.slice(0, first);
  yield* inSlices(count, (from, to) => {
    for (let at = first + 3 * from; at < first + 3 * to; at += 3)
      addition.push(`${scoreAt(positionAt(words, at))}`, words[at + 2] ?? '');
  });
  return yield* addMembers(execution, addition);
}

function geodist(
  execution: Execution,
  [, key = '', one = '', other = '', unit, surplus]: readonly BinaryString[],
): Reply {
  if (surplus !== undefined) return SYNTAX_ERROR;
  const unitMeters = unitArgument(unit);
  const set = execution.read(key, Encoding.SortedSet);
  const from = scoreOf(set, one);
  const to = scoreOf(set, other);
  if (from === null || to === null) return null;
  return distanceText(distanceBetween(positionOf(from), positionOf(to)) / unitMeters);
}

function listingPositions(show: (position: Position) => Reply, missing: Reply): Handler {
  return (execution, [, key = '', ...members]) => {
    const set = execution.read(key, Encoding.SortedSet);
    const budget = new ReplyBudget(execution);
    return members.map((member) => {
      const score = scoreOf(set, member);
      const reply = score === null ? missing : show(positionOf(score));
      budget.take('', replyBytes(reply));
      return reply;
    });
  };
}

function searching(sourcePosition: number): Handler {
  return atOnce(function* (execution, words) {
    // While a read pauses, other commands use the execution, and may change the key.
    const set = execution.read(words[sourcePosition] ?? '', Encoding.SortedSet)?.fork() ?? null;
    const budget = new ReplyBudget(execution);
    const query = parseQuery(words, set);
    const matches = yield* matchesOf(query);
    if (query.destination === null) return yield* listMatches(matches, query, budget);
    const result = new Collection();
    const count = yield* countInSlices(matches, ({ member, meters, score }) =>
      updateScore(result, member, () => (query.storesDistances ? meters / query.unitMeters : score)),
    );
    execution.replace(query.destination, Encoding.SortedSet, result);
    return count;
  });
}

function* matchesOf({ center, count, direction, given, set, shape }: Query): LongTask<readonly Match[]> {
  if (set === null || center === null || shape === null) return [];
  return yield* new Search(set, new Area(center, shape), {
    count,
    direction,
    takesAny: given.has('ANY'),
  }).run(sectorsOf(center, shape));
}

function* listMatches(matches: readonly Match[], query: Query, budget: ReplyBudget): LongTask<Reply> {
  const wanted = DETAILS.filter((name) => query.given.has(name));
  const replyTo = (match: Match): Reply => {
    if (wanted.length === 0) return budget.take(match.member);
    const details = wanted.map((name) => DETAIL_REPLIES[name](match, query));
    return [budget.take(match.member, replyBytes(details)), ...details];
  };
  const replies: Reply[] = [];
  yield* inSlices(matches.length, (from, to) => replies.push(...matches.slice(from, to).map(replyTo)));
  return replies;
}

function coordinatesOf({ latitude, longitude }: Position): Reply {
  return [new DoubleReply(longitude), new DoubleReply(latitude)];
}
