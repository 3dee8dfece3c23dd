/** Passes of a move between two stores, while fields expire by a clock that the test moves. */

import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { UserError } from '../../../../src/base/errors/user-error.js';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { fromServerClock } from '../../../../src/cluster/transfer/backup/clocks.js';
import { KeyLoader } from '../../../../src/cluster/transfer/backup/key-loader.js';
import { equalize } from '../../../../src/cluster/transfer/move/equalize.js';
import type { KeySource } from '../../../../src/cluster/transfer/move/live-keys.js';
import { type ArchivedKey, readRecords } from '../../../../src/contracts/archive/record.js';
import { Machine, START_MS } from '../../../server/store/machine.js';
import { temporaryFolder } from '../../../temporary-folder.js';

let from: Machine;
let to: Machine;
let journal: string;

beforeEach(() => {
  [from, to] = [new Machine(), new Machine()];
  journal = join(temporaryFolder(), 'journal');
  vi.spyOn(Date, 'now').mockImplementation(() => from.nowMs);
});
afterEach(() => void vi.restoreAllMocks());

function advance(ms: number): void {
  for (const machine of [from, to]) machine.nowMs += ms;
}

function recordsOf({ store }: Machine): ArchivedKey[] {
  const keys = store.keys();
  const records: ArchivedKey[] = [];
  for (let piece = keys.read(); piece !== null; piece = keys.read())
    records.push(...readRecords(piece instanceof ErrorReply ? expect.unreachable() : piece.bytes));
  return records;
}

/** Each reading takes a second. */
function sourceOf(machine: Machine): KeySource {
  return {
    count: async () => 0,
    async *read(isWanted) {
      advance(1000);
      yield recordsOf(machine).filter(isWanted);
    },
  };
}

function newLoader(): KeyLoader {
  return new KeyLoader({ send: async (words) => to.call(...words) }, { hasTransactions: true });
}

async function pass(): Promise<{ isEqual: boolean; written: number }> {
  const loader = newLoader();
  const { source, target } = await equalize(
    { source: sourceOf(from), target: sourceOf(to), loader, journal },
    {
      scope: () => true,
      slices: 1,
      onRead: () => undefined,
      refusal: (count) => new Error(`${count} foreign`),
    },
  );
  return { isEqual: source.equals(target), written: loader.counts.written };
}

/** With long values, the hash `h` has several parts. */
function fill(valueBytes: number): void {
  from.run('HSET h stays 1');
  for (let at = 1; at <= 30; at += 1) from.run(`HSETEX h EX ${at} FIELDS 1 f${at} ${'v'.repeat(valueBytes)}`);
}

test.each([1, 9000])(
  'fields of %i bytes that expire between two readings are no difference',
  async (valueBytes) => {
    fill(valueBytes);
    for (let at = 1; at <= 9; at += 1) from.run(`HSETEX whole${at} EX ${at} FIELDS 1 f v`);
    await pass();
    expect(await pass()).toEqual({ isEqual: true, written: 0 });
  },
);

test.each([
  'HEXPIRE h 99 FIELDS 1 f30',
  'HEXPIRE h 99 FIELDS 1 stays',
  'HPERSIST h FIELDS 1 f30',
  'HDEL h f30',
  'HSETEX h KEEPTTL FIELDS 1 f30 other',
  'HSETEX h EX 99 FIELDS 1 new v',
])('after %s, the hash is copied again, although its copy has lost fields', async (change) => {
  fill(9000);
  await pass();
  from.run(change);
  expect(await pass()).toEqual({ isEqual: false, written: 1 });
  for (const read of ['HPEXPIRETIME h FIELDS 3 stays f30 new', 'HGET h f30'])
    expect(to.run(read)).toEqual(from.run(read));
  expect(await pass()).toEqual({ isEqual: true, written: 0 });
});

test('expiring fields that a client has written to the target are not overwritten', async () => {
  fill(1);
  await pass();
  to.run('HSETEX h EX 99 FIELDS 2 own v too v');
  await expect(pass()).rejects.toThrow('1 foreign');
});

test('a load leaves out what has expired since the copy, and still replaces the whole hash', async () => {
  fill(70_000);
  for (const text of ['EXPIRE h 100', 'HSETEX gone EX 1 FIELDS 1 f v']) from.run(text);
  const records = recordsOf(from);
  to.run('HSET h former v');
  advance(40_000);
  const loader = newLoader();
  await loader.load(records);
  await loader.finish();
  expect(loader.counts).toMatchObject({ written: 1, expired: 1 });
  expect([to.run('HKEYS h'), to.run('TTL h')]).toEqual([['stays'], 60]);
});

test('the times of fields are converted from the clock of their server', async () => {
  fill(1);
  const loader = newLoader();
  await loader.load(await fromServerClock(recordsOf(from), async () => () => 5000));
  await loader.finish();
  expect(to.run('HPEXPIRETIME h FIELDS 2 stays f30')).toEqual([-1, START_MS + 25_000]);
});

test('a target that refuses the times does not keep the fields', async () => {
  fill(1);
  const send = async (words: readonly string[]) =>
    words[0] === 'HPEXPIREAT'
      ? Promise.reject(new UserError('REFUSED', 'unknown command'))
      : to.call(...words);
  const loader = new KeyLoader({ send }, { hasTransactions: true });
  await loader.load(recordsOf(from));
  await expect(loader.finish()).rejects.toThrow(
    'cannot hold a hash with fields that expire. The key is the hash h.',
  );
  expect(to.run('EXISTS h')).toBe(0);
});
