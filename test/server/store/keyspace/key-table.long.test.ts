/**
 * The table is resized, emptied of waste and frozen step by step: no single change visits more than a few
 * records, regardless of their number, and the progress is not visible from outside.
 */
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { KeyBytes } from '../../../../src/server/store/keyspace/key-bytes.js';
import { HASH_LIMIT } from '../../../../src/server/store/keyspace/key-hash.js';
import { Encoding } from '../../../../src/server/store/keyspace/key-record.js';
import { KeyTable } from '../../../../src/server/store/keyspace/key-table.js';
import { RecordMemory } from '../../../../src/server/store/keyspace/record-memory.js';
import { NO_RECORD } from '../../../../src/server/store/keyspace/slabs.js';
import { Store } from '../../../../src/server/store/store.js';
import { IS_CAMPAIGN } from '../../../seed.js';
import { digestOf, Machine, restored } from '../machine.js';

const KEYS = IS_CAMPAIGN ? 300_000 : 100_000;
/** Limit for one change, in accesses to records. */
const WORK_MAX = 1000;
const MEBIBYTE = 1024 * 1024;

function put(table: KeyTable, key: string, value = 'v', expiresAtMs: number | null = null): void {
  table.put(KeyBytes.of(key), { value, encoding: Encoding.Automatic, expiresAtMs, version: 1 });
}

function removeKey(table: KeyTable, key: string): void {
  const address = table.find(KeyBytes.of(key));
  if (address !== NO_RECORD) table.remove(address);
}

function valueAt({ memory }: KeyTable, address: number): string {
  return memory.valueText(address, 0, memory.valueLength(address));
}

function keysIn(table: KeyTable, fromHash = 0): string[] {
  return Array.from(table.inOrder(fromHash), (address) => table.memory.keyText(address));
}

function hashOf(key: string): number {
  return KeyBytes.of(key).hash;
}

function ordered(keys: Iterable<string>): string[] {
  return [...keys].sort((a, b) => hashOf(a) - hashOf(b) || (a < b ? -1 : 1));
}

describe('the work of a single step', () => {
  const { hash, units } = RecordMemory.prototype;
  let work = 0;

  beforeEach(() => {
    work = 0;
    RecordMemory.prototype.hash = function counted(address) {
      work += 1;
      return hash.call(this, address);
    };
    RecordMemory.prototype.units = function counted(address) {
      work += 1;
      return units.call(this, address);
    };
  });

  afterEach(() => Object.assign(RecordMemory.prototype, { hash, units }));

  /** The maximum work of `count` calls of `change`. */
  function mostOf(count: number, change: (at: number) => void): number {
    let most = 0;
    for (let at = 0; at < count; at += 1) {
      work = 0;
      change(at);
      most = Math.max(most, work);
    }
    return most;
  }

  it('is small for each change, while many keys are created, changed and deleted', () => {
    const table = new KeyTable();
    expect(mostOf(KEYS, (at) => put(table, `key:${at}`))).toBeLessThan(WORK_MAX);
    expect(table.size).toBe(KEYS);
    expect(mostOf(KEYS, (at) => put(table, `key:${at}`, 'longer'.repeat(1 + (at % 4))))).toBeLessThan(
      WORK_MAX,
    );
    expect(mostOf(KEYS, (at) => removeKey(table, `key:${at}`))).toBeLessThan(WORK_MAX);
    expect([table.size, keysIn(table)]).toEqual([0, []]);
  });

  it('is zero for freezing a machine, and small for each slice of its snapshot', () => {
    const machine = new Machine();
    for (let at = 0; at < 200_000; at += 1) machine.call('SET', `key:${at}`, 'v'.repeat(20));
    work = 0;
    const slices = machine.store.snapshot()[Symbol.iterator]();
    expect(work).toBe(0);
    let ended = false;
    let count = 0;
    for (; !ended; count += 1) {
      work = 0;
      ended = slices.next().done === true;
      expect(work).toBeLessThan(10_000);
    }
    expect(count).toBeGreaterThan(100);
  });

  it('is small for emptying a large database and for swapping it with another', () => {
    const machine = new Machine();
    for (let at = 0; at < 100_000; at += 1) machine.call('SET', `key:${at}`, 'v', 'EX', '1000');
    const watched = machine.watch('key:7');
    work = 0;
    machine.run('SWAPDB 0 1');
    expect(machine.run('DBSIZE')).toBe(0);
    machine.database = 1;
    machine.run('FLUSHDB');
    expect(work).toBeLessThan(WORK_MAX);
    expect([machine.run('DBSIZE'), machine.store.nextExpiryMs]).toEqual([0, Number.POSITIVE_INFINITY]);
    expect(machine.version('key:7')).not.toBe(watched[0]?.version);
  });

  it('is small for each entry, even if very many keys expire at the same time', () => {
    const machine = new Machine();
    const untilMs = String(machine.nowMs + 1000);
    for (let at = 0; at < 50_000; at += 1) machine.call('SET', `key:${at}`, 'v', 'PXAT', untilMs);
    machine.nowMs += 2000;
    expect(mostOf(1, () => machine.run('SET stays v'))).toBeLessThan(10 * WORK_MAX);
    expect([machine.run('GET key:7'), machine.run('DEL key:7'), machine.run('DBSIZE')]).toEqual([null, 0, 1]);
    expect(machine.run('SET key:7 again')).toBe('OK');
    for (let entries = 0; machine.store.nextExpiryMs <= machine.nowMs; entries += 1) {
      expect(entries).toBeLessThan(100);
      machine.tick();
    }
    expect(machine.run('KEYS *')).toHaveLength(2);
  });
});

