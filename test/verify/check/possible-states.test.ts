/** What the last operation of an illegal history should have found. */
import { expect, it } from 'vitest';
import type { Operation } from '../../../src/verify/check/history.js';
import { possibleStates } from '../../../src/verify/check/possible-states.js';
import { known, unknown, violationOf } from './histories.js';

const valuesOf = (...history: readonly Operation[]) =>
  possibleStates(violationOf(...history))?.states.map(({ values }) => Object.fromEntries(values));

it('a stale read should have found the newest value', () => {
  const writes = [known('SET k 1', 0, 1, 'OK'), known('SET k 2', 2, 3, 'OK')];
  const read = known('GET k', 4, 5, '1');
  expect(possibleStates(violationOf(...writes, read))).toEqual({
    operation: read,
    states: [{ values: new Map([['k', '2']]), expected: '2' }],
  });
});

it('a concurrent write, and one of unknown outcome, may have come first', () => {
  const writes = [known('SET k 1', 0, 1, 'OK'), known('SET k 2', 2, 9, 'OK'), unknown('SET k 3', 2)];
  const states = valuesOf(...writes, known('GET k', 4, 5, '4'));
  expect(states).toHaveLength(3);
  expect(states).toEqual(expect.arrayContaining([{ k: '1' }, { k: '2' }, { k: '3' }]));
});

it('only the keys of the operation are named', () => {
  const writes = [known('MSET a 1 b 2', 0, 1, 'OK'), known('MSET b 3 c 4', 0, 9, 'OK')];
  expect(valuesOf(...writes, known('GET a', 4, 5, null))).toEqual([{ a: '1' }]);
});

it('an update is explained by the state that it changed', () => {
  const increments = [known('INCR n', 0, 1, 1), known('INCR n', 2, 3, 2)];
  expect(valuesOf(...increments, known('INCR n', 4, 5, 2))).toEqual([{ n: '2' }]);
});

it('too many orders are not followed', () => {
  const writes = Array.from({ length: 8 }, (_, number) => unknown(`SET k ${number}`, number));
  const violation = violationOf(...writes, known('GET k', 40, 41, 'other'));
  expect(possibleStates(violation)).not.toBeNull();
  expect(possibleStates(violation, 100)).toBeNull();
});
