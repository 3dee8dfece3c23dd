/** The machine as a whole: log positions, digest, hash slots, and conclave's extensions to Redis. */

import { expect, it } from 'vitest';
import { MalformedBytesError } from '../../../src/base/bytes/payload-reader.js';
import { COMMAND_NAMES, describedCommand } from '../../../src/base/resp/catalog/catalog.js';
import { keySlot } from '../../../src/base/resp/key-slot.js';
import type { Reply } from '../../../src/base/resp/reply.js';
import { UnknownEntryError } from '../../../src/contracts/versions/unknown-entry.js';
import { InvariantError } from '../../../src/protocols/consensus/invariant.js';
import { encodeCommand } from '../../../src/server/store/codec/command-codec.js';
import { check, commandTable } from '../../../src/server/store/commands/command-table.js';
import { internalReads } from '../../../src/server/store/commands/internal-reads.js';
import { COUNT_KEYS_IN_SLOT_READ } from '../../../src/server/store/commands/long-handlers.js';
import { finish } from '../../../src/server/store/long-task.js';
import { Store } from '../../../src/server/store/store.js';
import { digestOf, Machine, plain, START_MS } from './machine.js';

it('applies each entry once and in order', () => {
  const store = new Store();
  store.advance(1);
  store.apply(2, encodeCommand({ kind: 'clock' }, START_MS));
  expect([store.lastApplied, store.timeMs]).toEqual([2, START_MS]);
  expect(() => store.advance(2)).toThrow(InvariantError);
  expect(() => store.apply(4, encodeCommand({ kind: 'clock' }, START_MS))).toThrow(InvariantError);
});

it.each(['SET', 'RPUSH'])('reads no byte of %s beyond its entry, although the buffer has more', (name) => {
  const payload = encodeCommand({ kind: 'single', database: 0, arguments: [name, 'key', 'value'] }, START_MS);
  const run = Buffer.concat([payload, payload, payload]);
  const { length } = payload;
  for (let end = length + 1; end <= 2 * length + 1; end += 1) {
    const apply = (): Reply => new Store().apply(1, run, length, end);
    if (end === 2 * length) expect(plain(apply())).toBe(name === 'SET' ? 'OK' : 1);
    else expect(apply).toThrow(MalformedBytesError);
  }
});

it('removes a key at its time, also if one that expires later was there first', () => {
  const machine = new Machine();
  for (const text of ['SET late 1 PX 900', 'SET other 1', 'SET early 1 PX 10', 'MOVE early 3'])
    machine.run(text);
  machine.nowMs += 10;
  machine.run('SET other 2');
  expect(machine.store.nextExpiryMs).toBe(START_MS + 900);
});

it('refuses to run a write as a read', () => {
  const command = { kind: 'single', database: 0, arguments: ['SET', 'a', '1'] } as const;
  expect(() => new Store().read(command, START_MS, () => 0)).toThrow(InvariantError);
});

it('answers an invalid entry with an error, like every replica', () => {
  const store = new Store();
  const entries = [
    [['GET'], 0, "ERR wrong number of arguments for 'get' command"],
    [['GET', 'a'], 16, 'ERR DB index is out of range'],
  ] as const;
  for (const [at, [request, database, expected]] of entries.entries()) {
    const payload = encodeCommand({ kind: 'single', database, arguments: request }, START_MS);
    expect(plain(store.apply(at + 1, payload))).toBe(expected);
  }
});

const UNKNOWN = { kind: 'single', database: 0, arguments: ['FUTURE', 'a'] } as const;

it.each([
  ['command', encodeCommand(UNKNOWN, START_MS)],
  [
    'command in a transaction',
    encodeCommand({ kind: 'transaction', watched: [], commands: [UNKNOWN] }, START_MS),
  ],
  ['kind of entry', encodeCommand({ kind: 'clock' }, START_MS).fill(200, 8)],
])('does not move past an unknown %s', (_name, payload) => {
  const store = new Store();
  expect(() => store.apply(1, payload)).toThrow(UnknownEntryError);
  expect(() => finish(store.applyLong(1, payload))).toThrow(UnknownEntryError);
  expect(store.lastApplied).toBe(0);
});

it('runs exactly the commands described as those of the machine', () => {
  const described = COMMAND_NAMES.filter((name) => describedCommand(name)?.kind !== 'node');
  expect([...commandTable.keys()]).toEqual(described);
  for (const [name, { kind, run, specification }] of commandTable) {
    expect([specification.description, kind]).toEqual([describedCommand(name), describedCommand(name)?.kind]);
    expect(run).toBeTypeOf('function');
  }
});

