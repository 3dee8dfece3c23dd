/** Keys expire at the same log entry on every replica, and reads do not see keys that are due. */
import { expect, it } from 'vitest';
import { digestOf, Machine, replayed, START_MS } from '../machine.js';

it('converts a time to live into an absolute time, based on the time of the entry', () => {
  const machine = new Machine();
  machine.run('SET key 1 EX 10');
  expect(machine.run('PEXPIRETIME key')).toBe(START_MS + 10_000);
  machine.nowMs += 4000;
  expect(machine.run('TTL key')).toBe(6);
  expect(machine.run('PTTL key')).toBe(6000);
});

it('hides a due key from reads before an entry removes it', () => {
  const machine = new Machine();
  machine.run('SET key 1 PX 100');
  machine.run('SET other 1');
  machine.nowMs += 99;
  expect(machine.run('GET key')).toBe('1');
  machine.nowMs += 1;
  expect(machine.run('GET key')).toBe(null);
  expect(machine.run('EXISTS key')).toBe(0);
  expect(machine.run('TTL key')).toBe(-2);
  expect(machine.run('KEYS *')).toEqual(['other']);
  expect(machine.run('SCAN 0')).toEqual(['0', ['other']]);
  expect(machine.run('RANDOMKEY')).toBe('other');
  expect(machine.run('DBSIZE')).toBe(1);
  expect(machine.store.nextExpiryMs).toBe(START_MS + 100);
});

it('removes due keys before applying an entry', () => {
  const machine = new Machine();
  machine.run('SET key 1 PX 100');
  machine.nowMs += 100;
  expect(machine.run('APPEND key x')).toBe(1);
  expect(machine.run('TTL key')).toBe(-1);
  expect(machine.store.nextExpiryMs).toBe(Number.POSITIVE_INFINITY);
});

it('removes due keys on an entry that only advances the clock', () => {
  const machine = new Machine();
  for (let at = 0; at < 200; at += 1) machine.run(`SET key${at} 1 PX ${1 + ((at * 37) % 200)}`);
  machine.nowMs += 100;
  machine.tick();
  machine.nowMs = START_MS;
  expect(machine.run('DBSIZE')).toBe(100);
  expect(machine.store.nextExpiryMs).toBe(START_MS + 101);
});

it('has a clock that never goes back', () => {
  const machine = new Machine();
  machine.run('SET key 1 PX 100');
  machine.nowMs += 100;
  machine.tick();
  machine.nowMs -= 100;
  machine.run('SET other 1 PX 10');
  expect(machine.store.timeMs).toBe(START_MS + 100);
  expect(machine.run('PEXPIRETIME other')).toBe(START_MS + 110);
});

it('uses its own clock for reads if that is ahead', () => {
  const machine = new Machine();
  machine.run('SET key 1 PX 100');
  machine.nowMs += 60;
  machine.tick();
  machine.nowMs -= 60;
  expect(machine.run('PTTL key')).toBe(40);
});

it('removes the expiry time when a key is overwritten, deleted, flushed or persisted', () => {
  const machine = new Machine();
  for (const change of ['SET key 2', 'DEL key', 'FLUSHALL', 'PERSIST key', 'GETSET key 1', 'MSET key 1']) {
    machine.run('SET key 1 EX 10');
    expect(machine.store.nextExpiryMs).toBe(START_MS + 10_000);
    machine.run(change);
    expect(machine.store.nextExpiryMs).toBe(Number.POSITIVE_INFINITY);
  }
});

it('keeps the expiry time when a key is renamed, copied, moved or swapped', () => {
  const machine = new Machine();
  machine.run('SET a 1 PX 500');
  for (const text of ['RENAME a b', 'COPY b c', 'MOVE b 1', 'SWAPDB 0 1']) machine.run(text);
  expect(machine.run('PTTL b')).toBe(500);
  machine.database = 1;
  expect(machine.run('PTTL c')).toBe(500);
  machine.nowMs += 500;
  machine.tick();
  expect(machine.store.nextExpiryMs).toBe(Number.POSITIVE_INFINITY);
  expect(machine.run('DBSIZE')).toBe(0);
});

it('deletes a key at once if its new expiry time has passed', () => {
  const machine = new Machine();
  for (const change of ['PEXPIREAT key 1', 'EXPIRE key -1', 'GETEX key PXAT 1', 'SET key 1 PXAT 1']) {
    machine.run('SET key 1');
    machine.run(change);
    expect(machine.run('DBSIZE')).toBe(0);
    expect(machine.store.nextExpiryMs).toBe(Number.POSITIVE_INFINITY);
  }
});

it('returns times above 2^53 like Redis, rounded to the nearest double', () => {
  const machine = new Machine();
  machine.run('SET key 1');
  expect(machine.run('PEXPIREAT key 9223372036854775807')).toBe(1);
  expect(machine.run('PEXPIRETIME key')).toBe(9_223_372_036_854_775_807n);
  expect(machine.run('EXPIRETIME key')).toBe(9_223_372_036_854_776n);
});

it('expires keys at the same entries in a replay', () => {
  const machine = new Machine();
  for (let at = 0; at < 300; at += 1) {
    machine.run(`SET key${at % 40} ${at} PX ${1 + ((at * 13) % 50)}`);
    machine.nowMs += 3;
  }
  expect(digestOf(replayed(machine.log))).toBe(digestOf(machine.store));
});
