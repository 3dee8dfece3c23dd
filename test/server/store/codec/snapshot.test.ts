/** Snapshots are frozen while entries are applied, restore an equal machine, and are rejected if damaged. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { MalformedBytesError } from '../../../../src/base/bytes/payload-reader.js';
import { Store } from '../../../../src/server/store/store.js';
import { digestOf, Machine, restored, snapshotOf } from '../machine.js';

function example(): Machine {
  const machine = new Machine();
  for (const text of [
    'SET a 1',
    'SET b 2 EX 100',
    'APPEND a 0',
    'INCRBYFLOAT f 1',
    'SET c 1 PX 1',
    'DEL a',
  ]) {
    machine.run(text);
  }
  machine.nowMs += 10;
  for (const text of ['MOVE b 3', 'SET d \0ÿ', 'SWAPDB 0 2', 'SET e x']) machine.run(text);
  return machine;
}

it('restores the machine, including its clock, versions and value encodings', () => {
  const machine = example();
  const copy = restored(snapshotOf(machine.store));
  expect(digestOf(copy)).toBe(digestOf(machine.store));
  expect([copy.lastApplied, copy.timeMs, copy.nextExpiryMs]).toEqual([
    machine.store.lastApplied,
    machine.store.timeMs,
    machine.store.nextExpiryMs,
  ]);
  const other = new Machine(copy);
  other.database = 2;
  machine.database = 2;
  for (const key of ['a', 'b', 'c', 'd', 'e', 'f']) {
    expect(other.version(key)).toBe(machine.version(key));
    expect(other.run(`OBJECT ENCODING ${key}`)).toBe(machine.run(`OBJECT ENCODING ${key}`));
  }
});

it('shows the machine at the time of the request, even if entries are applied while it is read', () => {
  const machine = new Machine();
  for (let at = 0; at < 3000; at += 1) machine.run(`SET key${at} ${'v'.repeat(100)} PX ${1000 + at}`);
  machine.run('DEL key0');
  const digest = digestOf(machine.store);
  const slices: Uint8Array[] = [];
  for (const slice of machine.store.snapshot()) {
    slices.push(slice);
    machine.nowMs += 500;
    machine.run(`SET key${slices.length} changed`);
    machine.run(`DEL key${1000 + slices.length}`);
    machine.run('SWAPDB 0 1');
  }
  expect(slices.length).toBeGreaterThan(3);
  expect(digestOf(machine.store)).not.toBe(digest);
  expect(digestOf(restored(Buffer.concat(slices)))).toBe(digest);
});

it('comes in small slices, even if a value is large', () => {
  const machine = new Machine();
  machine.call('SET', 'large', 'ÿ'.repeat(3_000_000));
  machine.call('SET', 'k'.repeat(200_000), 'x');
  for (let at = 0; at < 1000; at += 1) machine.call('SET', `key${at}`, 'v'.repeat(at * 7));
  const slices = [...machine.store.snapshot()];
  expect(Math.max(...slices.map((slice) => slice.length))).toBeLessThanOrEqual(128 * 1024);
  expect(digestOf(restored(Buffer.concat(slices)))).toBe(digestOf(machine.store));
});

it('has the same bytes in borrowed slices, which share their memory', () => {
  const machine = new Machine();
  for (let at = 0; at < 5000; at += 1) machine.call('SET', `key${at}`, 'v'.repeat(at % 100));
  machine.call('SET', 'large', 'ÿ'.repeat(100_000));
  machine.call('RPUSH', 'list', ...Array.from({ length: 9000 }, (_, at) => `element ${at}`));
  const copies = Array.from(machine.store.snapshot('borrowed'), (slice) => Buffer.from(slice));
  expect(Buffer.concat(copies).equals(snapshotOf(machine.store))).toBe(true);
  machine.run('DEL large list');
  const buffers = Array.from(machine.store.snapshot('borrowed'), ({ buffer }) => buffer);
  expect([buffers.length > 3, new Set(buffers).size]).toEqual([true, 1]);
});

it('continues from a snapshot exactly like the original machine', () => {
  const machine = example();
  const copy = new Machine(restored(snapshotOf(machine.store)));
  copy.nowMs = machine.nowMs;
  for (const each of [machine, copy]) {
    each.nowMs += 200_000;
    for (const text of ['SET x 1', 'INCR x', 'DEL e']) each.run(text);
  }
  expect(digestOf(copy.store)).toBe(digestOf(machine.store));
});

it('restores the same machine, however its bytes are cut into pieces', () => {
  const machine = example();
  machine.call('SET', 'long', 'v'.repeat(1000));
  const bytes = snapshotOf(machine.store);
  for (const pieceBytes of [1, 2, 3, 7, 100, 999]) {
    expect(digestOf(restored(bytes, pieceBytes))).toBe(digestOf(machine.store));
  }
});

it('rejects every truncated snapshot', () => {
  const bytes = snapshotOf(example().store);
  for (let length = 0; length < bytes.length; length += 1) {
    expect(() => restored(bytes.subarray(0, length))).toThrow(MalformedBytesError);
  }
  expect(() => restored(Buffer.concat([bytes, Buffer.from([0])]))).toThrow('unexpected bytes after the end');
});

it('either rejects a damaged snapshot with its own error or restores another machine', async () => {
  const bytes = snapshotOf(example().store);
  const stateOf = (store: Store): string => digestOf(store) + store.receipts.encoded().toString('hex');
  const state = stateOf(restored(bytes));
  await fc.assert(
    fc.property(fc.nat(bytes.length - 1), fc.integer({ min: 1, max: 255 }), (at, flip) => {
      const damaged = Buffer.from(bytes);
      damaged[at] = (damaged[at] ?? 0) ^ flip;
      try {
        expect(stateOf(restored(damaged))).not.toBe(state);
      } catch (error) {
        if (!(error instanceof MalformedBytesError)) throw error;
      }
    }),
    { numRuns: 2000 },
  );
});

it('rejects a duplicate key, a wrong mark and a version later than the snapshot', () => {
  const machine = new Machine();
  machine.run('SET a 1');
  machine.run('SET b 1');
  const bytes = snapshotOf(machine.store);
  const twice = Buffer.from(bytes);
  twice[twice.lastIndexOf('b')] = 'a'.charCodeAt(0);
  if (twice.equals(bytes)) throw new Error('nothing was damaged');
  expect(() => restored(twice)).toThrow('a key is duplicated');
  const marked = Buffer.from(bytes);
  marked[1] = 0;
  expect(() => restored(marked)).toThrow('it is not a snapshot of this machine');
  const mislabelled = Buffer.from(bytes.toString('latin1').replace('machine 4', 'machine 2'), 'latin1');
  expect(() => restored(mislabelled)).toThrow('unexpected bytes after the end');
  const early = Buffer.from(bytes);
  early.writeDoubleBE(1, early.indexOf('machine 4') + 'machine 4'.length);
  expect(() => restored(early)).toThrow('a version is later than the snapshot');
});

it('is empty for an empty machine', () => {
  const copy = restored(snapshotOf(new Store()));
  expect(digestOf(copy)).toBe(digestOf(new Store()));
});
