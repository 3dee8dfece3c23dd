/** Large collections change in place, but never under a snapshot or a digest that has yet to read them. */
import { expect, test } from 'vitest';
import { finish } from '../../../../src/server/store/long-task.js';
import { digestOf, Machine, restored, snapshotOf } from '../machine.js';

function filled(): Machine {
  const machine = new Machine();
  machine.call('RPUSH', 'list', ...Array.from({ length: 3000 }, (_, at) => `element ${at}`));
  return machine;
}

test.each([
  ['LSET list 5 changed'],
  ['EXPIRE list 100', 'LSET list 5 changed'],
  ['RENAME list other', 'LPOP other 10'],
  ['COPY list other', 'LPOP other 10'],
  ['LTRIM list 0 1'],
])('a frozen copy does not see %s', (...commands) => {
  const machine = filled();
  const before = digestOf(filled().store);
  const [snapshot, digest] = [machine.store.snapshot(), machine.store.digest()];
  for (const command of commands) expect(machine.run(command)).not.toEqual(expect.stringMatching(/^ERR/));
  expect(digestOf(restored(Buffer.concat([...snapshot]), 1000))).toBe(before);
  expect(finish(digest)).toBe(before);
  expect(digestOf(restored(snapshotOf(machine.store)))).toBe(digestOf(machine.store));
});

test('the digest covers every element', () => {
  const [one, other] = [filled(), filled()];
  one.run('LSET list 2000 a');
  other.run('LSET list 2000 b');
  expect(digestOf(one.store)).not.toBe(digestOf(other.store));
});
