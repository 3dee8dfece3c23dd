/** Hash fields that expire, as time passes. The comparison with Redis and Valkey covers the arguments and replies. */

import { expect, it } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { flatReply } from '../../../../src/base/resp/flat-reply.js';
import { NULL_ARRAY, type Reply } from '../../../../src/base/resp/reply.js';
import { ClockEntries } from '../../../../src/server/replica/engines/raft/clock-entries.js';
import { noticesOf } from '../../../../src/server/store/changes/key-events.js';
import { encodeCommand } from '../../../../src/server/store/codec/command-codec.js';
import { singleCommand } from '../../../../src/server/store/command.js';
import { FetchedKeysMachine } from '../../../../src/server/store/fetched-keys.js';
import { NO_KEYS } from '../../../../src/server/store/keyspace/keys.js';
import { Overlay } from '../../../../src/server/store/keyspace/overlay.js';
import { SingleKeyMachine } from '../../../../src/server/store/single-key.js';
import { TEST_SEED } from '../../../seed.js';
import { digestOf, Machine, replayed, restored, START_MS, snapshotOf } from '../machine.js';

const names = (count: number, first = 0) => Array.from({ length: count }, (_, at) => `f${first + at}`);
const expiring = (ttlMs: number, count: number, key = 'h') =>
  `HSETEX ${key} PX ${ttlMs} FIELDS ${count} ${names(count).join(' 1 ')} 1`;

function machineWith(...commands: string[]) {
  const machine = new Machine();
  for (const command of commands) machine.run(command);
  return machine;
}

/** Returns how many entries that takes. */
function sweepAll(machine: Machine) {
  let entries = 0;
  for (; machine.store.nextExpiryMs <= machine.nowMs; entries += 1) {
    expect(entries).toBeLessThan(10);
    machine.tick();
  }
  return entries;
}

function eventsOf({ store }: Machine) {
  const events: string[] = [];
  store.changes.subscribe({
    changed: ({ changes }) => events.push(...noticesOf(changes).map(([, , , name]) => name)),
    missed: () => {},
  });
  return events;
}

it.each([
  ['HLEN h', 1],
  ['HGET h f1', null],
  ['HEXISTS h f1', 0],
  ['HGETALL h', [['kept', 'v']]],
  ['HRANDFIELD h', 'kept'],
  ['HRANDFIELD h -2', ['kept', 'kept']],
  ['HSCAN h 0 COUNT 9000', ['0', ['kept', 'v']]],
  ['HPTTL h FIELDS 2 f1 kept', [-2, -1]],
  ['SORT_RO list BY nosort GET *->f1', [null]],
])('%s sees no field that is due but not swept', (command, reply) => {
  for (const count of [3, 600]) {
    const machine = machineWith(expiring(10, count), 'HSET h kept v', 'RPUSH list h');
    machine.nowMs += 9;
    expect(machine.run('HLEN h')).toBe(count + 1);
    machine.nowMs += 1;
    expect(machine.run(command)).toEqual(reply);
  }
});

it.each([
  ['HSET h F 5', 1, '5'],
  ['HINCRBY h F 5', 5, '5'],
  ['HSETEX h KEEPTTL FIELDS 1 F 5', 1, '5'],
  ['HDEL h F', 0, null],
  ['HPERSIST h FIELDS 1 F', [-2], null],
])('%s finds no field that is due behind many others', (command, reply, value) => {
  const machine = machineWith('HSET h kept v', expiring(9, 600), 'HSETEX h PX 10 FIELDS 1 F 1');
  machine.nowMs += 10;
  expect([machine.run(command), machine.run('HGET h F')]).toEqual([reply, value]);
});

it('a write sweeps its hash first, so due fields are announced, and do not change the order of a small hash', () => {
  const machine = machineWith('HSET many a 1', expiring(9, 32, 'many'), 'HSET h kept v', expiring(10, 511));
  const events = eventsOf(machine);
  machine.nowMs += 10;
  expect(machine.execute([], 'HSET h f0 1 new 1', 'OBJECT ENCODING h')).toEqual([2, 'listpack']);
  expect(events).toEqual(['hexpired', 'hexpired', 'hset']);
});

it('a follower reads only after the entry that has expired a field', () => {
  const machine = machineWith('HSET h kept v', expiring(10, 1));
  const entries = new ClockEntries({ store: machine.store } as never);
  expect(machine.store.nextExpiryMs).toBe(START_MS + 10);
  machine.nowMs += 10;
  machine.run('SET other 1');
  entries.applied();
  expect(entries.expiryIndex).toBe(3);
});

