/** Work on a part of a long string costs what that part costs, and whoever holds an older value keeps it. */
import { afterEach, expect, test, vi } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { flatReply } from '../../../../src/base/resp/flat-reply.js';
import { HISTORY_BYTES_MAX } from '../../../../src/server/store/changes/change-ring.js';
import { limitOverlay } from '../../../../src/server/store/commands/scripts/effects.js';
import { FetchedKeysMachine } from '../../../../src/server/store/fetched-keys.js';
import { Overlay } from '../../../../src/server/store/keyspace/overlay.js';
import { PATCHES_BYTES_MAX } from '../../../../src/server/store/keyspace/patch.js';
import { Store } from '../../../../src/server/store/store.js';
import { TEST_SEED } from '../../../seed.js';
import { digestOf, Machine, replayed, restored, START_MS, snapshotOf } from '../machine.js';

const MEBIBYTE = 2 ** 20;

afterEach(() => void vi.restoreAllMocks());

/** The bytes of the buffers that `work` allocates, and of the texts that it makes of buffers. */
function copiedBytes(work: () => void): number {
  const spies = [
    vi.spyOn(Buffer, 'alloc'),
    vi.spyOn(Buffer, 'allocUnsafe'),
    vi.spyOn(Buffer, 'allocUnsafeSlow'),
    vi.spyOn(Buffer.prototype, 'toString'),
  ];
  work();
  const lengths = spies.flatMap(({ mock }) => mock.results.map(({ value }): number => value.length));
  vi.restoreAllMocks();
  return lengths.reduce((sum, length) => sum + length, 0);
}

function runOn(overlay: Overlay, text: string): unknown {
  const command = { kind: 'single', database: 0, arguments: text.split(' ') } as const;
  return new FetchedKeysMachine(() => 0).run(command, overlay, START_MS);
}

test.each([
  ...['APPEND k x', 'SETRANGE k 70000 y', 'SETBIT k 800000 1', 'BITFIELD k INCRBY u16 32760 1'],
  ...['GETRANGE k 5 9', 'GETBIT k 9', 'STRLEN k', 'BITCOUNT k 5 9', 'BITPOS k 1', 'SET k v NX'],
  ...['EXPIRE k 9', 'PERSIST k', 'RENAME k l', 'COPY k l', 'MOVE k 1', 'INCR k', 'PFADD k a'],
])('%s does not copy a long value, also with a snapshot, a listener or an overlay', (text) => {
  const machine = new Machine();
  machine.call('SET', 'k', 'x'.repeat(MEBIBYTE), 'EX', '100');
  machine.store.snapshot();
  machine.store.changes.subscribe({ changed: () => undefined, missed: () => undefined });
  const overlay = new Overlay(machine.store.appliedKeys, limitOverlay);
  const bytes = copiedBytes(() => {
    for (const each of ['APPEND k x', text]) runOn(overlay, each);
    machine.execute([], 'APPEND k x', text);
  });
  expect(bytes).toBeLessThan(MEBIBYTE / 2);
});

test('a dense counter is counted once after each change, and PFADD does not copy it', () => {
  const machine = new Machine();
  for (const text of ['PFADD a 1', 'PFADD b 1 2', 'PFDEBUG TODENSE a', 'PFDEBUG TODENSE b'])
    machine.run(text);
  const count = (): unknown[] => [machine.run('PFCOUNT a'), machine.run('PFCOUNT b')];
  expect(count()).toEqual([1, 2]);
  expect(copiedBytes(count)).toBeLessThan(12_000);
  const overlay = new Overlay(machine.store.appliedKeys, limitOverlay);
  expect(copiedBytes(() => runOn(overlay, 'PFADD a 9'))).toBeLessThan(12_000);
  machine.run('PFADD a 2 3');
  expect(count()).toEqual([3, 2]);
});

