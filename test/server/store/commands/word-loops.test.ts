/** The commands whose loops take several bits or registers at once, or have no branches, beside plain versions. */
import { describe, expect, it } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { SLICE_BYTES } from '../../../../src/server/store/commands/bits/words.js';
import { Execution } from '../../../../src/server/store/commands/execution.js';
import { Counter } from '../../../../src/server/store/commands/hyperloglog/counter.js';
import { estimate, estimateFrom } from '../../../../src/server/store/commands/hyperloglog/estimate.js';
import { REGISTER_COUNT } from '../../../../src/server/store/commands/hyperloglog/sparse.js';
import { Overlay } from '../../../../src/server/store/keyspace/overlay.js';
import { TEST_SEED } from '../../../seed.js';
import { Machine } from '../machine.js';

const LENGTHS = [0, 1, 5, 31, 33, 4095, 4096, SLICE_BYTES - 1, SLICE_BYTES, 2 * SLICE_BYTES + 3];

function stored(machine: Machine, key: string): string {
  return machine.store.appliedKeys.find(0, key)?.value ?? '';
}

/** Stores random bytes, or zeros or ones with an exception. The last write divides a long string into pages. */
function storeBits(machine: Machine, random: Random, key: string): Buffer {
  const bytes = Buffer.alloc(random.pick(LENGTHS), random.pick([0, 255]));
  if (random.chance(0.5)) for (let at = 0; at < bytes.length; at += 1) bytes[at] = random.integer(0, 255);
  machine.call('SET', key, bytes.toString('latin1'));
  if (bytes.length > 0 && random.chance(0.7))
    machine.run(`SETBIT ${key} ${random.integer(0, 8 * bytes.length - 1)} ${random.integer(0, 1)}`);
  return Buffer.from(stored(machine, key), 'latin1');
}

describe(`the bit commands (seed ${TEST_SEED})`, () => {
  it('count and find the bits of any range', () => {
    const random = new Random(TEST_SEED, 'ranges');
    const machine = new Machine();
    for (let round = 0; round < 80; round += 1) {
      const bytes = storeBits(machine, random, 'k');
      const first = random.integer(0, random.pick([20, 8 * bytes.length]));
      const last = Math.max(
        first,
        8 * bytes.length + 8 - random.integer(0, random.pick([20, 8 * bytes.length])),
      );
      const found = [-1, -1];
      let ones = 0;
      for (let at = Math.min(last, 8 * bytes.length - 1); at >= first; at -= 1) {
        const bit = ((bytes[at >> 3] as number) >> (7 - (at & 7))) & 1;
        ones += bit;
        found[bit] = at;
      }
      const commands = ['BITCOUNT k', 'BITPOS k 0', 'BITPOS k 1'];
      expect(commands.map((text) => machine.run(`${text} ${first} ${last} BIT`))).toEqual([ones, ...found]);
    }
  });

  it.each<[string, (left: number, right: number) => number]>([
    ['AND', (left, right) => left & right],
    ['OR', (left, right) => left | right],
    ['XOR', (left, right) => left ^ right],
    ['NOT', (left, right) => left ^ right],
  ])('combine strings of any lengths with %s', (operation, combine) => {
    const random = new Random(TEST_SEED, operation);
    const machine = new Machine();
    for (let round = 0; round < 20; round += 1) {
      const strings = new Map(['a', 'b', 'c'].map((key) => [key, storeBits(machine, random, key)]));
      const keyCount = operation === 'NOT' ? 1 : random.integer(1, 4);
      const keys = Array.from({ length: keyCount }, () => random.pick(['a', 'b', 'c', 'missing']));
      const sources = keys.map((key) => strings.get(key) ?? Buffer.alloc(0));
      const initial = operation === 'AND' || operation === 'NOT' ? 255 : 0;
      const expected = Buffer.alloc(Math.max(...sources.map(({ length }) => length)), initial);
      for (const source of sources) expected.set(expected.map((byte, at) => combine(byte, source[at] ?? 0)));
      expect(machine.call('BITOP', operation, 'a', ...keys)).toBe(expected.length);
      expect(stored(machine, 'a') === expected.toString('latin1')).toBe(true);
    }
  });

  it("count a whole result toward a script's memory, even if it replaces a long string", () => {
    const machine = new Machine();
    machine.run('SETRANGE k 9999 x');
    const overlay = new Overlay(machine.store.appliedKeys, () => undefined);
    new Execution(overlay).putBytes('k', Buffer.alloc(10_000));
    expect(overlay.bytes).toBe(10_000);
  });
});

it(`LCS finds the length that the plain recurrence gives (seed ${TEST_SEED})`, () => {
  const random = new Random(TEST_SEED, 'lcs');
  const machine = new Machine();
  for (let round = 0; round < 40; round += 1) {
    const [first = [], second = []] = ['a', 'b'].map((key) => {
      const bytes = Array.from({ length: random.integer(0, 400) }, () =>
        random.pick(['\0', 'x', 'x', '\xff']),
      );
      machine.call('SET', key, bytes.join(''));
      return bytes;
    });
    let above = new Array<number>(second.length + 1).fill(0);
    for (const byte of first) {
      const row = [0];
      for (const [at, other] of second.entries())
        row.push(byte === other ? (above[at] ?? 0) + 1 : Math.max(above[at + 1] ?? 0, row[at] ?? 0));
      above = row;
    }
    expect(machine.run('LCS a b LEN')).toBe(above.at(-1));
  }
});

describe(`a HyperLogLog (seed ${TEST_SEED})`, () => {
  const textOf = (counter: Counter): string => counter.value.slice(0);

  it('is merged into the bytes that raising one register after the other gives, and counted from them', () => {
    const random = new Random(TEST_SEED, 'merge');
    const machine = new Machine();
    for (let round = 0; round < 24; round += 1) {
      const union = new Uint8Array(REGISTER_COUNT);
      const counters = ['a', 'b'].map((key) => {
        const counter = new Counter();
        // Few values in few registers make runs that have to be joined.
        const [registerMax, valueMax] = [random.pick([40, REGISTER_COUNT - 1]), random.pick([2, 2, 32, 63])];
        for (let left = random.pick([0, 30, 700, 2000]); left > 0; left -= 1) {
          const [register, value] = [random.integer(0, registerMax), random.integer(1, valueMax)];
          counter.raise(register, value);
          union[register] = Math.max(union[register] as number, value);
        }
        counter.invalidateCache();
        machine.call('SET', key, textOf(counter));
        return counter;
      });
      let expected = new Counter(counters[0]?.value);
      if (counters.some(({ runs }) => runs === null)) expected.makeDense();
      const histogram = new Array<number>(64).fill(0);
      for (const [register, value] of union.entries()) {
        histogram[value] = (histogram[value] as number) + 1;
        // A new counter has no bookmark.
        if (value > 0 && expected.raise(register, value) && expected.runs !== null)
          expected = new Counter(expected.value);
      }
      const count = estimateFrom(histogram);
      expect([estimate(union), machine.run('PFCOUNT a b')]).toEqual([count, count]);
      machine.run('PFMERGE a b');
      expect(stored(machine, 'a') === textOf(expected)).toBe(true);
      expect(machine.run('PFCOUNT a')).toBe(count);
    }
  });
});
