/** Histories of collections and scripts. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ErrorReply, type Reply } from '../../../src/base/resp/reply.js';
import { checkHistory } from '../../../src/verify/check/check-history.js';
import type { Operation } from '../../../src/verify/check/history.js';
import { scriptCall } from '../../../src/verify/check/model/scripts.js';
import { formatCommand, formatValue } from '../../../src/verify/check/operation-text.js';
import { possibleStates } from '../../../src/verify/check/possible-states.js';
import { isLinearizable, known, unknown, violationOf } from './histories.js';

const verdictOf = (...history: readonly Operation[]): string => checkHistory(history).verdict;

function called(words: readonly string[], invoked: number, response: Reply): Operation {
  return { client: 'c', command: { kind: 'single', words }, invoked, completed: invoked + 1, response };
}

describe('a list', () => {
  const pushed = known('RPUSH q a b', 0, 1, 2);

  it('gives an element to one client only', () => {
    expect(verdictOf(pushed, known('LPOP q', 2, 5, 'b'), known('BLPOP q 1', 3, 6, ['q', 'a']))).toBe('Ok');
    expect(verdictOf(pushed, known('LPOP q', 2, 5, 'a'), known('BLPOP q 1', 3, 6, ['q', 'a']))).toBe(
      'Illegal',
    );
  });

  it('loses an element only to a pop whose outcome is unknown', () => {
    expect(verdictOf(pushed, known('LPOP q', 4, 5, 'b'))).toBe('Illegal');
    expect(verdictOf(pushed, unknown('LPOP q', 2), known('LPOP q', 4, 5, 'b'))).toBe('Ok');
  });

  it('lets a blocking pop time out only if it was empty at some time', () => {
    expect(verdictOf(pushed, known('BLPOP q 1', 0, 9, null))).toBe('Ok');
    expect(verdictOf(pushed, known('BLPOP q 1', 2, 9, null))).toBe('Illegal');
  });

  it('is no string', () => {
    const wrongType = new ErrorReply('WRONGTYPE Operation against a key holding the wrong kind of value');
    expect(verdictOf(pushed, known('GET q', 2, 3, wrongType))).toBe('Ok');
    expect(verdictOf(pushed, known('GET q', 2, 3, null))).toBe('Illegal');
  });

  it('is shown in the explanation of a violation', () => {
    const last = possibleStates(violationOf(pushed, known('LPOP q', 2, 3, 'b')));
    expect(
      last?.states.map(({ expected, values }) => [expected, formatValue('q', values.get('q') ?? null)]),
    ).toEqual([['a', 'q is a list of a b']]);
  });

  it('counts against the limit on memory', () => {
    const pushes = Array.from({ length: 1000 }, (_, at) =>
      known(`RPUSH q ${at}`, 2 * at, 2 * at + 1, at + 1),
    );
    expect(checkHistory(pushes, { memoryBytesMax: 2_000_000 })).toMatchObject({ exceeded: 'memory' });
  });
});

it.each<[string, string, Reply, string]>([
  ['SADD k a b', 'SMEMBERS k', ['b', 'a'], 'Ok'],
  ['SADD k a b', 'SMEMBERS k', ['a', 'a'], 'Illegal'],
  ['SADD k a b', 'SMEMBERS k', ['a', 'b', 'c'], 'Illegal'],
  ['SADD k a b', 'SPOP k', 'b', 'Ok'],
  ['SADD k a b', 'SPOP k', 'c', 'Illegal'],
  ['HSET k a 1 b 2', 'HGETALL k', ['b', '2', 'a', '1'], 'Ok'],
  ['HSET k a 1 b 2', 'HGETALL k', ['a', '2', 'b', '1'], 'Illegal'],
  ['RPUSH k a b', 'LRANGE k 0 -1', ['b', 'a'], 'Illegal'],
])('after %s, %s with the response %j is %s', (write, text, response, verdict) => {
  expect(verdictOf(known(write, 0, 1, 2), known(text, 2, 3, response))).toBe(verdict);
});

describe('an SPOP whose outcome is unknown', () => {
  const before = [known('SADD s a b c', 0, 1, 3), unknown('SPOP s', 2)];

  it.each([
    [['b', 'c'], 'Ok'],
    [['a', 'c'], 'Ok'],
    [['a', 'b'], 'Ok'],
    [['a', 'b', 'c'], 'Ok'],
    [['a'], 'Illegal'],
  ])('removes at most one member, and any: %j is %s', (members, verdict) => {
    expect(verdictOf(...before, known('SMEMBERS s', 3, 4, members))).toBe(verdict);
  });

  it('chooses again for each command of a transaction', () => {
    const history = [known('SADD s a b c', 0, 1, 3), unknown('SPOP s; SPOP s', 2)];
    for (const left of 'abc') expect(verdictOf(...history, known('SMEMBERS s', 3, 4, [left]))).toBe('Ok');
  });

  it('is judged as by brute force', async () => {
    const answered = fc.constantFrom<readonly [string, Reply]>(
      ['SADD s a b', 2],
      ['SADD s a b', 1],
      ['SADD s c', 1],
      ['SPOP s', 'a'],
      ['SPOP s', 'b'],
      ['SPOP s', null],
      ['SMEMBERS s', ['a']],
      ['SMEMBERS s', ['c', 'a']],
      ['DEL s', 1],
    );
    const operation = fc
      .tuple(answered, fc.nat(5), fc.option(fc.nat(4), { freq: 2 }))
      .map(([[text, response], start, length]) =>
        length === null ? unknown(text, start) : known(text, start, start + length, response),
      );
    await fc.assert(
      fc.property(fc.array(operation, { minLength: 3, maxLength: 6 }), (history) => {
        expect(verdictOf(...history)).toBe(isLinearizable(history) ? 'Ok' : 'Illegal');
      }),
      { numRuns: 300 },
    );
  });
});

describe('a script', () => {
  const increment = scriptCall('increment', 'n');

  it('takes effect once', () => {
    expect(verdictOf(called(increment, 0, 1), called(increment, 2, 2))).toBe('Ok');
    expect(verdictOf(called(increment, 0, 1), called(increment, 2, 1))).toBe('Illegal');
  });

  it('is shown by its name', () => {
    expect(formatCommand({ kind: 'single', words: increment })).toBe('EVAL <increment> 1 n');
  });
});

it.each([
  [['EVAL', 'return 1', '1', 'k'], /as a transaction/],
  [[...scriptCall('increment', 'n'), 'more'], /number of keys or arguments/],
  [['XADD', 'k', '*', 'f', 'v'], /not supported/],
  [['ZADD', 'k', '0.5', 'm'], /"0.5" instead of an integer/],
  [['BLPOP', 'k', 'soon'], /timeout/],
])('%j is rejected, not judged', (words, message) => {
  expect(() => verdictOf(called(words, 0, null))).toThrow(message);
});
