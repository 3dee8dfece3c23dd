/** A copy of all keys for a backup shows one moment, whatever is applied while it is read. */

import { expect, it, vi } from 'vitest';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { unpackElements } from '../../../../src/contracts/archive/elements.js';
import {
  type ArchivedKey,
  type ArchivedPiece,
  endsKey,
  readRecords,
} from '../../../../src/contracts/archive/record.js';
import { FrozenKeys } from '../../../../src/server/store/codec/frozen-keys.js';
import { freeze } from '../../../../src/server/store/codec/frozen-machine.js';
import { KeyBytes } from '../../../../src/server/store/keyspace/key-bytes.js';
import { Keyspace } from '../../../../src/server/store/keyspace/keyspace.js';
import { Machine, START_MS } from '../machine.js';

function next(keys: FrozenKeys): ArchivedPiece | null {
  const piece = keys.read();
  if (piece instanceof ErrorReply) throw new Error(piece.message);
  return piece;
}

function readAll(keys: FrozenKeys, between: () => void = () => {}): readonly ArchivedKey[] {
  const found: ArchivedKey[] = [];
  for (let piece = next(keys); piece !== null; piece = next(keys)) {
    const records = readRecords(piece.bytes);
    expect(records.filter(endsKey)).toHaveLength(piece.keyCount);
    found.push(...records);
    between();
  }
  return found;
}

it('contains each key of that moment once, with its database and expiry time', () => {
  const machine = new Machine();
  const expected = new Map<string, string>();
  for (let number = 0; number < 5000; number += 1) {
    machine.run(`SET key${number} ${'v'.repeat(100)}${number}`);
    expected.set(`key${number}`, `${'v'.repeat(100)}${number}`);
  }
  const keys = machine.store.keys();
  expect([keys.size, keys.lastApplied]).toEqual([5000, machine.store.lastApplied]);
  let changes = 0;
  const found = readAll(keys, () => {
    for (const text of [`SET key${changes} changed`, `DEL key${4000 + changes}`, `SET new${changes} 1`]) {
      machine.run(text);
    }
    machine.run(changes === 1 ? 'FLUSHALL' : 'SWAPDB 0 1');
    changes += 1;
  });
  expect(changes).toBeGreaterThan(2);
  expect(new Map(found.map(({ key, value }) => [key, value]))).toEqual(expected);
  expect(found).toHaveLength(5000);
});

it('leaves out keys that have expired, and keeps long values and times', () => {
  const machine = new Machine();
  const long = 'x'.repeat(300_000);
  machine.run('SET gone 1 PX 5');
  machine.run('SET soon 1 PX 50');
  machine.database = 7;
  machine.run(`SET long ${long}`);
  machine.nowMs += 10;
  // Expires at most 32 keys, but moves the clock of the machine past all of them.
  machine.tick();
  expect(readAll(machine.store.keys())).toEqual([
    { database: 0, key: 'soon', value: '1', expiresAtMs: START_MS + 50 },
    { database: 7, key: 'long', value: long, expiresAtMs: null },
  ]);
});

it('contains a large collection as it was, in short consecutive parts', () => {
  const machine = new Machine();
  const elements = Array.from({ length: 20_000 }, (_, number) => `element ${number}`);
  for (const key of ['one', 'other']) machine.call('RPUSH', key, ...elements);
  const found = readAll(machine.store.keys(), () => machine.execute([], 'RPOP one', 'LPUSH other new'));
  expect(Math.max(...found.map(({ value }) => value.length))).toBeLessThan(70_000);
  expect(found.flatMap(({ value }) => unpackElements('list', value).flat())).toEqual([
    ...elements,
    ...elements,
  ]);
  expect(found.filter(endsKey)).toHaveLength(2);
});

it('sends long values in pieces of bounded size', () => {
  const machine = new Machine();
  for (let number = 0; number < 100; number += 1) machine.run(`SET key${number} ${'x'.repeat(20_000)}`);
  const keys = machine.store.keys();
  const sizes: number[] = [];
  for (let piece = next(keys); piece !== null; piece = next(keys)) sizes.push(piece.bytes.length);
  expect(sizes.reduce((sum, size) => sum + size, 0)).toBeGreaterThan(2_000_000);
  expect(Math.max(...sizes)).toBeLessThan(300_000);
});

it('no longer keeps replaced records once it is ended, even if nothing was read', () => {
  const keyspace = new Keyspace();
  const { keys } = keyspace.database(0);
  keys.put(KeyBytes.of('a'), { value: '1', encoding: 0, expiresAtMs: null, version: 1 });
  const frozen = freeze(keyspace, 0, 1);
  const keep = vi.spyOn(frozen.databases[0]!.records, 'keep');
  const copy = new FrozenKeys(frozen);
  const replace = (version: number): void =>
    keys.put(KeyBytes.of('a'), { value: '2', encoding: 0, expiresAtMs: null, version });
  replace(2);
  expect(keep).toHaveBeenCalledOnce();
  copy.end();
  replace(3);
  expect(keep).toHaveBeenCalledOnce();
  expect(copy.read()).toBe(null);
});
