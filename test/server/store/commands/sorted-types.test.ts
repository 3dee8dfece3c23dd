/** What a comparison with Redis cannot show about sorted sets and streams: time, chance, cursors, pauses and bounds. */
import { describe, expect, it } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import type { Reply } from '../../../../src/base/resp/reply.js';
import type { LogEntry } from '../../../../src/protocols/consensus/types.js';
import { SharedMachine } from '../../../../src/server/replica/engines/raft/shared-machine.js';
import { encodeCommand } from '../../../../src/server/store/codec/command-codec.js';
import type { SingleCommand, WriteCommand } from '../../../../src/server/store/command.js';
import { REPLY_TOO_LONG } from '../../../../src/server/store/errors.js';
import { mayGrow } from '../../../../src/server/store/growth.js';
import { finish } from '../../../../src/server/store/long-task.js';
import { TEST_SEED } from '../../../seed.js';
import { digestOf, Machine, plain, restored, START_MS, snapshotOf } from '../machine.js';

const MEBIBYTE = 1 << 20;
const numbers = (count: number): number[] => Array.from({ length: count }, (_, at) => at);
const single = (text: string): SingleCommand => ({ kind: 'single', database: 0, arguments: text.split(' ') });

function machineAfter(...texts: string[]): Machine {
  const machine = new Machine();
  for (const text of texts) machine.run(text);
  return machine;
}

/** The sorted set `z`, and the stream `x`, whose entries are all pending for consumer `c` of group `g`. */
function filled(size: number): Machine {
  const machine = machineAfter('XGROUP CREATE x g 0 MKSTREAM', 'XGROUP CREATE x unread 0');
  machine.call('ZADD', 'z', ...numbers(size).flatMap((at) => [`${at}`, `m${at}`]));
  for (const at of numbers(size)) machine.run(`XADD x ${at + 1} f v`);
  machine.run('XREADGROUP GROUP g c STREAMS x >');
  return machine;
}

describe('sorted sets', () => {
  it(`ZSCAN returns each member that stays exactly once, whatever else changes (TEST_SEED=${TEST_SEED})`, () => {
    const random = new Random(TEST_SEED, 'zscan');
    const machine = filled(300);
    const found: string[] = [];
    let cursor = '0';
    do {
      const [next, page] = machine.run(`ZSCAN z ${cursor} COUNT 7`) as [string, string[]];
      expect(page.length).toBeLessThan(20);
      found.push(...page.filter((word) => word.startsWith('m')));
      machine.run(
        `ZADD z ${random.integer(-999, 999)} m${random.integer(0, 299)} 1 new${random.integer(0, 9)}`,
      );
      machine.run(`ZREM z new${random.integer(0, 9)}`);
      cursor = next;
    } while (cursor !== '0');
    expect(found.sort()).toEqual(
      numbers(300)
        .map((at) => `m${at}`)
        .sort(),
    );
  });

  it('ZRANDMEMBER repeats members only for a negative count', () => {
    const machine = machineAfter('ZADD z 1 a 2 b 3 c');
    expect(new Set(machine.run('ZRANDMEMBER z 2') as string[]).size).toBe(2);
    expect(machine.run('ZRANDMEMBER z 9')).toEqual(['a', 'b', 'c']);
    expect(machine.run('ZRANDMEMBER z -9')).toHaveLength(9);
    expect(machine.call('ZRANDMEMBER', 'z', '-1000000000000')).toBe(REPLY_TOO_LONG);
  });

  it.each(['ZUNIONSTORE', 'ZINTERSTORE', 'ZDIFFSTORE'])('%s refuses to visit one key endlessly', (name) => {
    const keys = numbers(20_000).map(() => 'z');
    expect(plain(filled(600).call(name, 'result', '20000', ...keys))).toMatch(/would visit more than/);
  });

  it(`a result that begins as a copy equals one that is built, and leaves its source alone (TEST_SEED=${TEST_SEED})`, () => {
    const random = new Random(TEST_SEED, 'union');
    const machine = new Machine();
    const keys = ['a', 'b', 'c'];
    const all = (key: string): Reply => machine.call('ZRANGE', key, '0', '-1', 'WITHSCORES');
    for (let round = 0; round < 12; round += 1) {
      for (const key of keys) {
        const scores = ['0.1', '0.2', '0.3', '1e17', '-1e17', 'inf', '-inf'];
        const members = numbers(random.pick([5, 40, 300]) + round).map(() => `m${random.integer(0, 300)}`);
        machine.call('DEL', key);
        machine.call('ZADD', key, ...members.flatMap((member) => [random.pick(scores), member]));
        // No weight but 1 lets the result begin as a copy, and halving a score is exact.
        machine.run(`ZUNIONSTORE half-${key} 1 ${key} WEIGHTS 0.5`);
      }
      const sources = keys.map(all);
      const aggregate = `AGGREGATE ${random.pick(['SUM', 'SUM', 'MIN', 'MAX'])}`;
      machine.run(`ZUNIONSTORE copied 3 a b c ${aggregate}`);
      machine.run(`ZUNIONSTORE built 3 half-a half-b half-c WEIGHTS 2 2 2 ${aggregate}`);
      expect(all('copied')).toEqual(all('built'));
      const others = new Set(machine.run('ZRANGE b 0 -1') as string[]);
      const unique = (machine.run('ZRANGE a 0 -1') as string[]).filter((member) => !others.has(member));
      expect(machine.run('ZDIFF 2 a b')).toEqual(unique);
      expect(keys.map(all)).toEqual(sources);
    }
  });

  it('a read that pauses does not see later writes', () => {
    const machine = filled(600);
    const task = machine.store.readLong(single('ZUNION 1 z'), START_MS);
    expect(task.next().done).toBe(false);
    machine.run('ZREMRANGEBYRANK z 1 -1');
    expect(finish(task)).toHaveLength(600);
  });
});

