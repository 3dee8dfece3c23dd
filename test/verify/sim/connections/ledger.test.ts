import { expect, test } from 'vitest';
import { Ledger, type Way } from '../../../../src/verify/sim/connections/ledger.js';

const way = (kind: Way['kind'], end: Way['end'] = null): Way => ({ name: kind, kind, end });

/** The invariant that is violated if the writes with these numbers have taken effect, in this order. */
function verdict(ledger: Ledger, ...numbers: number[]): string | null {
  try {
    ledger.judge(numbers.map((number) => `${number};`.padStart(6, '0')).join(''));
    return null;
  } catch (error) {
    return (error as { invariant: string }).invariant;
  }
}

function ledgerOf(...ways: Way[]) {
  const ledger = new Ledger('key');
  return { ledger, writes: ways.map((each) => ledger.write(each)) };
}

test('unanswered writes may or may not take effect, but only once and in their order', () => {
  const one = way('direct', 'dropped');
  const { ledger } = ledgerOf(one, one);
  expect([verdict(ledger), verdict(ledger, 2), verdict(ledger, 1, 2)]).toEqual([null, null, null]);
  expect(verdict(ledger, 1, 1)).toBe('writes happen once');
  expect(verdict(ledger, 2, 1)).toBe('connections keep their order');
  expect(verdict(ledger, 3)).toBe('replies are true');
});

test('a reply names the place of its write, and a refusal says that it has none', () => {
  const one = way('direct');
  const { ledger, writes } = ledgerOf(one, one);
  writes[0]!.outcome = 'refused';
  ledger.answered(writes[1]!, 6);
  expect(verdict(ledger, 2)).toBeNull();
  for (const numbers of [[], [1, 2], [2, 1]]) expect(verdict(ledger, ...numbers)).toBe('replies are true');
});

test('after a planned stop, an unanswered write has done nothing', () => {
  const { ledger } = ledgerOf(way('direct', 'drained'));
  expect([verdict(ledger), verdict(ledger, 1)]).toEqual([null, 'planned stops lose no reply']);
});

test.each([
  ['endpoint', 'dropped', 'given-up connections do nothing'],
  ['endpoint', 'left', null],
  ['direct', 'dropped', null],
] as const)('a write of an earlier connection comes last: %s, %s', (kind, end, expected) => {
  const { ledger } = ledgerOf(way(kind, end), way(kind));
  expect([verdict(ledger, 1, 2), verdict(ledger, 2, 1)]).toEqual([null, expected]);
});

test('a transaction takes effect as a whole', () => {
  const { ledger, writes } = ledgerOf(way('direct', 'dropped'));
  ledger.write(writes[0]!.way, writes[0]);
  expect([verdict(ledger), verdict(ledger, 1, 2)]).toEqual([null, null]);
  expect([verdict(ledger, 1), verdict(ledger, 2)]).toEqual(['replies are true', 'replies are true']);
});

test.each([
  [0, 'connections keep their order'],
  [6, null],
  [12, 'connections keep their order'],
  [18, 'replies are true'],
])('a read between two writes of its connection finds %i bytes', (length, expected) => {
  const one = way('direct');
  const { ledger, writes } = ledgerOf(one);
  const read = ledger.read(one);
  ledger.answered(writes[0]!, 6);
  ledger.answered(ledger.write(one), 12);
  ledger.answered(read, length);
  expect(verdict(ledger, 1, 2)).toBe(expected);
});
