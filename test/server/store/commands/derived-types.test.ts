/** What the comparison with Redis cannot show of HyperLogLogs, SORT and the batches of streams. */
import { describe, expect, it } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { encodeCommand } from '../../../../src/server/store/codec/command-codec.js';
import { selfTest } from '../../../../src/server/store/commands/hyperloglog/self-test.js';
import { checkPatternSlots } from '../../../../src/server/store/commands/sort/patterns.js';
import { estimateGrowth } from '../../../../src/server/store/growth.js';
import { singleKeyOf } from '../../../../src/server/store/single-key.js';
import { TEST_SEED } from '../../../seed.js';
import { digestOf, Machine, plain, replayed } from '../machine.js';

const numbers = (count: number): string[] => Array.from({ length: count }, (_, at) => `${at}`);

describe('a HyperLogLog', () => {
  it('passes its own test', () => {
    expect(plain(selfTest())).toBe('OK');
  });

  it('keeps its expiry time, and breaks a watch only if a register changes', () => {
    const machine = new Machine();
    for (const text of ['PFADD p a', 'EXPIRE p 100']) machine.run(text);
    const watched = machine.watch('p');
    expect(['PFADD p a', 'PFCOUNT p'].map((text) => machine.run(text))).toEqual([0, 1]);
    expect(machine.execute(watched, 'PFADD p b', 'PFMERGE p none', 'TTL p')).toMatchObject([1, {}, 100]);
    expect(machine.watch('p')).not.toEqual(watched);
  });

  it(`that is damaged is refused or counted, and a refused command changes nothing (seed ${TEST_SEED})`, () => {
    const random = new Random(TEST_SEED, 'damage');
    const machine = new Machine();
    let refused = 0;
    for (let round = 0; round < 60; round += 1) {
      machine.run('DEL p');
      machine.call('PFADD', 'p', ...numbers(random.integer(0, 30)));
      const offset = `${random.integer(4, Number(machine.run('STRLEN p')))}`;
      machine.call('SETRANGE', 'p', offset, String.fromCharCode(random.integer(0, 255)));
      for (const text of ['PFCOUNT p', 'PFCOUNT p p', 'PFADD p a b c', 'PFMERGE p', 'PFDEBUG TODENSE p']) {
        const before = machine.run('GET p');
        if (!/^(INVALIDOBJ|WRONGTYPE) /.test(`${machine.run(text)}`)) continue;
        expect(machine.run('GET p')).toBe(before);
        refused += 1;
      }
    }
    expect(refused).toBeGreaterThan(60);
  });

  it('whose runs add up to a multiple of 2^32 registers too many is refused', () => {
    const machine = new Machine();
    machine.call('SET', 'p', `HYLL\x01${'\0'.repeat(10)}\x80${'\x7f\xff'.repeat(2 ** 18 + 1)}`);
    for (const text of ['PFCOUNT p', 'PFADD p a', 'PFMERGE q p'])
      expect(machine.run(text)).toMatch(/^INVALIDOBJ /);
  });
});

describe('SORT', () => {
  it(`with a LIMIT answers that part of the whole order, in which equal weights keep their places (seed ${TEST_SEED})`, () => {
    const random = new Random(TEST_SEED, 'limit');
    const machine = new Machine();
    const elements = numbers(1500).map(() => `${random.integer(0, 999)}`);
    machine.call('RPUSH', 'l', ...elements);
    machine.call('MSET', ...numbers(900).flatMap((id) => [`w${id}`, `${random.integer(0, 9)}`]));
    for (const options of ['ASC', 'DESC', 'ALPHA', 'BY w*', 'BY w* ALPHA', 'BY w* ALPHA DESC']) {
      const all = machine.run(`SORT_RO l ${options}`) as string[];
      for (const count of [0, 1, 10, 300]) {
        const offset = random.pick([0, 0, 7, 1495]);
        const part = machine.run(`SORT_RO l ${options} LIMIT ${offset} ${count}`);
        expect(part).toEqual(all.slice(offset, offset + count));
      }
    }
  });

  it('counts as a command that may fill the memory', () => {
    const command = { kind: 'single', database: 0, arguments: ['SORT', 'l', 'store', 'm'] } as const;
    const transaction = { kind: 'transaction', watched: [], commands: [command] } as const;
    for (const each of [command, transaction]) expect(estimateGrowth(encodeCommand(each, 0))).toBe(Infinity);
  });

  it.each([
    ['SORT {a}l BY {a}w* GET # GET x{a}*->f', null],
    ['SORT a BY {a}* STORE *', null],
    ['SORT l BY nosort GET none', null],
    ['SORT l BY l*', 'BY'],
    ['SORT {a}l GET *{a}', 'GET'],
    ['SORT_RO {a}l GET {a*}', 'GET'],
    ['SORT_RO {a}l BY {}{a}*', 'BY'],
    ['SORT {a}l BY {a}* GET {b}*', 'GET'],
  ])('with shards, "%s" is refused for %s', (text, option) => {
    expect(checkPatternSlots(text.split(' '))?.message.split(' ')[1] ?? null).toBe(option);
  });

  it('is for one register of Paxos only without patterns and a destination', () => {
    const texts = ['SORT l BY nosort GET #', 'SORT l BY w*', 'SORT_RO l GET w*', 'SORT l STORE m'];
    expect(texts.map((text) => singleKeyOf(text.split(' ')))).toEqual(['l', null, null, null]);
  });
});

describe('entries without marks', () => {
  /** Like the events of BullMQ, whose fields vary. */
  function addEvents(machine: Machine, count: number): void {
    for (const id of numbers(count)) {
      machine.run(`XADD x MAXLEN ~ 10 * event added jobId ${id} name paint`);
      machine.run(`XADD x MAXLEN ~ 10 * event completed jobId ${id} returnvalue null prev active`);
    }
  }

  function olderMachine(): Machine {
    const machine = new Machine();
    machine.marksMax = 0;
    return machine;
  }

  it('replay to what release 0.2.0 has made of them', () => {
    const machine = olderMachine();
    addEvents(machine, 130);
    expect(machine.run('SET k v IFNE w')).toBe('ERR syntax error');
    expect(digestOf(replayed(machine.log))).toBe('43af1b1bebd95121');
  });

  it('leave a stream that is trimmed on, and then in batches', () => {
    const machine = olderMachine();
    for (const id of numbers(450)) machine.run(`XADD x * f ${id}`);
    machine.marksMax = 3;
    for (const id of numbers(150)) machine.run(`XADD x * f ${id}`);
    const trimmed = ['450', '100', '50'].map((length) => machine.run(`XTRIM x MAXLEN ~ ${length}`));
    expect(trimmed).toEqual([100, 350, 100]);
    expect(digestOf(replayed(machine.log))).toBe(digestOf(machine.store));
  });
});

it('a stream keeps nothing of a batch whose entries are gone', () => {
  const machine = new Machine();
  for (const id of numbers(900)) machine.run(`XADD x 1-${id} f v`);
  for (const text of ['XTRIM x MAXLEN ~ 600', 'XTRIM x MAXLEN 300']) machine.run(text);
  machine.call('XDEL', 'x', ...numbers(899).map((id) => `1-${id}`));
  expect(machine.run('XINFO STREAM x')).toContainEqual(['radix-tree-keys', 1]);
});
