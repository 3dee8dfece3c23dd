import { expect, test } from 'vitest';
import { MalformedBytesError } from '../../../../src/base/bytes/payload-reader.js';
import { Random } from '../../../../src/base/random/random.js';
import { Collection } from '../../../../src/server/store/collections/collection.js';
import { applySplices, splicesBetween } from '../../../../src/server/store/collections/splices.js';
import { TEST_SEED } from '../../../seed.js';

const between = (before: Collection | null, after: Collection) =>
  Buffer.concat(splicesBetween(before, after));

function numbers(count: number): Collection {
  const collection = new Collection();
  for (let at = 0; at < count; at += 1) collection.insertAt(at, `key ${at}`, 'v'.repeat(20));
  return collection;
}

test(`a copy follows random changes by their splices, however those are cut (TEST_SEED=${TEST_SEED})`, () => {
  const random = new Random(TEST_SEED, 'splices');
  const copy = new Collection();
  let before: Collection | null = null;
  for (let round = 0; round < 300; round += 1) {
    const after: Collection =
      before === null || random.chance(0.03) ? numbers(random.pick([3, 500, 6000])) : before.fork();
    for (let left = random.pick([0, 1, 3, 60]); left > 0; left -= 1) {
      const rank = random.pick([0, after.size, random.integer(0, after.size)]);
      const value = 'v'.repeat(random.pick([0, 20, 20, 300, 5000]));
      if (random.chance(0.2)) after.removeRange(rank, rank + random.pick([1, 1, 9, 900]));
      else if (rank < after.size && random.chance(0.3)) after.setAt(rank, value);
      else after.insertAt(rank, random.pick(['', 'same', `key ${round}`]), value);
    }
    const bytes = between(before, after);
    const cut = random.integer(0, bytes.length);
    const rest = applySplices(copy, bytes.subarray(0, cut));
    expect(applySplices(copy, Buffer.concat([rest, bytes.subarray(cut)])).length).toBe(0);
    expect(copy.pack() === after.pack(), `round ${round}`).toBe(true);
    before = after;
  }
});

test('splices hold only what has changed, in a layout that stays', () => {
  const before = numbers(20_000);
  const after = before.fork();
  after.insertAt(3, 'a', 'b');
  after.setAt(6, '');
  after.removeRange(100, 19_990);
  expect(between(before, after).toString('latin1')).toBe(
    '\x03\x00\x04\x03\x01ab\x06\x01\x06\x0akey 5\x64\xb2\x9b\x01\x00',
  );
});

test.each(['\x04\x00\x00', '\x00\x04\x00', '\x00\x00\x01\x08'])(
  'the damaged splice %j is refused',
  (text) => {
    expect(() => applySplices(numbers(3), Buffer.from(text, 'latin1'))).toThrow(MalformedBytesError);
  },
);
