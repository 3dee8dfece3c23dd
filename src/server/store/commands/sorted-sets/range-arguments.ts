/** Parses ranges by rank, by score and by member into functions that find their ranks in a sorted set. */
import { type BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import type { ReadonlyCollection } from '../../collections/collection.js';
import { SYNTAX_ERROR, upToZero } from '../../errors.js';
import { refuse } from '../../refusal.js';
import { integerArgument, rankRange } from '../arguments.js';
import { parseDoubleBound } from '../floats.js';
import { memberAt, memberCount, type Ranks, rankOfScore } from './sorted-set.js';

const BAD_SCORE_BOUND = new ErrorReply('ERR min or max is not a float');
const BAD_MEMBER_BOUND = new ErrorReply('ERR min or max not valid string range item');
const LIMIT_BY_RANK = new ErrorReply(
  'ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX',
);
const SCORES_BY_MEMBER = new ErrorReply(
  'ERR syntax error, WITHSCORES not supported in combination with BYLEX',
);

export type RangeKind = 'BYRANK' | 'BYSCORE' | 'BYLEX';
export type Range = (set: ReadonlyCollection) => Ranks;
type Bound = (set: ReadonlyCollection) => number;

/** What the name of a command implies. Options decide what it leaves open. */
export interface RangeForm {
  readonly kind?: RangeKind;
  readonly isReverse?: boolean;
  readonly isStored?: boolean;
}

export interface RangeQuery {
  readonly range: Range;
  readonly isReverse: boolean;
  readonly withScores: boolean;
}

/** Parses the two bounds, and the options after them. */
export function parseRangeQuery(words: readonly BinaryString[], form: RangeForm): RangeQuery {
  let { isReverse, kind } = form;
  let withScores = false;
  let offset = 0;
  let limit = -1;
  for (let at = 2; at < words.length; at += 1) {
    const option = upperCase(words[at] ?? '');
    if (option === 'WITHSCORES' && form.isStored !== true) withScores = true;
    else if (option === 'LIMIT' && at + 2 < words.length) {
      offset = integerArgument(words[at + 1]);
      limit = integerArgument(words[at + 2]);
      at += 2;
    } else if (option === 'REV' && isReverse === undefined) isReverse = true;
    else if ((option === 'BYSCORE' || option === 'BYLEX') && kind === undefined) kind = option;
    else refuse(SYNTAX_ERROR);
  }
  kind ??= 'BYRANK';
  isReverse ??= false;
  if (kind === 'BYRANK' && limit !== -1) refuse(LIMIT_BY_RANK);
  if (kind === 'BYLEX' && withScores) refuse(SCORES_BY_MEMBER);
  const [first = '', last = ''] = words;
  if (kind === 'BYRANK') return { range: byRank(first, last, isReverse), isReverse, withScores };
  const whole = isReverse ? parseRange(kind, last, first) : parseRange(kind, first, last);
  return { range: (set) => limited(whole(set), offset, limit, isReverse), isReverse, withScores };
}

export function parseRange(kind: RangeKind, minimum: BinaryString, maximum: BinaryString): Range {
  if (kind === 'BYRANK') return byRank(minimum, maximum, false);
  const parseBound = kind === 'BYSCORE' ? scoreBound : memberBound;
  const lower = parseBound(minimum, false);
  const upper = parseBound(maximum, true);
  return (set) => {
    const start = lower(set);
    return { start, end: Math.max(start, upper(set)) };
  };
}

function byRank(firstText: BinaryString, lastText: BinaryString, isReverse: boolean): Range {
  const first = integerArgument(firstText);
  const last = integerArgument(lastText);
  return (set) => {
    const size = memberCount(set);
    const ranks = rankRange(first, last, size);
    return isReverse ? { start: size - ranks.end, end: size - ranks.start } : ranks;
  };
}

/** A negative offset leaves nothing, and a negative limit is none. */
function limited({ start, end }: Ranks, offset: number, limit: number, isReverse: boolean): Ranks {
  const left = end - start - offset;
  if (offset < 0 || left <= 0) return { start, end: start };
  const count = limit < 0 ? left : Math.min(left, limit);
  const first = isReverse ? end - offset - count : start + offset;
  return { start: first, end: first + count };
}

function scoreBound(text: BinaryString, isUpper: boolean): Bound {
  const isExcluded = text.startsWith('(');
  const score = parseDoubleBound(isExcluded ? text.slice(1) : text) ?? refuse(BAD_SCORE_BOUND);
  return (set) => rankOfScore(set, score, isUpper !== isExcluded);
}

/** As in Redis, the result only makes sense if the order of the members agrees with that of their scores. */
function memberBound(text: BinaryString, isUpper: boolean): Bound {
  if (upToZero(text) === '-') return () => 0;
  if (upToZero(text) === '+') return memberCount;
  if (!text.startsWith('(') && !text.startsWith('[')) refuse(BAD_MEMBER_BOUND);
  const bound = isUpper === text.startsWith('(') ? text.slice(1) : `${text.slice(1)}\0`;
  return (set) => {
    let low = 0;
    for (let high = memberCount(set); low < high;) {
      const middle = (low + high) >> 1;
      if (memberAt(set, middle) < bound) low = middle + 1;
      else high = middle;
    }
    return low;
  };
}
