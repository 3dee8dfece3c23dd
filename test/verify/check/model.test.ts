/** The states of the model, the commands that it refuses, and which replies count as equal. */

import { describe, expect, it } from 'vitest';
import {
  DoubleReply,
  ErrorReply,
  NULL_ARRAY,
  OK,
  type Reply,
  SimpleString,
} from '../../../src/base/resp/reply.js';
import { compileOperation } from '../../../src/verify/check/compiled-operation.js';
import { HistoryError } from '../../../src/verify/check/history.js';
import { KeyValueModel } from '../../../src/verify/check/model/key-value-model.js';
import { sameReply } from '../../../src/verify/check/same-reply.js';
import { command } from './histories.js';

const KEYS = ['a', 'b', 'c'];

describe('the model', () => {
  it('distinguishes states that differ, and only those', () => {
    const model = new KeyValueModel(new Map(KEYS.map((name, number) => [name, number])));
    const states = [
      ['1', null, null],
      [null, '1', null],
      ['', null, null],
      [null, null, null],
      ['1', '1', null],
    ];
    for (const left of states) {
      for (const right of states) {
        expect(model.equal(left, right)).toBe(left === right);
        expect(model.fingerprint(left) === model.fingerprint([...right])).toBe(left === right);
      }
    }
  });
});

describe('commands that the model does not support', () => {
  const refused = (text: string): HistoryError => {
    try {
      compileOperation({ client: 'c', command: command(text), invoked: 0, completed: 1, response: OK });
    } catch (error) {
      if (error instanceof HistoryError) return error;
    }
    throw new Error(`${text} was not rejected`);
  };

  it('are named in the error, with a list of supported ones', () => {
    expect(refused('PFADD k m').message).toContain('"PFADD"');
    expect(refused('PFADD k m').hint).toMatch(/APPEND, .*SET, SETNX/);
    expect(refused('get k').message).toContain('"get"');
    expect(refused('SET a 1; EXPIRE a 10').message).toContain('"EXPIRE"');
    expect(refused(';').message).toContain('without commands');
  });

  it.each([
    'SET k v EX 10',
    'SET k v PX 10',
    'SET k v EXAT 1',
    'SET k v PXAT 1',
    'SET k v keepttl',
    'SET k v IFEQ EX PX 1',
  ])('%s is rejected, because keys that expire are not supported', (text) =>
    expect(refused(text).message).toContain('expire'),
  );

  it('the value to compare with is not parsed as an option', () => {
    const done = { client: 'c', command: command('SET k v IFEQ EX'), invoked: 0, completed: 1, response: OK };
    expect(() => compileOperation(done)).not.toThrow();
  });

  it.each(['GET', 'GET a b', 'SET a', 'MSET a', 'MSET a 1 b', 'RENAME a', 'INCR a 1', 'DEL', 'EXISTS'])(
    '%s is rejected for its number of arguments',
    (text) => expect(refused(text).hint).toContain('Supported form'),
  );

  it.each(['CLUSTERDOWN no leader', 'UNKNOWNOUTCOME it may be', 'TRYAGAIN later', 'EXECABORT no'])(
    'the response %s is rejected, because no command gives it',
    (message) => {
      const done = {
        client: 'c',
        command: command('GET k'),
        invoked: 0,
        completed: 1,
        response: new ErrorReply(message, 'received'),
      };
      expect(() => compileOperation(done)).toThrow(/does not come from a command/);
    },
  );

  it.each([
    [Number.NaN, 1],
    [0, Number.NaN],
    [0, Number.POSITIVE_INFINITY],
    [2, 1],
  ])('an operation from %d to %d is rejected', (invoked, completed) => {
    const done = { client: 'c', command: command('GET k'), invoked, completed, response: null };
    expect(() => compileOperation(done)).toThrow(HistoryError);
  });
});

describe('replies', () => {
  it.each<[Reply, Reply]>([
    [OK, 'OK'],
    [7, 7n],
    [null, NULL_ARRAY],
    [new ErrorReply('ERR no'), new ErrorReply('ERR no')],
    [
      [OK, [1, null]],
      ['OK', [1n, null]],
    ],
  ])('%j is the same as %o', (left, right) => {
    expect(sameReply(left, right)).toBe(true);
    expect(sameReply(right, left)).toBe(true);
  });

  it.each<[Reply, Reply]>([
    ['1', 1],
    [null, ''],
    [null, 0],
    [[], null],
    [[null], []],
    [['a'], ['a', 'b']],
    [new ErrorReply('ERR no'), new ErrorReply('ERR yes')],
    [new ErrorReply('ERR no'), new SimpleString('ERR no')],
    [new DoubleReply(1), new DoubleReply(1)],
  ])('%j is not the same as %o', (left, right) => {
    expect(sameReply(left, right)).toBe(false);
    expect(sameReply(right, left)).toBe(false);
  });
});
