/** The tree behaves as an array of entries does, and its forks as copies of that array. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MalformedBytesError } from '../../../../src/base/bytes/payload-reader.js';
import { Collection } from '../../../../src/server/store/collections/collection.js';

type Entry = readonly [key: string, value: string];

function entriesOf(collection: Collection): Entry[] {
  const entries: Entry[] = [];
  collection.forEach(0, collection.size, (key, value) => entries.push([key, value]));
  return entries;
}

function expectEntries(collection: Collection, expected: readonly Entry[]): void {
  const backward: Entry[] = [];
  collection.forEachBackward(0, collection.size, (key, value) => backward.push([key, value]));
  const packed = collection.pack();
  const forms = [entriesOf(collection), backward.reverse(), entriesOf(Collection.unpack(packed))];
  const isExpected = (entries: readonly Entry[]): boolean =>
    entries.length === expected.length &&
    entries.every(([key, value], at) => key === expected[at]![0] && value === expected[at]![1]);
  expect(forms.map(isExpected)).toEqual([true, true, true]);
  expect([collection.size, collection.packedBytes]).toEqual([expected.length, packed.length]);
}

/** Empty, short, a good part of a page, and longer than a page. */
const valueLength = fc.constantFrom(0, 3, 200, 1500, 5000);
const step = fc.record({
  action: fc.constantFrom('insert', 'insert', 'set', 'remove', 'fork'),
  place: fc.constantFrom(0, 0.3, 0.5, 0.9, 1),
  count: fc.integer({ min: 1, max: 120 }),
  valueLength,
});

test('changes by rank affect neither other entries nor earlier forks', async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 10, maxLength: 25 }), (steps) => {
      const collection = new Collection();
      const model: Entry[] = [];
      const forks: (readonly [Collection, Entry[]])[] = [];
      for (const [number, { action, count, place, valueLength: length }] of steps.entries()) {
        const rank = Math.floor(place * model.length);
        const value = String(number % 10).repeat(length);
        if (action === 'fork') forks.push([collection.fork(), [...model]]);
        else if (action === 'remove') {
          collection.removeRange(rank, rank + count);
          model.splice(rank, count);
        } else if (action === 'insert') {
          for (let at = 0; at < count; at += 1) {
            collection.insertAt(rank + at, `${number}\xff${at}`, value);
            model.splice(rank + at, 0, [`${number}\xff${at}`, value]);
          }
        } else if (rank < model.length) {
          collection.setAt(rank, value);
          model[rank] = [model[rank]![0], value];
        }
      }
      for (const [each, expected] of [...forks, [collection, model] as const]) expectEntries(each, expected);
    }),
    { numRuns: 25 },
  );
});

test('sorted keys are found with their ranks, also in a tree of three levels', () => {
  const collection = new Collection();
  const keyOf = (number: number): string => String(number).padStart(5, '0');
  for (let at = 0; at < 4001; at += 1) collection.set(keyOf((at * 1237) % 4001), 'v'.repeat(100));
  for (let at = 1; at < 4001; at += 2) expect(collection.delete(keyOf(at))).toBe(true);
  const numbers = Array.from({ length: 4001 }, (_, at) => at);
  expect(numbers.map((at) => collection.rankOf(keyOf(at)))).toEqual(numbers.map((at) => Math.ceil(at / 2)));
  expect(numbers.filter((at) => (collection.get(keyOf(at)) === null) !== (at % 2 === 1))).toEqual([]);
});

test('searches find their ranks while short keys come and go, also keys that begin alike', async () => {
  const keyOf = (number: number): string =>
    ['', '\0', 'same prefix', '\xff\xff'][number % 4] + String(number >> 2);
  const steps = fc.array(fc.tuple(fc.nat(5999), fc.nat(19)), { minLength: 1500, maxLength: 1500 });
  await fc.assert(
    fc.property(fc.noShrink(steps), (changes) => {
      const model = Array.from({ length: 2000 }, (_, at) => keyOf(3 * at)).sort();
      const collection = new Collection();
      for (const key of model) collection.set(key, '');
      for (const [number, action] of changes) {
        const key = keyOf(number);
        const rank = model.findLastIndex((each) => each < key) + 1;
        const isKnown = model[rank] === key;
        if (collection.find(key) !== (isKnown ? rank : ~rank)) return false;
        if (action === 0 && number % 8 === 0) collection.fork();
        else if (action < 3) {
          collection.removeRange(rank, rank + 1 + 9 * action);
          model.splice(rank, 1 + 9 * action);
        } else if (collection.set(key, 'v'.repeat(action % 5))) model.splice(rank, 0, key);
      }
      return model.every((key, rank) => collection.find(key) === rank && collection.keyAt(rank) === key);
    }),
    { numRuns: 4 },
  );
});

test.each(['', '\x00\x06ab', '\x00\x03\x00a', '\x00\x82\x00a'])('%j is no packed collection', (packed) => {
  expect(() => Collection.unpack(packed)).toThrow(MalformedBytesError);
});
