/** The words for what an acceptor remembers. */
import { expect, test } from 'vitest';
import { acceptorWords } from '../../../src/contracts/trace/ballots/acceptor.js';

test('an acceptor that holds nothing differs from one that was not seen', () => {
  expect(acceptorWords({ promised: null, accepted: null, value: null })).toEqual({
    promised: 'nothing',
    accepted: 'nothing',
    pair: null,
  });
  expect(acceptorWords(undefined)).toEqual({ promised: '?', accepted: '?', pair: null });
});

test('a value is cut before its ballot is, and a deleted key is not taken for a value', () => {
  const held = { promised: '2.n3', accepted: '1.n1', value: 'reddish' };
  expect(acceptorWords(held, (value) => value.slice(0, 3))).toEqual({
    promised: '2.n3',
    accepted: '"red" in 1.n1',
    pair: '1.n1=red',
  });
  expect(acceptorWords({ ...held, value: null }).accepted).toBe('(no key) in 1.n1');
});