it('replies do not depend on when fields are swept, and replicas agree', () => {
  const random = new Random(TEST_SEED, 'fields');
  const [unswept, overlay] = [new FetchedKeysMachine(() => 0.5), new Overlay(NO_KEYS, () => {})];
  const templates = [
    ...[
      'HSET K P',
      'HSETEX K PX T FIELDS N P',
      'HSETEX K PX T FIELDS N P',
      'HSETEX K KEEPTTL FIELDS N P',
      'HDEL K F',
    ],
    ...[
      'HPEXPIRE K T FIELDS N F',
      'HPEXPIRE K T GT FIELDS N F',
      'HPERSIST K FIELDS N F',
      'HGETDEL K FIELDS N F',
    ],
    ...['HPTTL K FIELDS N F', 'HINCRBY K f1 1', 'HSETNX K f2 1', 'HKEYS K', 'HLEN K', 'HRANDFIELD K 3'],
    ...['PEXPIRE K T', 'PERSIST K', 'PTTL K', 'EXISTS K'],
  ];
  const log: Uint8Array[] = [];
  let machine = new Machine();
  for (let step = 0; step < 700; step += 1) {
    const key = random.pick(['small', 'large']);
    const fields =
      key === 'small' ? names(random.integer(1, 4), random.integer(0, 4)) : names(random.pick([2, 40, 800]));
    const parts = {
      K: key,
      T: random.integer(0, 40),
      N: fields.length,
      F: fields.join(' '),
      P: `${fields.join(' 1 ')} 1`,
    };
    const template = random.pick(templates);
    const words = template.replace(/\b[KTNFP]\b/g, (name) => String(parts[name as 'K'])).split(' ');
    machine.nowMs += random.integer(0, 4);
    sweepAll(machine);
    const replies: Reply[] = [
      machine.call(...words),
      unswept.run(singleCommand(words), overlay, machine.nowMs),
    ];
    const [expected, actual] = replies.map((reply) => JSON.stringify(flatReply(reply)));
    expect(actual, `${template} on ${key} with seed ${TEST_SEED}`).toBe(expected);
    log.push(...machine.log.splice(0));
    if (step % 100 === 0)
      machine = Object.assign(new Machine(restored(snapshotOf(machine.store))), { nowMs: machine.nowMs });
  }
  expect(digestOf(replayed(log))).toBe(digestOf(machine.store));
});

it('a hash ends with its last field, which is not its time to live', () => {
  const machine = machineWith(expiring(10, 2), 'HPEXPIRE h 20 FIELDS 1 f1');
  expect(
    ['PTTL h', 'PERSIST h', 'PEXPIRE h 50 NX', 'PTTL h', 'PERSIST h'].map((text) => machine.run(text)),
  ).toEqual([-1, 0, 1, 50, 1]);
  machine.execute([], 'COPY h string', 'SET string v KEEPTTL', 'COPY h kept', 'HPERSIST kept FIELDS 1 f0');
  expect(machine.store.read(singleCommand(['#KEYSPACE']), machine.nowMs, Math.random)).toEqual([
    3,
    0,
    expect.any(Number),
    2,
  ]);
  machine.nowMs += 19;
  expect(machine.run('DBSIZE')).toBe(3);
  machine.nowMs += 1;
  expect([machine.run('DBSIZE'), machine.run('EXISTS h'), machine.run('HKEYS kept')]).toEqual([2, 0, ['f0']]);
});

it('a hash keeps its own time to live, and is stored as before once no field expires', () => {
  const plain = machineWith('HSET h a 1', 'PEXPIRE h 50');
  const machine = machineWith('HSET h a 1', 'PEXPIRE h 50', expiring(10, 2));
  machine.nowMs += 10;
  machine.tick();
  const recordOf = ({ store }: Machine) => store.read(singleCommand(['#RECORD', 'h']), 0, Math.random);
  expect(recordOf(machine)).toEqual(recordOf(plain));
});

it.each(['DEL h', 'SET h v', 'FLUSHALL', `HPERSIST h FIELDS 600 ${names(600).join(' ')}`])(
  'nothing is left to sweep after command %#',
  (command) => {
    for (const count of [1, 600])
      expect(machineWith('HSET h a 1', expiring(10, count), command).store.nextExpiryMs).toBe(
        Number.POSITIVE_INFINITY,
      );
  },
);

