/** Entries whose time is before the machine's clock. */
import { expect, it } from 'vitest';
import { digestOf, Machine, replayed, START_MS } from './machine.js';

it('only a negated time sets the clock back, and no expired key returns', () => {
  const machine = new Machine();
  for (let key = 0; key < 2000; key += 1) machine.run(`SET ${key} v EX 60`);
  const clocks = [START_MS + 61_000, START_MS, -START_MS].map((timeMs) => {
    machine.nowMs = timeMs;
    machine.run('SET k v');
    return machine.store.timeMs - START_MS;
  });
  expect(clocks).toEqual([61_000, 61_000, 0]);
  expect(machine.run('DBSIZE')).toBe(1);
  expect(digestOf(replayed(machine.log))).toBe(digestOf(machine.store));
});
