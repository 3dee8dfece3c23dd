import { expect, it } from 'vitest';
import { ConnectionOrderChecker } from '../../../src/verify/check/connection-order.js';

it.each([
  ['writes in order', [0, 1, 2], null],
  ['an unknown write that happened', [0, 'unknown', 2], null],
  ['an unknown write that did not', [0, 'unknown', 1], null],
  ['an overtaken write', [2, 0], 'write 1 to k followed write 2 instead of no write'],
  ['a late unknown write', ['unknown', 0, 1], 'write 3 to k followed write 1 instead of write 2'],
  ['a refused write that happened', ['refused', 1], 'write 2 to k followed write 1 instead of no write'],
] as const)('judges %s, although the replies come in reverse', (_, endings, problem) => {
  const checker = new ConnectionOrderChecker('k');
  const writes = endings.map((ending) => ({ ending, ...checker.next() }));
  const problems = writes
    .toReversed()
    .map(({ end, ending }) =>
      end(typeof ending === 'number' ? { replaced: ending ? `${ending}` : null } : ending),
    );
  expect(problems.find(Boolean) ?? null).toBe(problem);
});