it('finds, counts and orders the same keys as a plain map, whatever was done before', async () => {
  const run = fc.record({ count: fc.nat(400), kind: fc.constantFrom('creates', 'removes', 'changes') });
  await fc.assert(
    fc.property(fc.array(run, { maxLength: 20 }), fc.nat(HASH_LIMIT - 1), (runs, fromHash) => {
      const table = new KeyTable();
      const expected = new Map<string, string>();
      let last = 0;
      for (const { count, kind } of runs) {
        for (let at = 0; at < count; at += 1) {
          last += 1;
          const [key = `key:${last}`] = kind === 'creates' ? [] : expected.keys();
          expected.delete(key);
          if (kind === 'removes') removeKey(table, key);
          else {
            expected.set(key, `${last}`.repeat(last % 7));
            put(table, key, expected.get(key), last % 3 === 0 ? last : null);
          }
        }
        const keys = ordered(expected.keys());
        expect(keysIn(table)).toEqual(keys);
        expect(keysIn(table, fromHash)).toEqual(keys.filter((key) => hashOf(key) >= fromHash));
        expect(table.size).toBe(keys.length);
        expect(
          keys.filter((key) => valueAt(table, table.find(KeyBytes.of(key))) !== expected.get(key)),
        ).toEqual([]);
      }
    }),
    { numRuns: IS_CAMPAIGN ? 100 : 30 },
  );
});

it('takes little more memory for a key than its bytes', () => {
  const table = new KeyTable();
  const count = 200_000;
  for (let at = 0; at < count; at += 1) put(table, `key:${String(at).padStart(12, '0')}`, 'v'.repeat(64));
  const lastSlabBytes = 2 * MEBIBYTE;
  expect((table.memory.capacityBytes - lastSlabBytes) / count).toBeLessThan(16 + 64 + 25);
});

it('wins back the memory of deleted and overwritten keys', () => {
  const table = new KeyTable();
  const keys = Array.from({ length: 20_000 }, (_, at) => `key:${at}`);
  for (const key of keys) put(table, key, 'v'.repeat(200));
  const once = table.memory.capacityBytes;
  const changes = (IS_CAMPAIGN ? 50 : 15) * keys.length;
  let random = 1;
  for (let at = 0; at < changes; at += 1) {
    random = (random * 48_271) % 2_147_483_647;
    const key = keys[random % keys.length]!;
    if (random % 5 === 0) removeKey(table, key);
    else put(table, key, 'v'.repeat(random % 400), random % 7 === 0 ? random : null);
  }
  expect(table.memory.capacityBytes).toBeLessThan(1.5 * once + 3 * MEBIBYTE);
  for (const key of keys) removeKey(table, key);
  expect(table.memory.capacityBytes).toBeLessThan(2 * MEBIBYTE);
});

