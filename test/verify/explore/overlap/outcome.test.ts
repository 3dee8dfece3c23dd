/** The rulings on hangs and uncaught errors, which a suite in this process could show only by waiting or by crashing. */
import { expect, test } from 'vitest';
import { judgeOverlap, type Outcome } from '../../../../src/verify/explore/overlap/outcome.js';

const outcome = (fields: object) =>
  ({ record: null, hasHung: false, errors: [], uncaught: null, later: [], ...fields }) as unknown as Outcome;

const HUNG = { hasHung: true };
const UNCAUGHT = { uncaught: 'Error: nobody awaits this' };

test.each([
  ['a hang that no serial order has', 'harm', HUNG, {}],
  ['a hang that the reverse order has too', 'serial-order', HUNG, HUNG],
  [
    'a hang after a wait for the held call',
    'waited',
    { ...HUNG, record: { hold: { wasCutShort: true } } },
    {},
  ],
  ['an uncaught error that no serial order has', 'harm', UNCAUGHT, {}],
  ['an uncaught error that the reverse order has too', 'serial-order', UNCAUGHT, UNCAUGHT],
])('%s is ruled %s', (_, ruling, overlapped, reversed) => {
  expect(judgeOverlap(outcome(overlapped), outcome(reversed))).toBe(ruling);
});
