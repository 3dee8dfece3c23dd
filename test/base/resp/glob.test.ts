/** Glob patterns: what they match, and which are refused. */
import { expect, it } from 'vitest';
import { Random } from '../../../src/base/random/random.js';
import { checkPattern, compileGlob } from '../../../src/base/resp/glob.js';
import { TEST_SEED } from '../../seed.js';

/** Each element of a pattern, and the same in a regular expression. */
const ELEMENTS = { a: 'a', b: 'b', '?': '.', '[ab]': '[ab]', '[^a]': '[^a]', '[c-b]': '[b-c]', '\\*': '\\*' };

it(`matches what the same regular expression matches (TEST_SEED=${TEST_SEED})`, () => {
  const random = new Random(TEST_SEED, 'glob');
  const repeat = <Item>(count: number, make: () => Item): Item[] => Array.from({ length: count }, make);
  let matched = 0;
  for (let round = 0; round < 3000; round += 1) {
    const elements = Object.entries(ELEMENTS).slice(0, random.pick([2, 3, 7]));
    const segments = repeat(random.integer(1, 4), () =>
      repeat(random.integer(0, 4), () => random.pick(elements)),
    );
    const joined = (side: 0 | 1, star: string): string =>
      segments.map((segment) => segment.map((element) => element[side]).join('')).join(star);
    const text = repeat(random.integer(1, 14), () => random.pick([...'aaaabbbc*'])).join('');
    const isMatch = new RegExp(`^${joined(1, '.*')}$`).test(text);
    if (compileGlob(joined(0, '*'))(text) !== isMatch) expect.fail(`${joined(0, '*')} on ${text}`);
    matched += Number(isMatch);
  }
  expect(matched).toBeGreaterThan(100);
});

it.each([31, 32, 33, 64, 65, 256])('finds a part of %i elements with wildcards', (length) => {
  const matches = compileGlob(`*x${'?'.repeat(length - 2)}y*`);
  const texts = [-3, -2, -1].map((more) => `axx${'a'.repeat(length + more)}ya`);
  expect(texts.map(matches)).toEqual([true, true, false]);
});

it('reads each byte of a text only once, whatever the pattern repeats', () => {
  const run = 'a'.repeat(2000);
  for (const pattern of [`*${run}b`, `*${run}b*`, `*b${run}*`, `*${'a?'.repeat(127)}b*`, `*[${run}]b*`]) {
    let reads = 0;
    const charCodeAt = (): number => {
      reads += 1;
      return 'a'.charCodeAt(0);
    };
    expect(compileGlob(pattern)({ length: 10_000, charCodeAt } as unknown as string)).toBe(false);
    expect(reads).toBeLessThanOrEqual(10_000);
  }
});

it.each([
  ['the longest key, escaped, as a prefix', `${'\\*'.repeat(65_536)}*`],
  ['a long literal part', `session:*${'x'.repeat(8000)}*`],
  ['a class for each digit of a hash', `*:${'[0-9a-f]'.repeat(128)}:*`],
  ['many wildcards at the end', `*${'?'.repeat(8000)}`],
])('accepts %s', (_, pattern) => {
  expect(checkPattern(pattern)).toBeNull();
});
