/** A scan returns every key that exists throughout it exactly once, regardless of other changes. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { KeyBytes } from '../../../../src/server/store/keyspace/key-bytes.js';
import { Machine, restored, snapshotOf } from '../machine.js';

function step(machine: Machine, cursor: string, options = ''): [string, string[]] {
  return machine.run(`SCAN ${cursor}${options}`) as [string, string[]];
}

function scanAll(machine: Machine, options = ''): string[] {
  const found: string[] = [];
  let cursor = '0';
  do {
    const [next, keys] = step(machine, cursor, options);
    found.push(...keys);
    cursor = next;
  } while (cursor !== '0');
  return found;
}

function filled(count: number): Machine {
  const machine = new Machine();
  for (let at = 0; at < count; at += 1) machine.run(`SET key:${at} ${at}`);
  return machine;
}

it('returns every key once, about COUNT at a time', () => {
  const machine = filled(1000);
  const [cursor, keys] = step(machine, '0', ' COUNT 50');
  expect(keys).toHaveLength(50);
  expect(cursor).not.toBe('0');
  expect(new Set(scanAll(machine)).size).toBe(1000);
  expect(scanAll(machine)).toHaveLength(1000);
});

it('counts the keys it visits, not those that match', () => {
  const machine = filled(100);
  expect(scanAll(machine, ' MATCH key:1? COUNT 7').sort()).toEqual(
    Array.from({ length: 10 }, (_, at) => `key:1${at}`),
  );
  expect(step(machine, '0', ' MATCH nothing COUNT 10')[0]).not.toBe('0');
  expect(scanAll(machine, ' TYPE STRING')).toHaveLength(100);
  expect(scanAll(machine, ' TYPE list')).toEqual([]);
});

it('finds every key that stays while others are created and deleted and the table is resized', async () => {
  const change = fc.tuple(fc.boolean(), fc.nat(400));
  await fc.assert(
    fc.property(
      fc.array(fc.array(change, { maxLength: 120 }), { maxLength: 40 }),
      fc.nat(30),
      (batches, size) => {
        const machine = new Machine();
        for (let at = 0; at < 60; at += 1) machine.run(`SET stays:${at} 1`);
        for (let at = 0; at < size * 20; at += 1) machine.run(`SET goes:${at} 1`);
        const found: string[] = [];
        let cursor = '0';
        for (let round = 0; round === 0 || cursor !== '0'; round += 1) {
          const [next, keys] = step(machine, cursor, ' COUNT 5');
          found.push(...keys);
          cursor = next;
          for (const [creates, at] of batches[round] ?? []) {
            machine.run(creates ? `SET goes:${at} 1` : `DEL goes:${at}`);
          }
        }
        const stayed = found.filter((key) => key.startsWith('stays:'));
        expect(new Set(stayed).size).toBe(60);
        expect(stayed).toHaveLength(60);
      },
    ),
    { numRuns: 30 },
  );
});

it('continues on another replica that was restored from a snapshot', () => {
  const machine = filled(2000);
  for (let at = 0; at < 1500; at += 1) machine.run(`DEL key:${at}`);
  const replica = new Machine(restored(snapshotOf(machine.store)));
  let cursor = '0';
  do {
    const here = step(machine, cursor, ' COUNT 13');
    expect(step(replica, cursor, ' COUNT 13')).toEqual(here);
    [cursor] = here;
  } while (cursor !== '0');
  expect(replica.run('KEYS *')).toEqual(machine.run('KEYS *'));
});

it('returns keys with the same hash together, because a cursor cannot split them', () => {
  const seen = new Map<number, string>();
  let pair: string[] = [];
  for (let at = 0; pair.length === 0; at += 1) {
    const key = `c${at}`;
    const other = seen.get(KeyBytes.of(key).hash);
    if (other !== undefined) pair = [other, key];
    seen.set(KeyBytes.of(key).hash, key);
  }
  const machine = new Machine();
  for (const key of pair) machine.run(`SET ${key} 1`);
  expect(step(machine, '0', ' COUNT 1')).toEqual(['0', [...pair].sort()]);
  machine.run(`DEL ${pair[0]}`);
  expect(machine.run(`GET ${pair[1]}`)).toBe('1');
});

it('orders very many keys of one bucket by their hashes', () => {
  const hashOf = (key: string): number => KeyBytes.of(key).hash;
  const keys = Array.from({ length: 5000 }, (_, at) => `c${at}`).filter((key) => hashOf(key) < 2 ** 24);
  const machine = new Machine();
  for (const key of keys) machine.run(`SET ${key} 1`);
  expect(keys.length).toBeGreaterThan(20);
  expect(step(machine, '0', ' COUNT 1000')).toEqual(['0', keys.sort((a, b) => hashOf(a) - hashOf(b))]);
});

it('chooses among all keys of a small database for RANDOMKEY', () => {
  const machine = filled(10);
  const command = { kind: 'single', database: 0, arguments: ['RANDOMKEY'] } as const;
  const drawn = new Set<unknown>();
  for (let at = 0; at < 100; at += 1) drawn.add(machine.store.read(command, 0, () => (at * 0.37) % 1));
  expect(drawn.size).toBe(10);
});