test('the history, snapshots and copies keep their values while parts of a string change', () => {
  const random = new Random(TEST_SEED);
  const below = (limit: number): number => random.integer(0, limit - 1);
  const machine = new Machine();
  const values: string[] = [];
  let value = '';
  const write = (boundary: number): void => {
    const offset = Math.max(0, boundary - 20 + below(40));
    const text = `${values.length}abc`.repeat(1 + below(below(3) === 0 ? 2500 : 8));
    value = value.slice(0, offset).padEnd(offset, '\0') + text + value.slice(offset + text.length);
    expect(machine.call('SETRANGE', 'k', `${offset}`, text)).toBe(value.length);
    values.push(value);
    const start = Math.max(0, offset - below(5000));
    expect(machine.run(`GETRANGE k ${start} ${start + 9000}`)).toBe(value.slice(start, start + 9001));
    if (below(5) === 0) expect(flatReply(machine.call('GET', 'k')) === value).toBe(true);
  };
  for (let step = 0; step < 60; step += 1) write(below(2) === 0 ? value.length : 4096 * below(step + 1));
  machine.run('COPY k copy');
  values.push(value);
  const [snapshot, copied] = [machine.store.snapshot(), value];
  for (const boundary of [65_536, MEBIBYTE + 65_536, MEBIBYTE, 0, 500_000]) write(boundary);
  runOn(new Overlay(machine.store.appliedKeys, limitOverlay), 'SETRANGE k 7 discarded');

  const cursor = machine.store.history.cursor(0);
  expect(values.findIndex((each) => cursor.read().changes[0]?.value !== each)).toBe(-1);
  expect(flatReply(machine.call('GET', 'copy')) === copied).toBe(true);
  expect(restored(Buffer.concat([...snapshot])).appliedKeys.find(0, 'k')?.value === copied).toBe(true);
  expect(digestOf(restored(snapshotOf(machine.store)))).toBe(digestOf(replayed(machine.log)));
});

test('the history has room for many changes of one long value, but not for many long values', () => {
  const machine = new Machine();
  const { history } = machine.store;
  const lastBit = (8 * HISTORY_BYTES_MAX) / 4;
  for (let step = 0; step < 30; step += 1) machine.run(`SETBIT k ${lastBit - step} 1`);
  expect(history.compacted).toBe(0);
  for (let step = 0; step < 10_000; step += 1)
    machine.call('SETRANGE', 'k', '0', 'x'.repeat(PATCHES_BYTES_MAX));
  expect(history.revision - history.compacted).toSatisfy((kept) => kept > 3000 && kept < 6000);
  for (let step = 0; step < 10; step += 1) machine.run(`SETBIT k${step} ${lastBit} 1`);
  expect(history.revision - history.compacted).toBe(3);
});

test('short writes share the copy of a page, and still count for the history', () => {
  const machine = new Machine(new Store(MEBIBYTE / 4));
  const { history } = machine.store;
  const setBits = (from: number, to: number): void => {
    for (let bit = from; bit < to; bit += 1) machine.run(`SETBIT k ${bit} 1`);
  };
  machine.call('SET', 'k', '\0'.repeat(20_000));
  expect(copiedBytes(() => setBits(0, 100))).toBeLessThan(100 * 1024);
  setBits(100, 2000);
  expect(history.revision - history.compacted).toSatisfy((kept) => kept > 150 && kept < 330);
});

test('short writes that overlap, cross pages or leave gaps give the same bytes as in a plain text', () => {
  const random = new Random(TEST_SEED, 'patches');
  const machine = new Machine();
  const values: string[] = [];
  let value = '';
  for (let step = 0; step < 400; step += 1) {
    const offset = random.pick([4096, 8192, Math.max(value.length, 30)]) + random.integer(-30, 10);
    const text = `${step}`.repeat(random.pick([1, 1, 1, 9, 200]));
    value = value.slice(0, offset).padEnd(offset, '\0') + text + value.slice(offset + text.length);
    values.push(value);
    machine.call('SETRANGE', 'k', `${offset}`, text);
    const at = offset + random.integer(-9, 9);
    expect(machine.run(`BITFIELD_RO k GET u8 #${at}`)).toEqual([value.charCodeAt(at) || 0]);
    if (random.chance(0.03)) expect(flatReply(machine.call('GET', 'k')) === value).toBe(true);
  }
  const cursor = machine.store.history.cursor(0);
  expect(values.findIndex((each) => cursor.read().changes[0]?.value !== each)).toBe(-1);
});

test('only what a script adds to a long string counts for its limit', () => {
  const machine = new Machine();
  machine.run(`SETRANGE k ${MEBIBYTE} x`);
  const overlay = new Overlay(machine.store.appliedKeys, limitOverlay);
  for (const text of ['SETBIT k 1 1', 'APPEND k abc', `SETRANGE new ${MEBIBYTE} x`]) runOn(overlay, text);
  expect(overlay.bytes).toBe(3 + MEBIBYTE + 1);
});