describe('streams', () => {
  it('IDs come from the clock, and grow even if it is behind the last one', () => {
    const machine = new Machine();
    const add = (): unknown => machine.run('XADD x * f v');
    expect([add(), add()]).toEqual([`${START_MS}-0`, `${START_MS}-1`]);
    machine.nowMs += 5;
    expect(add()).toBe(`${START_MS + 5}-0`);
    machine.run(`XSETID x ${START_MS + 9}-18446744073709551615`);
    expect(add()).toBe(`${START_MS + 10}-0`);
  });

  it('a pending entry can be claimed once it has been idle for long enough', () => {
    const machine = filled(1);
    machine.nowMs += 99;
    expect(machine.run('XPENDING x g - + 9')).toEqual([['1-0', 'c', 99, 1]]);
    expect(machine.run('XCLAIM x g d 100 1 JUSTID')).toEqual([]);
    machine.nowMs += 1;
    expect(machine.run('XAUTOCLAIM x g d 100 0')).toEqual(['0-0', [['1-0', ['f', 'v']]], []]);
    expect(machine.run('XPENDING x g - + 9')).toEqual([['1-0', 'd', 0, 2]]);
  });

  it('approximate trimming deletes batches of 100 small entries, up to its limit', () => {
    const machine = filled(450);
    const trimmed = ['MAXLEN ~ 351', 'MAXLEN ~ 0 LIMIT 199', 'MINID ~ 399', 'MAXLEN ~ 0'].map((words) =>
      machine.run(`XTRIM x ${words}`),
    );
    expect(trimmed).toEqual([0, 100, 200, 150]);
  });

  it('approximate trimming does not keep a hundred large entries too many', () => {
    const machine = new Machine();
    for (const _ of numbers(30)) machine.run(`XADD x MAXLEN ~ 10 * f ${'v'.repeat(5000)}`);
    expect(machine.run('XLEN x')).toBe(10);
  });

  it('repeated field names and the names of consumers are stored once', () => {
    const name = 'n'.repeat(500);
    const machine = machineAfter(`XGROUP CREATE x ${name} 0 MKSTREAM`, 'XADD x * first 1');
    for (const _ of numbers(200)) machine.run(`XADD x * ${name} v`);
    machine.run(`XREADGROUP GROUP ${name} ${name} STREAMS x >`);
    expect(machine.store.dataBytes).toBeLessThan(200 * 150);
  });

  it('an XREADGROUP that finds nothing for a consumer that was just seen changes nothing, so it wakes no other reader', () => {
    const machine = filled(1);
    const version = machine.version('x');
    machine.run('XREADGROUP GROUP g c BLOCK 0 STREAMS x >');
    expect(machine.version('x')).toBe(version);
  });

  it('a full memory rejects new groups and consumers, but not their deletion', () => {
    const actions = ['create', 'CREATECONSUMER', 'DESTROY', 'DELCONSUMER'];
    expect(actions.map((action) => mayGrow(single(`XGROUP ${action} x g 0`)))).toEqual([
      true,
      true,
      false,
      false,
    ]);
  });
});