it.each(['RENAME h other', 'MOVE h 1', 'SWAPDB 0 1'])('fields are swept after %s', (command) => {
  const machine = machineWith('HSET h a 1', expiring(10, 1), command);
  const events = eventsOf(machine);
  machine.nowMs += 10;
  machine.tick();
  expect(events).toEqual(['hexpired']);
});

it('fields whose names look like the stored times are fields', () => {
  const [odd, timed] = ['HSET h \xff 1 \xfd 2', expiring(10, 1)];
  expect(machineWith(timed).run('HMGET h \xfd')).toEqual([null]);
  for (const machine of [machineWith(odd, timed), machineWith(timed, odd)])
    expect(machine.execute([], 'HLEN h', 'HMGET h \xff \xfd', 'HPTTL h FIELDS 2 f0 \xfd')).toEqual([
      3,
      ['1', '2'],
      [10, -1],
    ]);
});

it('an entry sweeps only some fields, and not those of a snapshot that is being read', () => {
  const machine = machineWith('HSET h a 1', expiring(10, 2000));
  const [before, frozen] = [snapshotOf(machine.store), machine.store.snapshot()];
  machine.nowMs += 10;
  expect(sweepAll(machine)).toBe(4);
  expect(Buffer.concat([...frozen]).equals(before)).toBe(true);
});

it('no field returns when the clock is set back', () => {
  const machine = machineWith('HSET h a 1', expiring(10, 2000));
  machine.nowMs += 10;
  machine.tick();
  machine.store.apply(machine.store.lastApplied + 1, encodeCommand({ kind: 'clock' }, -START_MS));
  machine.nowMs = START_MS;
  expect([machine.store.timeMs, machine.run('HLEN h')]).toEqual([START_MS, 1]);
});

it('under Paxos, a field that a read has missed is gone for slower clocks too', () => {
  const machine = new SingleKeyMachine();
  let result = machine.run(null, singleCommand(['HSET', 'h', 'a', '1']), 0);
  for (const [text, nowMs] of [
    [expiring(10, 1), 0],
    ['HLEN h', 10],
    ['HLEN h', 0],
  ] as const)
    result = machine.run(result.state, singleCommand(text.split(' ')), nowMs);
  expect(result.reply).toBe(1);
});

it.each([0, 10])(
  'a field that expires breaks a watch from %i ms, although other fields wait to be swept first',
  (watchMs) => {
    const machine = machineWith(
      'HSET many a 1',
      expiring(5, 200, 'many'),
      'HSET h a 1',
      expiring(10, 2),
      'HPEXPIRE h 20 FIELDS 1 f1',
    );
    expect(machine.execute(machine.watch('h'), 'HLEN h')).toEqual([3]);
    machine.nowMs += watchMs;
    const watched = machine.watch('h');
    machine.nowMs += 10;
    expect(machine.execute(watched, 'HLEN h')).toBe(NULL_ARRAY);
  },
);

it.each([
  [expiring(10, 1), 'hset hexpire hexpired'],
  ['HPEXPIRE h 10 FIELDS 2 a b', 'hexpire hexpired del'],
  ['HEXPIREAT h 1 FIELDS 2 a b', 'hdel del'],
  ['HGETEX h EX 0 FIELDS 1 a', 'hdel'],
  ['HSETEX h FIELDS 1 EX 0', 'hset'],
  ['HGETEX h FIELDS 1 a PX 10; HGETEX h PERSIST FIELDS 1 a; HPERSIST h FIELDS 1 a', 'hexpire hpersist'],
  ['HPEXPIRE h 20 FIELDS 2 a b; PEXPIRE h 10', 'hexpire expire expired'],
])('%s is announced as %s', (commands, expected) => {
  const machine = machineWith('HSET h a 1 b 2');
  const events = eventsOf(machine);
  machine.execute([], ...commands.split('; '));
  machine.nowMs += 10;
  machine.tick();
  expect(events.join(' ')).toBe(expected);
});

it('a HGETDEL whose reply would be too long deletes nothing', () => {
  const machine = new Machine();
  machine.call('HSET', 'h', 'a', 'v'.repeat(2 ** 20));
  expect(machine.run(`HGETDEL h FIELDS 600${' a'.repeat(600)}`)).toMatch(/^ERR .*reply/);
  expect(machine.run('HLEN h')).toBe(1);
});
