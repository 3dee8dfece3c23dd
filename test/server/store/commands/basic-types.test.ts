/** What a comparison with Redis cannot show about lists, hashes, sets and bits: order, chance, cursors and bounds. */

import { expect, it } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import type { SetReply } from '../../../../src/base/resp/reply.js';
import type { LogEntry } from '../../../../src/protocols/consensus/types.js';
import { SharedMachine } from '../../../../src/server/replica/engines/raft/shared-machine.js';
import { encodeCommand } from '../../../../src/server/store/codec/command-codec.js';
import { REPLY_TOO_LONG } from '../../../../src/server/store/errors.js';
import { estimateGrowth } from '../../../../src/server/store/growth.js';
import { hashText } from '../../../../src/server/store/keyspace/key-hash.js';
import { finish } from '../../../../src/server/store/long-task.js';
import { TEST_SEED } from '../../../seed.js';
import { digestOf, Machine, replayed, restored, START_MS, snapshotOf } from '../machine.js';

const MEBIBYTE = 1 << 20;
const names = (count: number, prefix = 'm'): string[] =>
  Array.from({ length: count }, (_, at) => prefix + at);
const members = (machine: Machine, text: string): string[] =>
  (machine.run(text) as SetReply).items as string[];
const encoded = (...words: string[]): Uint8Array =>
  encodeCommand({ kind: 'single', database: 0, arguments: words }, START_MS);

it('a small hash keeps the order of insertion, and a small set of integers is sorted', () => {
  const machine = new Machine();
  machine.run('HSET h z 1 a 2 m 3 z 4');
  machine.run('HDEL h a');
  machine.run('HSET h a 5');
  expect(machine.run('HKEYS h')).toEqual(['z', 'm', 'a']);
  machine.run('SADD s 10 -3 9007199254740993 9 9007199254740992 -20 x');
  machine.run('SADD x x');
  machine.run('SDIFFSTORE s s x');
  expect(members(machine, 'SMEMBERS s')).toEqual([
    '-20',
    '-3',
    '9',
    '10',
    '9007199254740992',
    '9007199254740993',
  ]);
});

it('a hash and a set leave their small form at the same sizes as in Redis', () => {
  const machine = new Machine();
  const encodings = (): unknown[] => ['h', 'long', 's'].map((key) => machine.run(`OBJECT ENCODING ${key}`));
  machine.call('HSET', 'h', ...names(1024));
  machine.call('HSET', 'long', 'f', 'v'.repeat(64));
  machine.call('SADD', 's', ...names(512, ''));
  expect(encodings()).toEqual(['listpack', 'listpack', 'intset']);
  machine.run('HSET h last v');
  machine.call('HSET', 'long', 'f', 'v'.repeat(65));
  machine.run('SADD s -1');
  expect(encodings()).toEqual(['hashtable', 'hashtable', 'hashtable']);
  expect(['HLEN h', 'HGET h m0', 'SCARD s'].map((text) => machine.run(text))).toEqual([513, 'm1', 513]);
});

it('the stored forms of a list, a hash and a set do not change', () => {
  const machine = new Machine();
  for (const text of ['RPUSH l a b', 'HSET h b 1 a 2', 'SADD i 2 1', 'SADD s a b']) machine.run(text);
  machine.call('HSET', 'large', 'f', 'v'.repeat(65));
  expect(digestOf(machine.store)).toBe('ec3d003d0269615d');
});

it(`a scan returns each member that stays exactly once, whatever else changes (TEST_SEED=${TEST_SEED})`, () => {
  const random = new Random(TEST_SEED, 'scan');
  const machine = new Machine();
  machine.call('SADD', 's', ...names(600), ...names(600, 'other'));
  const found: string[] = [];
  let cursor = '0';
  do {
    const [next, page] = machine.run(`SSCAN s ${cursor} COUNT 7 MATCH m*`) as [string, string[]];
    expect(page.length).toBeLessThan(10);
    found.push(...page);
    cursor = next;
    const changed = Array.from({ length: 20 }, () => `other${random.integer(0, 1200)}`);
    machine.call(random.pick(['SADD', 'SREM']), 's', ...changed);
  } while (cursor !== '0');
  expect(found.sort()).toEqual(names(600).sort());
});

it('a cursor does not split fields that have the same hash', () => {
  const [one, other] = ['f6650', 'f154692'];
  expect(hashText(one)).toBe(hashText(other));
  const machine = new Machine();
  machine.call('HSET', 'h', one, 'v'.repeat(65), other, 'v');
  expect(machine.run('HSCAN h 0 COUNT 1')).toEqual(['0', expect.arrayContaining([one, other])]);
});

it('SPOP takes each member once, and the same on a replica that started from a snapshot', () => {
  const machine = new Machine();
  machine.call('SADD', 's', ...names(3000));
  const replica = new Machine(restored(snapshotOf(machine.store)));
  const popped: string[] = [];
  for (const count of [1, 700, 5, 2000, 1000]) {
    const taken = members(machine, `SPOP s ${count}`);
    expect(members(replica, `SPOP s ${count}`)).toEqual(taken);
    popped.push(...taken);
  }
  expect(popped.sort()).toEqual(names(3000).sort());
  expect(machine.run('EXISTS s')).toBe(0);
});

it('SPOP favors no member', () => {
  const machine = new Machine();
  const counts = [0, 0, 0, 0, 0];
  for (let round = 0; round < 1000; round += 1) {
    machine.run('SADD s 0 1 2 3 4');
    for (const member of members(machine, 'SPOP s 2')) counts[Number(member)]! += 1;
  }
  for (const count of counts) expect(Math.abs(count - 400)).toBeLessThan(60);
});

