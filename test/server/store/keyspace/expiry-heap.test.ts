/** The heap returns the earliest time and counts due keys correctly after any changes. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { KeyBytes } from '../../../../src/server/store/keyspace/key-bytes.js';
import { Encoding } from '../../../../src/server/store/keyspace/key-record.js';
import { KeyTable } from '../../../../src/server/store/keyspace/key-table.js';
import { NO_RECORD } from '../../../../src/server/store/keyspace/slabs.js';
import { IS_CAMPAIGN } from '../../../seed.js';

const step = fc.record({
  at: fc.nat(30),
  timeMs: fc.option(fc.nat(100), { freq: 20 }),
  removes: fc.nat(4).map((chance) => chance === 0),
});

const change = fc.array(step, { minLength: 100, maxLength: 300 });

type Step = typeof step extends fc.Arbitrary<infer Each> ? Each : never;

function apply(table: KeyTable, { at, removes, timeMs }: Step): void {
  const key = KeyBytes.of(`key ${at}`);
  if (!removes) table.put(key, { value: '', encoding: Encoding.Automatic, expiresAtMs: timeMs, version: 1 });
  else if (table.find(key) !== NO_RECORD) table.remove(table.find(key));
}

it('agrees with a linear search of a list', async () => {
  await fc.assert(
    fc.property(change, (steps) => {
      const table = new KeyTable();
      const times = new Map<number, number>();
      for (const each of steps) {
        apply(table, each);
        times.set(
          each.at,
          each.removes ? Number.POSITIVE_INFINITY : (each.timeMs ?? Number.POSITIVE_INFINITY),
        );
        expect(table.expiry.nextMs).toBe(Math.min(...times.values()));
        const due = [...times.values()].filter((timeMs) => timeMs <= 50);
        expect(table.expiry.countDue(50)).toBe(due.length);
      }
    }),
    { numRuns: IS_CAMPAIGN ? 300 : 80 },
  );
});

it('returns keys that expire at the same time in the same order, whatever was done before', async () => {
  await fc.assert(
    fc.property(change, fc.array(fc.nat(30), { minLength: 31, maxLength: 31 }), (steps, order) => {
      const [changed, fresh] = [new KeyTable(), new KeyTable()];
      for (const each of steps) apply(changed, each);
      const keys = Array.from({ length: 31 }, (_, at) => at).sort((a, b) => order[a]! - order[b]! || a - b);
      for (const at of keys) {
        const record = { at, removes: false, timeMs: at % 3 };
        apply(changed, record);
        apply(fresh, record);
      }
      expect(emptied(changed)).toEqual(emptied(fresh));
    }),
  );
});

function emptied(table: KeyTable): string[] {
  const keys: string[] = [];
  for (let due = table.expiry.firstDue(100); due !== NO_RECORD; due = table.expiry.firstDue(100)) {
    keys.push(table.memory.keyText(due));
    table.remove(due);
  }
  return keys;
}
