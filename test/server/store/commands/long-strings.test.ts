/** Hashing or searching a long value takes a while, and must not stop a node. */
import { expect, test } from 'vitest';
import { finish, type LongTask } from '../../../../src/server/store/long-task.js';
import { Machine, START_MS } from '../machine.js';

const VALUE = 'x'.repeat(300_000);
/** What Redis 8.8.0 answers for the value, and for the value with a "y" at its start. */
const DIGEST = '06fe7c0f19bb18bf';
const CHANGED_DIGEST = 'f47ab84e103c7067';

function startDigest(machine: Machine): LongTask<unknown> {
  return machine.store.readLong({ kind: 'single', database: 0, arguments: ['DIGEST', 'k'] }, START_MS);
}

test('DIGEST of a long value pauses, and does not see what changes meanwhile', () => {
  const machine = new Machine();
  machine.call('SET', 'k', VALUE);
  const task = startDigest(machine);
  expect(task.next().done).toBe(false);
  machine.run(`SETRANGE k ${VALUE.length - 1} y`);
  expect(finish(task)).toBe(DIGEST);
});

test('a long value is hashed once, and again after a change', () => {
  const machine = new Machine();
  machine.call('SET', 'k', VALUE);
  expect(machine.run(`SET k v IFDNE ${DIGEST}`)).toBeNull();
  expect(startDigest(machine).next()).toEqual({ done: true, value: DIGEST });
  machine.run('SETRANGE k 0 y');
  expect(machine.run('DIGEST k')).toBe(CHANGED_DIGEST);
});

test.each([
  ['BITCOUNT k', 3],
  ['BITPOS k 1 1', 8 * 65_537],
])('%s pauses in a long value, and does not see what changes meanwhile', (text, expected) => {
  const machine = new Machine();
  for (const byte of [0, 65_537, 200_000]) machine.run(`SETBIT k ${8 * byte} 1`);
  const task = machine.store.readLong({ kind: 'single', database: 0, arguments: text.split(' ') }, START_MS);
  expect(task.next().done).toBe(false);
  machine.run(`SETBIT k ${8 * 65_537} 0`);
  expect(finish(task)).toBe(expected);
});