it.each([
  'HRANDFIELD h -4000000000000',
  'SRANDMEMBER s -9223372036854775807',
  'HRANDFIELD h -65 WITHVALUES',
  `HMGET h${' f'.repeat(65)}`,
])('a read whose reply would be too long is refused (%#)', (text) => {
  const machine = new Machine();
  machine.call('HSET', 'h', 'f', 'v'.repeat(MEBIBYTE));
  machine.run('SADD s a');
  expect(machine.run(text)).toBe(REPLY_TOO_LONG.message);
});

it('a write whose reply does not fit into that of its transaction changes nothing', () => {
  const machine = new Machine();
  const long = 'v'.repeat(2 * MEBIBYTE);
  machine.call('SET', 'filler', 'v'.repeat(9 * MEBIBYTE));
  machine.call('RPUSH', 'l', long);
  machine.call('SADD', 's', long);
  const writes = ['LPOP l', 'BLPOP l 0', 'LMPOP 1 l RIGHT', 'RPOPLPUSH l other', 'SPOP s'];
  const replies = machine.execute([], ...names(7).map(() => 'GET filler'), ...writes) as unknown[];
  expect(replies.slice(7)).toEqual(writes.map(() => REPLY_TOO_LONG));
  expect(['LLEN l', 'SCARD s', 'EXISTS other'].map((text) => machine.run(text))).toEqual([1, 1, 0]);
  expect(machine.run('LPOP l')).toHaveLength(long.length);
});

it.each([
  ['RPUSH', 'k', ...names(2000)],
  ['HSET', 'k', ...names(2000)],
  ['SADD', 'k', ...names(2000)],
  ['SREM', 'a', ...names(2000)],
  ['SUNIONSTORE', 'a', 'a', 'b'],
  ['SINTERSTORE', 'a', 'a', 'b'],
  ['SDIFFSTORE', 'b', 'a', 'b'],
])('%s pauses, and has the same result as without pauses', (...words) => {
  const machine = new Machine();
  machine.call('SADD', 'a', ...names(3000));
  machine.call('SADD', 'b', ...names(1500), ...names(500, 'other'));
  const payload = encoded(...words);
  expect([...machine.store.applyLong(3, payload)].length).toBeGreaterThan(5);
  expect(digestOf(machine.store)).toBe(digestOf(replayed([...machine.log, payload])));
});

it.each(['SINTER a b', 'SUNION a b', 'SDIFF a b', 'SINTERCARD 2 a b'])(
  '%s pauses, and does not see what changes meanwhile',
  (text) => {
    const machine = new Machine();
    machine.call('SADD', 'a', ...names(3000));
    machine.call('SADD', 'b', ...names(1500), ...names(500, 'other'));
    const expected = machine.run(text);
    const task = machine.store.readLong(
      { kind: 'single', database: 0, arguments: text.split(' ') },
      START_MS,
    );
    expect(task.next().done).toBe(false);
    for (const key of ['a', 'b']) machine.call('SREM', key, ...names(1000));
    expect(finish(task)).toEqual(expected);
  },
);

it('a node pauses in a short entry that combines large sets', () => {
  const machine = new Machine();
  machine.call('SADD', 'a', ...names(3000));
  const shared = new SharedMachine(machine.store, { defer: () => undefined, nowMs: () => 0 });
  const data = encoded('SDIFFSTORE', 'b', 'a', 'a');
  const entry = { index: 2, bytes: data, data, dataBytes: data.length, end: data.length } as LogEntry;
  expect(shared.apply(entry)).toBeUndefined();
  expect(shared.isWhole).toBe(false);
});

it('MEMORY USAGE grows with the value', () => {
  const machine = new Machine();
  machine.call('RPUSH', 'l', ...names(1000, 'element '));
  expect(machine.run('MEMORY USAGE l SAMPLES 0')).toBeGreaterThan(10_000);
});

it('a command that pauses answers a key of the wrong type with an error', () => {
  expect(new Machine().execute([], 'SET k v', 'RPUSH k a')).toMatchObject([{}, { code: 'WRONGTYPE' }]);
});

it('a stored combination is independent of its source', () => {
  const machine = new Machine();
  machine.call('SADD', 'a', ...names(2000));
  machine.run('SUNIONSTORE b a');
  machine.run('SREM a m1');
  machine.run('SREM b m2');
  expect([machine.run('SMISMEMBER a m1 m2'), machine.run('SMISMEMBER b m1 m2')]).toEqual([
    [0, 1],
    [1, 0],
  ]);
});

it('BITFIELD cannot make a value longer than the limit', () => {
  const machine = new Machine();
  expect(machine.run(`BITFIELD k SET u8 0 1 SET u8 ${128 * MEBIBYTE - 7} 1`)).toMatch(
    /offset is not an integer/,
  );
  expect(machine.run('EXISTS k')).toBe(0);
});

it.each([
  ['BITFIELD k GET u8 0 SET i64 #200000 1', 1_600_000],
  ['BITOP NOT k other', 16 * MEBIBYTE],
  ['SUNIONSTORE k other', Number.POSITIVE_INFINITY],
  ['COPY k other', Number.POSITIVE_INFINITY],
])('the limit on memory expects that %s adds %d bytes', (text, bytes) => {
  expect(estimateGrowth(encoded(...text.split(' ')))).toBeGreaterThanOrEqual(bytes);
});
