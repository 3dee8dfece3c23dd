/** Random keys of all types in several databases, and what a client sees of them. */

import type { Random } from '../../../../src/base/random/random.js';
import { toBinary } from '../../../../src/base/text/binary-text.js';
import type { Send } from '../sample-keys.js';
import { withScoreValues } from '../sample-keys.js';

const AWKWARD = [
  ' ',
  '"',
  "'",
  '\\',
  '\\x41',
  '# ',
  '\r\n',
  '\0',
  '*1',
  '{a}',
  'é',
  '“',
  '\ufeff',
  '\u00a0',
  '\u2028',
  '😀',
  'word',
].map(toBinary);
const HOUR_MS = 3_600_000;

export interface RandomKey {
  readonly select: readonly string[];
  readonly key: string;
  readonly writes: readonly (readonly string[])[];
  readonly read: readonly string[];
}

export function randomKeys(random: Random, count: number): readonly RandomKey[] {
  const piece = (): string =>
    random.chance(0.7) ? random.pick(AWKWARD) : String.fromCharCode(random.integer(0, 255));
  const word = (): string => Array.from({ length: random.integer(0, 4) }, piece).join('');
  const some = (element: () => string[]): string[] =>
    Array.from({ length: random.integer(1, 4) }, element).flat();
  const score = (): string => String(random.between(-1, 1) * 10 ** random.integer(-30, 30));
  return [...new Set(['', ...Array.from({ length: count }, word)])].map((key, place) => {
    const types = [
      { write: ['SET', key, word()], read: ['GET', key] },
      { write: ['HSET', key, ...some(() => [word(), word()])], read: ['HGETALL', key] },
      { write: ['RPUSH', key, ...some(() => [word()])], read: ['LRANGE', key, '0', '-1'] },
      { write: ['SADD', key, ...some(() => [word()])], read: ['SMEMBERS', key] },
      {
        write: ['ZADD', key, ...some(() => [score(), word()])],
        read: ['ZRANGE', key, '0', '-1', 'WITHSCORES'],
      },
      { write: ['XADD', key, '5-1', ...some(() => [word(), word()])], read: ['XRANGE', key, '-', '+'] },
      { write: ['PFADD', key, ...some(() => [word()])], read: ['PFCOUNT', key] },
    ];
    const { read, write } = types[place % types.length]!;
    const expiry = random.chance(0.3) ? [['PEXPIRE', key, String(random.integer(1, 99) * HOUR_MS)]] : [];
    return { select: ['SELECT', random.pick(['0', '2', '15'])], key, writes: [write, ...expiry], read };
  });
}

/** Times to live are rounded to hours. */
export async function viewKeys(send: Send, keys: readonly RandomKey[]): Promise<readonly unknown[]> {
  const views = await Promise.all(
    keys.map(async ({ key, read, select }) => {
      const [, content, ttlMs] = await Promise.all([select, read, ['PTTL', key]].map(send));
      return [
        key,
        withScoreValues(read, inOrder(read[0], content as string[])),
        Math.round(Number(ttlMs) / HOUR_MS),
      ];
    }),
  );
  await send(['SELECT', '0']);
  return views;
}

export function inOrder(command: string | undefined, words: readonly string[]): readonly string[] {
  if (command === 'SMEMBERS') return words.toSorted();
  if (command !== 'HGETALL') return words;
  return words.flatMap((word, at) => (at % 2 === 0 ? JSON.stringify([word, words[at + 1]]) : [])).sort();
}
