/** The limits of stored locks. */
import { expect, test } from 'vitest';
import { LOCK_WAITERS_MAX } from '../../../../src/base/resp/lock-limits.js';
import type { Reply } from '../../../../src/base/resp/reply.js';
import { LockCommand } from '../../../../src/server/store/locks/handlers.js';
import { GROUP_LOCKS_MAX, groupKeyOf } from '../../../../src/server/store/locks/lock-group.js';
import { nextToken, TOO_MANY_LOCKS, TOO_MANY_WAITERS } from '../../../../src/server/store/locks/rules.js';
import { digestOf, Machine, restored, snapshotOf } from '../machine.js';

function run(machine: Machine, ...words: string[]): Reply | undefined {
  return (machine.execute([], words.join(' ')) as Reply[])[0];
}

function acquire(machine: Machine, name: string, owner: string, value = 'v'): Reply | undefined {
  return run(machine, LockCommand.Acquire, name, owner, `s${owner}`, '1000', value, 'QUEUE');
}

test('a full queue refuses a new waiter, but not one that is in it', () => {
  const machine = new Machine();
  for (let owner = 0; owner <= LOCK_WAITERS_MAX; owner += 1) acquire(machine, 'a', `${owner}`);
  expect(acquire(machine, 'a', 'late')).toBe(TOO_MANY_WAITERS);
  expect(acquire(machine, 'a', `${LOCK_WAITERS_MAX}`)).toBeNull();
  expect(digestOf(restored(snapshotOf(machine.store)))).toBe(digestOf(machine.store));
});

test.each([
  ['many locks', 'v', GROUP_LOCKS_MAX],
  ['long values', 'v'.repeat(1024), 241],
])('a group that is full of %s takes another only after a release', (_, value, count) => {
  const machine = new Machine();
  const names = Array.from({ length: 10_000 }, (_, at) => `${at}`).filter(
    (name) => groupKeyOf(name) === 'locks/0',
  );
  const refused = names.findIndex((name) => acquire(machine, name, 'x', value) === TOO_MANY_LOCKS);
  expect(refused).toBe(count);
  const [first = ''] = names;
  expect(run(machine, LockCommand.Renew, first, 'x', 'stamp')).toEqual(expect.any(Number));
  run(machine, LockCommand.Release, first, 'x');
  expect(acquire(machine, names[refused] ?? '', 'x', value)).toEqual(expect.any(Number));
});

test('the end of a lease does nothing after a renewal that it did not know of', () => {
  const machine = new Machine();
  const token = acquire(machine, 'a', 'x');
  run(machine, LockCommand.Renew, 'a', 'x', 'newer');
  run(machine, LockCommand.Shorten, 'a', 'sx', '0');
  expect(run(machine, LockCommand.Renew, 'a', 'x', 'newest')).toBe(token);
});

test('a clock that is centuries ahead leaves tokens to give', () => {
  expect(nextToken(0, 1e15)).toBeLessThan(Number.MAX_SAFE_INTEGER - 1e15);
});