it('does not accept internal reads from clients', () => {
  expect(internalReads.has('#VERSION')).toBe(true);
  for (const name of internalReads.keys()) {
    expect(plain(check([name, '1']))).toMatch(`ERR unknown command '${name}'`);
  }
});

it('sets a value with IFEQ only if the old value matches', () => {
  const machine = new Machine();
  expect(machine.run('SET key 1 IFEQ 0')).toBe(null);
  expect(machine.run('EXISTS key')).toBe(0);
  machine.run('SET key 1');
  expect(machine.run('SET key 2 IFEQ 0')).toBe(null);
  expect(machine.run('SET key 2 ifeq 1 PX 100')).toBe('OK');
  expect(machine.run('PTTL key')).toBe(100);
  expect(machine.run('SET key 3 IFEQ 1 GET')).toBe('2');
  expect(machine.run('SET key 3 GET IFEQ 2')).toBe('2');
  expect(machine.run('GET key')).toBe('3');
  for (const options of ['IFEQ', 'NX IFEQ 3', 'XX IFEQ 3']) {
    expect(machine.run(`SET key 4 ${options}`)).toBe('ERR syntax error');
  }
});

it('computes the hash slots of Redis Cluster', () => {
  expect(keySlot('123456789')).toBe(0x31c3);
  expect(keySlot('foo')).toBe(12_182);
  expect(keySlot('{user1000}.following')).toBe(keySlot('{user1000}.followers'));
  expect(keySlot('foo{}{bar}')).toBe(8363);
  expect(keySlot('foo{{bar}}zap')).toBe(keySlot('{bar'));
  expect(keySlot('foo{bar}{zap}')).toBe(keySlot('bar'));
  expect(keySlot('')).toBe(0);
  expect(keySlot('ÿ')).toBeLessThan(16_384);
});

it('counts the keys of a slot', () => {
  const machine = new Machine();
  const count = (slot: number) =>
    machine.store.read(
      { kind: 'single', database: 0, arguments: [COUNT_KEYS_IN_SLOT_READ, String(slot)] },
      START_MS,
      () => 0,
    );
  for (const text of ['SET {t}1 1', 'SET {t}2 1', 'SET other 1', 'SET {t}3 1', 'DEL {t}3']) machine.run(text);
  machine.database = 1;
  machine.run('SET {t}4 1');
  expect(count(keySlot('t'))).toBe(2);
  expect(count(0)).toBe(0);
});

it('has a digest that depends on every part of the machine', () => {
  const texts = ['SET a 1', 'SET a 12', 'SET aa 1', 'SET b 1', 'SET a 1 PX 5', 'SETRANGE a 0 1', 'DEL a'];
  const digests = texts.map((text) => {
    const machine = new Machine();
    machine.run(text);
    return digestOf(machine.store);
  });
  const other = new Machine();
  other.database = 1;
  other.run('SET a 1');
  const later = new Machine();
  later.nowMs += 1;
  later.run('SET a 1');
  const moved = new Machine();
  moved.tick();
  moved.run('SET a 1');
  const all = [
    ...digests,
    ...[other, later, moved].map(({ store }) => digestOf(store)),
    digestOf(new Store()),
  ];
  expect(new Set(all).size).toBe(all.length);
  for (const digest of all) expect(digest).toMatch(/^[\da-f]{16}$/);
});

it('returns the same digest when asked repeatedly', () => {
  const [asked, silent] = [new Machine(), new Machine()];
  for (let at = 0; at < 200; at += 1) {
    for (const machine of [asked, silent])
      machine.run(at % 3 === 0 ? `DEL key${at % 7}` : `SET key${at % 7} ${at}`);
    digestOf(asked.store);
  }
  expect(digestOf(asked.store)).toBe(digestOf(silent.store));
});

it('rejects values above the size limit without creating them', () => {
  const machine = new Machine();
  expect(machine.run('SETRANGE key 536870900 x')).toBe(
    'ERR string exceeds maximum allowed size (proto-max-bulk-len)',
  );
  const badOffset = 'ERR bit offset is not an integer or out of range';
  expect(machine.run('SETBIT key 134217728 1')).toBe(badOffset);
  expect(machine.run('SETBIT key 4294967296 1')).toBe(badOffset);
  expect(machine.run('EXISTS key')).toBe(0);
});

it('rejects an LCS whose table would be too large', () => {
  const machine = new Machine();
  machine.call('SET', 'a', 'x'.repeat(20_000));
  expect(machine.run('LCS a a')).toBe(
    'ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len',
  );
});

it('answers OBJECT HELP', () => {
  const help = new Machine().run('OBJECT HELP') as string[];
  expect(help[0]).toBe('OBJECT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:');
  expect(new Machine().run('OBJECT IDLETIME key')).toBe(null);
});
