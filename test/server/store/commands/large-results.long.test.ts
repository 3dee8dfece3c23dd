/** Commands whose results reach the limits on what is read and replied. */
import { describe, expect, it } from 'vitest';
import { digestOf, Machine, plain, replayed } from '../machine.js';

const numbers = (count: number): string[] => Array.from({ length: count }, (_, at) => `${at}`);

describe('SORT', () => {
  it('refuses to store a result of any size, and leaves the destination alone', () => {
    const machine = new Machine();
    machine.call('RPUSH', 'l', ...numbers(2000));
    const gets = numbers(2000).flatMap(() => ['GET', '#']);
    expect(plain(machine.call('SORT', 'l', ...gets, 'STORE', 'l'))).toMatch(
      /^ERR the command would read more/,
    );
    expect(plain(machine.call('SORT_RO', 'l', ...gets, ...gets))).toMatch(/^ERR the reply would exceed/);
    expect(machine.run('LLEN l')).toBe(2000);
  });
});

it.each([
  [0, 20_000],
  [1, 0],
])(
  'with %i marks, a pop that fits only by its true size leaves %i members, also in a replay',
  (marks, left) => {
    const machine = new Machine();
    machine.marksMax = marks;
    machine.call('SET', 'text', 'v'.repeat(1024 * 1024));
    machine.call('ZADD', 'z', ...numbers(20_000).flatMap((each) => [each, each]));
    // These leave less than a mebibyte of the transaction's reply.
    const reads = numbers(63).map(() => 'GET text');
    machine.execute([], ...reads, 'ZRANGE z 0 -1 WITHSCORES', 'ZPOPMIN z 20000');
    expect(machine.run('ZCARD z')).toBe(left);
    expect(digestOf(replayed(machine.log))).toBe(digestOf(machine.store));
  },
);
