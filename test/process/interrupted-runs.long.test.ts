/** Interrupted simulations in worker threads report how far they got. */
import { expect, test } from 'vitest';
import { openTestSession } from '../ui/repl/open-test-session.js';

// Each would take at least ten times as long as it is given.
test.each([
  [
    'sim --seed 1 --runs 100000 --nodes 3',
    /^Error: Interrupted after \d+ of 100000 runs, .*: no violation so far\./,
  ],
  [
    'sim shrink 2 --bug vote-not-persisted --time 10m',
    /^Error: Interrupted: the plan has not become smaller yet\.\n$/,
  ],
  ['sim replay 2 --time 10m', /Error: Interrupted before the end of the run\.\n$/],
  ['sim replay 1 --follow --speed 0.01', /Error: Interrupted before the end of the run\.\n$/],
])('%s', async (line, message) => {
  const { session } = await openTestSession();
  const interrupt = new AbortController();
  setTimeout(() => interrupt.abort(), 500);
  const { exitCode, output } = await session.run(line, { signal: interrupt.signal });
  expect(output).toMatch(message);
  expect(exitCode).toBe(130);
});
