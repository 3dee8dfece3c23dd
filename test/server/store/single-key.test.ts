/** Single-key commands applied to the state of one key get the same replies as from the whole machine. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodeCommand } from '../../../src/server/store/codec/command-codec.js';
import { commandTable } from '../../../src/server/store/commands/command-table.js';
import { expiryOf, SingleKeyMachine, singleKeyOf } from '../../../src/server/store/single-key.js';
import { Store } from '../../../src/server/store/store.js';

const NOW = 1_700_000_000_000;

function single(...words: string[]) {
  return { kind: 'single', database: 0, arguments: words } as const;
}

/** Runs commands on one key, each on the state left by the previous one. */
class OneKey {
  state: string | null = null;
  private readonly machine = new SingleKeyMachine();

  run(nowMs: number, ...words: string[]) {
    const { reply, state } = this.machine.run(this.state, single(...words), nowMs);
    this.state = state;
    return reply;
  }
}

describe('the key of a command', () => {
  it.each([
    [['GET', 'a'], 'a'],
    [['SET', 'a', 'b', 'EX', '3'], 'a'],
    [['DEL', 'a'], 'a'],
    [['EXISTS', 'a'], 'a'],
    [['MGET', 'a'], 'a'],
    [['MSET', 'a', '1'], 'a'],
    [['OBJECT', 'ENCODING', 'a'], 'a'],
  ])('is known for %j', (words, key) => {
    expect(singleKeyOf(words)).toBe(key);
  });

  it.each([
    [['DEL', 'a', 'b']],
    [['MGET', 'a', 'b']],
    [['MSET', 'a', '1', 'b', '2']],
    [['COPY', 'a', 'b']],
    [['RENAME', 'a', 'b']],
    [['MOVE', 'a', '1']],
    [['LCS', 'a', 'b']],
    [['DBSIZE']],
    [['KEYS', '*']],
    [['FLUSHALL']],
    [['NOTHING', 'a']],
  ])('is null for %j', (words) => {
    expect(singleKeyOf(words)).toBeNull();
  });

  it('every command with one key and a handler is supported', () => {
    const offered = [...commandTable.keys()].filter((name) => singleKeyOf([name, 'a']) !== null);
    expect(offered).toEqual(
      expect.arrayContaining(['APPEND', 'GETEX', 'INCRBYFLOAT', 'SETBIT', 'STRLEN', 'TTL']),
    );
  });
});

describe('the state of a key', () => {
  it('is the identical string if nothing changed', () => {
    const key = new OneKey();
    key.run(NOW, 'SET', 'k', 'a');
    const before = key.state;
    for (const words of [
      ['GET', 'k'],
      ['SETNX', 'k', 'b'],
      ['SET', 'k', 'b', 'IFEQ', 'x'],
      ['EXPIRE', 'k', 'x'],
    ]) {
      key.run(NOW, ...words);
      expect(key.state).toBe(before);
    }
  });

  it('is removed by any command once the key is due', () => {
    const key = new OneKey();
    key.run(NOW, 'SET', 'k', 'a', 'PX', '10');
    expect(expiryOf(key.state ?? '')).toBe(NOW + 10);
    expect(key.run(NOW + 9, 'GET', 'k')).toBe('a');
    expect(key.run(NOW + 10, 'GET', 'k')).toBeNull();
    expect(key.state).toBeNull();
  });

  it('has no expiry time if the key does not expire', () => {
    const key = new OneKey();
    key.run(NOW, 'SET', 'k', 'a');
    expect(expiryOf(key.state ?? '')).toBe(Number.POSITIVE_INFINITY);
  });

  it('is rejected if it is invalid', () => {
    expect(() => new SingleKeyMachine().run('\x10', single('GET', 'k'), NOW)).toThrow(
      'unknown kind of value',
    );
  });
});

const value = fc.oneof(fc.constantFrom('', '1', '42', '-7', '3.5', 'abc', '\x00\xff'), fc.string());
const command = fc.oneof(
  fc
    .tuple(fc.constantFrom('SET', 'SETNX', 'GETSET', 'APPEND'), value)
    .map(([name, text]) => [name, 'k', text]),
  fc
    .constantFrom('GET', 'DEL', 'INCR', 'DECR', 'STRLEN', 'TYPE', 'PTTL', 'PERSIST', 'GETDEL', 'EXISTS')
    .map((name) => [name, 'k']),
  fc.tuple(value, fc.integer({ min: 1, max: 30 })).map(([text, time]) => ['SET', 'k', text, 'PX', `${time}`]),
  fc.integer({ min: -5, max: 30 }).map((time) => ['PEXPIRE', 'k', `${time}`]),
  fc.integer({ min: -5, max: 30 }).map((by) => ['INCRBY', 'k', `${by}`]),
  fc
    .tuple(fc.integer({ min: 0, max: 40 }), fc.constantFrom('0', '1'))
    .map(([at, bit]) => ['SETBIT', 'k', `${at}`, bit]),
  fc.constant(['OBJECT', 'ENCODING', 'k']),
);

it('any sequence of commands gets the same replies as from the whole machine', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(command, fc.integer({ min: 0, max: 20 })), { maxLength: 30 }), (steps) => {
      const store = new Store();
      const key = new OneKey();
      let nowMs = NOW;
      for (const [place, [words, passedMs]] of steps.entries()) {
        nowMs += passedMs;
        const expected = store.apply(place + 1, encodeCommand(single(...words), nowMs));
        expect(key.run(nowMs, ...words), words.join(' ')).toEqual(expected);
      }
    }),
  );
});
