/**
 * Commands on sorted sets, whose items are the members in order, each followed by its score. Left out on purpose: scores
 * that are not integers, which stores format differently.
 */
import type { BinaryString, Reply } from '../../../../base/resp/reply.js';
import type { CommandWords } from '../../history.js';
import { atLeast, exactly, type NamedModel, reader, updater } from '../command-model.js';
import type { Values } from '../values.js';
import {
  byBytes,
  keysBeforeTimeout,
  needsIntegers,
  needsTimeout,
  pairsOf,
  range,
  takesPairs,
} from './items.js';

type Scores = Map<BinaryString, string>;

const scoresOf = (values: Values, key: BinaryString): Scores =>
  new Map(pairsOf(values.items(key, 'sorted set')));

function save(values: Values, key: BinaryString, scores: Scores): void {
  const sorted = [...scores].sort(
    (one, other) => Number(one[1]) - Number(other[1]) || byBytes(one[0], other[0]),
  );
  values.writeItems(key, 'sorted set', sorted.flat());
}

function zadd(values: Values, [, key = '', ...pairs]: CommandWords): Reply {
  const scores = scoresOf(values, key);
  const before = scores.size;
  for (const [score, member] of pairsOf(pairs)) scores.set(member, score);
  save(values, key, scores);
  return scores.size - before;
}

function zincrby(values: Values, [, key = '', by = '', member = '']: CommandWords): Reply {
  const scores = scoresOf(values, key);
  const score = String(Number(scores.get(member) ?? 0) + Number(by));
  save(values, key, scores.set(member, score));
  return score;
}

function zrem(values: Values, [, key = '', ...members]: CommandWords): Reply {
  const scores = scoresOf(values, key);
  const removed = members.filter((member) => scores.delete(member)).length;
  save(values, key, scores);
  return removed;
}

function zrange(values: Values, [, key = '', start = '', stop = '', withScores]: CommandWords): Reply {
  const found = range([...scoresOf(values, key)], start, stop);
  return withScores === undefined ? found.map(([member]) => member) : found.flat();
}

function rangeObjection([, , start = '', stop = '', option = 'WITHSCORES']: CommandWords): string | null {
  return option.toUpperCase() === 'WITHSCORES' ? needsIntegers([start, stop]) : `has the option ${option}`;
}

function modelsOfEnd(end: 'MIN' | 'MAX'): readonly NamedModel[] {
  const pop = (values: Values, key: BinaryString): CommandWords => {
    const items = values.items(key, 'sorted set');
    values.writeItems(key, 'sorted set', end === 'MIN' ? items.slice(2) : items.slice(0, -2));
    return end === 'MIN' ? items.slice(0, 2) : items.slice(-2);
  };
  const popFirst = (values: Values, words: CommandWords): Reply => {
    const key = keysBeforeTimeout(words).find((each) => values.items(each, 'sorted set').length > 0);
    return key === undefined ? null : [key, ...pop(values, key)];
  };
  return [
    updater(`ZPOP${end} key`, exactly(2), (values, [, key = '']) => pop(values, key), { refusal: () => [] }),
    updater(`BZPOP${end} key … timeout`, atLeast(3), popFirst, {
      keys: keysBeforeTimeout,
      objection: needsTimeout,
      refusal: () => null,
    }),
  ];
}

export const sortedSetModels: readonly NamedModel[] = [
  updater('ZADD key score member …', takesPairs, zadd, {
    objection: (words) => needsIntegers(pairsOf(words.slice(2)).map(([score]) => score)),
  }),
  updater('ZINCRBY key by member', exactly(4), zincrby, {
    objection: (words) => needsIntegers(words.slice(2, 3)),
  }),
  updater('ZREM key member …', atLeast(3), zrem, { refusal: () => 0 }),
  ...modelsOfEnd('MIN'),
  ...modelsOfEnd('MAX'),
  reader(
    'ZSCORE key member',
    exactly(3),
    (values, [, key = '', member = '']) => scoresOf(values, key).get(member) ?? null,
  ),
  reader('ZCARD key', exactly(2), (values, [, key = '']) => scoresOf(values, key).size),
  reader('ZRANGE key start stop [WITHSCORES]', (count) => count === 4 || count === 5, zrange, {
    objection: rangeObjection,
  }),
];
