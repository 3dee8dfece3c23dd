import { describe, expect, it, test } from 'vitest';
import { ErrorReply, isError } from '../../../src/base/resp/reply.js';

describe('an error reply', () => {
  it.each([
    ['CLUSTERDOWN no leader was found', 'CLUSTERDOWN', 'no leader was found'],
    ['ERR ', 'ERR', ''],
    ['ERR the words\nof\r\nanother', 'ERR', 'the words\nof\r\nanother'],
    ['WRONGTYPE of another program', 'WRONGTYPE', 'of another program'],
    ['ERR', null, 'ERR'],
    ['Err not in capitals', null, 'Err not in capitals'],
    ['ERR: with a colon', null, 'ERR: with a colon'],
    ['', null, ''],
  ])('"%s" has the code %s', (message, code, detail) => {
    const reply = new ErrorReply(message, 'received');
    expect([reply.code, reply.detail, reply.message]).toEqual([code, detail, message]);
  });
});

test('the kind of an error is its code, whatever its text', () => {
  expect(isError(new ErrorReply('TRYAGAIN later'), 'TRYAGAIN')).toBe(true);
  expect(isError(new ErrorReply('ERR TRYAGAIN later'), 'TRYAGAIN')).toBe(false);
  expect(isError(new ErrorReply('TRYAGAINST me', 'received'), 'TRYAGAIN')).toBe(false);
  expect(isError('TRYAGAIN later', 'TRYAGAIN')).toBe(false);
  expect(isError(null, 'ERR')).toBe(false);
});
