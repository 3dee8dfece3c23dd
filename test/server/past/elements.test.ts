import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random/random.js';
import type { Element } from '../../../src/contracts/archive/elements.js';
import { elementDifferences } from '../../../src/server/past/elements.js';
import { TEST_SEED } from '../../seed.js';

const listOf = (values: string): Element[] => [...values].map((value) => [value]);

test('removing and inserting the differences of two lists turns one into the other', () => {
  const random = new Random(TEST_SEED);
  const anyList = (): Element[] =>
    Array.from({ length: random.integer(0, 12) }, () => [random.pick(['', 'a', 'b', 'c'])]);
  for (let round = 0; round < 300; round += 1) {
    const [before, after] = [anyList(), anyList()];
    const differences = elementDifferences('list', before, after);
    const list = before.filter(
      ([value], at) => !differences.some((one) => one.before?.join() === `${at},${value}`),
    );
    for (const { after: added } of differences) if (added) list.splice(Number(added[0]), 0, [added[1]!]);
    expect(list).toEqual(after);
  }
});

test.each([
  ['abcd', 'bcde', '-0a +3e'],
  ['abcd', 'eabc', '-3d +0e'],
  ['abcd', 'bcda', '-0a +3a'],
  ['aaab', 'aabb', '-2a +3b'],
  ['abcd', 'axcd', '-1b +1x'],
])('the list %s becomes %s by two differences', (before, after, expected) => {
  const differences = elementDifferences('list', listOf(before), listOf(after));
  expect(
    differences.map((one) => (one.before ? `-${one.before.join('')}` : `+${one.after?.join('')}`)).join(' '),
  ).toBe(expected);
});

/** Each has its own name, and `?` is content. */
const ELEMENTS = {
  hash: ['a ?', 'b ?', ' ?'],
  set: ['a', 'b', ''],
  zset: ['? a', '? b', '? 1'],
  stream: [
    'group g',
    'consumer g c',
    'consumer g d',
    'consumer h c',
    'pending g 1-0 ? 1 5',
    'pending h 1-0 c ? 5',
    'pending g 2-0 c 1 ?',
    'entry 1-0 f ?',
    'entry 2-0 ? v',
    'state ? 2 0-0',
    'position g ? 1',
    'position h ? 1',
  ],
} as const;

test.each(['hash', 'set', 'zset', 'stream'] as const)(
  'the differences of a %s pair the elements of the same name',
  (type) => {
    const random = new Random(TEST_SEED);
    const anyElements = (): (Element | null)[] =>
      ELEMENTS[type].map((text) =>
        random.chance(0.3) ? null : text.replace('?', random.pick(['1', '2'])).split(' '),
      );
    for (let round = 0; round < 50; round += 1) {
      const [before, after] = [anyElements(), anyElements()];
      const pairs = before.map((element, at) => ({ before: element, after: after[at] }));
      const differences = elementDifferences(
        type,
        before.filter((one) => one !== null),
        after.filter((one) => one !== null),
      );
      expect(new Set(differences)).toEqual(
        new Set(pairs.filter((pair) => pair.before?.join() !== pair.after?.join())),
      );
    }
  },
);
