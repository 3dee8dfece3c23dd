/**
 * MULTI and WATCH: a transaction is one entry, all or nothing, and every change of a watched key is detected.
 */
import { expect, it } from 'vitest';
import { VALUE_BYTES_MAX } from '../../../src/base/resp/limits.js';
import { NULL_ARRAY } from '../../../src/base/resp/reply.js';
import { encodeCommand } from '../../../src/server/store/codec/command-codec.js';
import { SnapshotLoader } from '../../../src/server/store/codec/snapshot-loader.js';
import { Machine, plain, restored, snapshotOf } from './machine.js';

/** Whether a transaction that watches `key` during `changes` still runs. */
function survives(before: string[], key: string, changes: string[]): boolean {
  const machine = new Machine();
  for (const text of before) machine.run(text);
  const watched = machine.watch(key);
  for (const text of changes) machine.run(text);
  return machine.execute(watched, 'SET done 1') !== NULL_ARRAY;
}

it('answers every command, and continues after an error', () => {
  const machine = new Machine();
  machine.run('SET text abc');
  expect(plain(machine.execute([], 'SET a 1', 'INCR text', 'INCR a', 'GET a'))).toEqual([
    'OK',
    'ERR value is not an integer or out of range',
    2,
    '2',
  ]);
});

it('takes one entry, whose index becomes the version of everything it changes', () => {
  const machine = new Machine();
  machine.execute([], 'SET a 1', 'SET b 2', 'DEL a');
  expect(machine.store.lastApplied).toBe(1);
  expect(machine.version('a')).toBe(1);
  expect(machine.version('b')).toBe(1);
});

it.each([
  ['SET key 1'],
  ['SET key 1', 'DEL key'],
  ['APPEND key x'],
  ['RENAME other key'],
  ['COPY other key REPLACE'],
  ['SWAPDB 0 1'],
  ['FLUSHALL'],
  ['FLUSHDB'],
  ['DEL key'],
  ['GETDEL key'],
  ['MOVE key 1'],
  ['RENAME key elsewhere'],
  ['EXPIRE key 100'],
  ['EXPIRE key 0'],
  ['SETBIT key 0 1'],
  ['GETEX key EX 100'],
])('aborts if an existing key is changed by %s', (...changes) => {
  expect(survives(['SET key 0', 'SET other 1'], 'key', changes)).toBe(false);
});

it.each([
  ['SET key 1'],
  ['SET key 1', 'DEL key'],
  ['SET key 1', 'FLUSHALL'],
  ['SET key 1', 'RENAME key elsewhere'],
  ['SET key 1', 'MOVE key 2'],
  ['SET key 1', 'EXPIRE key -1'],
  ['SET key 1 PXAT 1'],
  ['SWAPDB 0 1'],
])('aborts if a missing key is changed by %s', (...changes) => {
  const machine = new Machine();
  machine.database = 1;
  machine.run('SET key elsewhere');
  machine.database = 0;
  const watched = machine.watch('key');
  for (const text of changes) machine.run(text);
  expect(machine.execute(watched, 'SET done 1')).toBe(NULL_ARRAY);
  expect(machine.run('EXISTS done')).toBe(0);
});

it.each([
  ['GET key'],
  ['TOUCH key'],
  ['SETNX key 1'],
  ['SET key 1 NX'],
  ['SET key 1 IFEQ 7'],
  ['PERSIST key'],
  ['GETEX key'],
  ['SETBIT key 7 0'],
  ['RENAME key key'],
  ['SETRANGE key 0 '],
  ['SET other 2'],
  ['DEL missing'],
  ['SWAPDB 2 3'],
])('runs if the key is not changed, by %s', (...changes) => {
  expect(survives(['SET key 0', 'SET other 1'], 'key', changes)).toBe(true);
});

it('runs if everything is flushed but the watched key did not exist', () => {
  expect(survives(['SET other 1'], 'key', ['FLUSHALL', 'SET other 2'])).toBe(true);
});

it('aborts if databases are swapped, even if both have a key of the same version', () => {
  const machine = new Machine();
  machine.execute([], 'SET key 1', 'COPY key key DB 1');
  const watched = machine.watch('key');
  machine.run('SWAPDB 0 1');
  expect(machine.execute(watched, 'SET done 1')).toBe(NULL_ARRAY);
});

it.each([0, 1])(
  'aborts if one swap moved a key to database %i and another swap moved it back',
  (database) => {
    const machine = new Machine();
    machine.database = 1 - database;
    machine.run('SET key 1');
    machine.database = database;
    const watched = machine.watch('key');
    machine.run('SWAPDB 0 1');
    machine.run('SWAPDB 0 1');
    expect(machine.execute(watched, 'SET done 1')).toBe(NULL_ARRAY);
  },
);

it('detects a creation and a deletion across a snapshot', () => {
  const machine = new Machine();
  const watched = machine.watch('key');
  machine.run('SET key 1');
  machine.run('DEL key');
  const other = new Machine(restored(snapshotOf(machine.store)));
  expect(other.execute(watched, 'SET done 1')).toBe(NULL_ARRAY);
});

it('distinguishes equal keys in different databases', () => {
  const machine = new Machine();
  const watched = machine.watch('key');
  machine.database = 5;
  machine.run('SET key 1');
  machine.database = 0;
  expect(plain(machine.execute(watched, 'SET done 1'))).toEqual(['OK']);
});

it('aborts if a watched key has expired by the time of the entry', () => {
  const machine = new Machine();
  machine.run('SET key 1 PX 100');
  const watched = machine.watch('key');
  machine.nowMs += 100;
  expect(machine.execute(watched, 'SET done 1')).toBe(NULL_ARRAY);
});

it('runs if the key had already expired when it was watched and was removed since', () => {
  const machine = new Machine();
  machine.run('SET key 1 PX 100');
  machine.nowMs += 100;
  const watched = machine.watch('key');
  machine.tick();
  expect(plain(machine.execute(watched, 'SET done 1'))).toEqual(['OK']);
});

it('draws the same random keys on every replica, including one restored from a snapshot', () => {
  const machine = new Machine();
  for (let at = 0; at < 50; at += 1) machine.run(`SET key${at} 1`);
  machine.execute([], 'RANDOMKEY');
  const replica = new Machine(restored(snapshotOf(machine.store)));
  const drawn = [machine, replica].map((each) =>
    plain(each.execute([], 'RANDOMKEY', 'RANDOMKEY', 'RANDOMKEY', 'RANDOMKEY')),
  );
  expect(drawn[0]).toEqual(drawn[1]);
  expect(new Set(drawn[0] as string[]).size).toBeGreaterThan(1);
});

it('a transaction that a snapshot interrupts leaves no lower limit on later replies', () => {
  const machine = new Machine();
  const element = 'e'.repeat(VALUE_BYTES_MAX);
  const members = Array.from({ length: 600 }, (_, at) => String(at));
  machine.call('RPUSH', 'list', element);
  const read = ['LINDEX', 'list', '0'];
  const commands = [read, read, read, ['SADD', 'set', ...members]].map(
    (words) => ({ kind: 'single', database: 0, arguments: words }) as const,
  );
  const loader = new SnapshotLoader();
  loader.add(snapshotOf(machine.store));
  const entry = encodeCommand({ kind: 'transaction', watched: [], commands }, machine.nowMs);
  expect(machine.store.applyLong(2, entry).next().done).toBe(false);
  machine.store.replace(loader.finish());
  expect(machine.call('LPOP', 'list') === element).toBe(true);
});