it('scans every key that stays, even if the table is resized during the scan', () => {
  const machine = new Machine();
  for (let at = 0; at < 3000; at += 1) machine.call('SET', `stays:${at}`, 'v');
  const found: string[] = [];
  let cursor = '0';
  let round = 0;
  do {
    const [next, keys] = machine.run(`SCAN ${cursor} COUNT 7`) as [string, string[]];
    found.push(...keys.filter((key) => key.startsWith('stays:')));
    cursor = next;
    const grows = round % 400 < 200;
    for (let at = 0; at < 100; at += 1) {
      const key = `goes:${(grows ? round % 400 : 399 - (round % 400)) * 100 + at}`;
      machine.run(grows ? `SET ${key} v` : `DEL ${key}`);
    }
    round += 1;
  } while (cursor !== '0');
  expect(found).toHaveLength(3000);
  expect(new Set(found).size).toBe(3000);
});

it('a frozen table is unaffected by changes made before it is read', async () => {
  const change = fc.record({
    kind: fc.constantFrom('SET', 'DEL', 'FLUSHALL', 'SWAPDB', 'EXPIRE', 'RENAME'),
    at: fc.nat(4000),
    weight: fc.nat(20),
  });
  await fc.assert(
    fc.property(fc.array(fc.array(change, { maxLength: 200 }), { maxLength: 12 }), (batches) => {
      const machine = new Machine();
      for (let at = 0; at < 2000; at += 1) machine.call('SET', `key:${at}`, 'v'.repeat(200));
      const digests: string[] = [];
      const iterators = [];
      const slices: Uint8Array[][] = [];
      for (const batch of batches) {
        // Several copies are read at once, each from a different moment.
        if (iterators.length < 3) {
          digests.push(digestOf(machine.store));
          iterators.push(machine.store.snapshot()[Symbol.iterator]());
          slices.push([]);
        }
        for (const [number, iterator] of iterators.entries()) {
          const { value, done } = iterator.next();
          if (done !== true) slices[number]?.push(value);
        }
        for (const { kind, at, weight } of batch) {
          if (kind === 'SET') machine.call('SET', `key:${at}`, `new ${weight}`);
          else if (kind === 'DEL') machine.run(`DEL key:${at}`);
          else if (kind === 'EXPIRE') machine.run(`PEXPIRE key:${at} ${1 + weight}`);
          else if (kind === 'RENAME') machine.run(`RENAME key:${at} key:${4000 - at}`);
          else if (kind === 'SWAPDB' && weight === 0) machine.run('SWAPDB 0 1');
          else if (kind === 'FLUSHALL' && weight === 0) machine.run('FLUSHALL');
        }
        machine.nowMs += 1;
      }
      for (const [number, iterator] of iterators.entries()) {
        for (let next = iterator.next(); next.done !== true; next = iterator.next()) {
          slices[number]?.push(next.value);
        }
        expect(digestOf(restored(Buffer.concat(slices[number] ?? [])))).toBe(digests[number]);
      }
    }),
    { numRuns: IS_CAMPAIGN ? 40 : 15 },
  );
});

it('keeps nothing for an abandoned snapshot', () => {
  const store = new Store();
  const machine = new Machine(store);
  for (let at = 0; at < 5000; at += 1) machine.call('SET', `key:${at}`, 'v'.repeat(100));
  for (const _ of store.snapshot()) break;
  const table = new KeyTable();
  put(table, 'a');
  const view = table.freeze(1);
  view.end();
  removeKey(table, 'a');
  expect(view.read(1000, () => expect.unreachable())).toBe(true);
  const slices = [...store.snapshot()];
  expect(digestOf(restored(Buffer.concat(slices)))).toBe(digestOf(store));
});