it('a write whose reply would be too long changes nothing', () => {
  const machine = filled(300);
  const long = 'x'.repeat(MEBIBYTE);
  machine.call('SET', 'text', long);
  machine.call('ZADD', 'z', '-1', long);
  machine.call('XADD', 'x', '1000', 'f', long);
  machine.run('XREADGROUP GROUP g c STREAMS x >');
  machine.run('COPY x y');
  machine.run('XDEL y 1000');
  const state = (): unknown =>
    ['ZCARD z', 'XPENDING x g - + 999', 'XINFO GROUPS x', 'XINFO GROUPS y'].map((text) => machine.run(text));
  const before = state();
  const writes = [
    'ZPOPMIN z',
    'XREADGROUP GROUP unread c STREAMS x >',
    'XREADGROUP GROUP unread c STREAMS y x > >',
    'XREADGROUP GROUP g c STREAMS x 0',
    'XCLAIM x g d 0 1 1000',
    'XAUTOCLAIM x g d 0 0 COUNT 999',
  ];
  // These leave less than a mebibyte of the transaction's reply.
  const reads = numbers(63).map(() => 'GET text');
  const replies = machine.execute([], ...reads, ...writes) as Reply[];
  expect(replies.slice(reads.length)).toEqual(writes.map(() => REPLY_TOO_LONG));
  expect(state()).toEqual(before);
});

describe('a short command on many elements pauses, with the same result', () => {
  const snapshot = snapshotOf(filled(600).store);
  const texts = [
    'ZREMRANGEBYSCORE z 5 590',
    'ZPOPMAX z 590',
    'ZMPOP 1 z MIN COUNT 590',
    'ZRANGESTORE copy z 0 -1',
    'ZUNIONSTORE z 2 z z',
    'XREADGROUP GROUP unread c STREAMS x >',
    'XREADGROUP GROUP g c STREAMS x 0',
    'XAUTOCLAIM x g d 0 0 COUNT 590',
    'XGROUP DELCONSUMER x g c',
  ];
  it.each<[string, WriteCommand]>([
    ...texts.map((text): [string, WriteCommand] => [text, single(text)]),
    ['in a transaction', { kind: 'transaction', watched: [], commands: [single('ZREMRANGEBYRANK z 1 -1')] }],
  ])('%s', (_title, command) => {
    const [paused, other] = [restored(snapshot), restored(snapshot)];
    const shared = new SharedMachine(paused, { defer: () => undefined, nowMs: () => 0 });
    const data = encodeCommand(command, START_MS);
    const index = paused.lastApplied + 1;
    const entry = { index, bytes: data, data, dataBytes: data.length, end: data.length } as LogEntry;
    let reply = shared.apply(entry);
    expect(reply).toBeUndefined();
    while (reply === undefined) reply = shared.apply(entry);
    expect(reply).toEqual(other.apply(index, data));
    expect(digestOf(paused)).toBe(digestOf(other));
  });
});
