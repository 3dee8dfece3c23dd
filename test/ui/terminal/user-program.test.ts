import { expect, test } from 'vitest';
import { runUserProgram } from '../../../src/ui/terminal/user-program.js';

test.each([
  ['reads everything', 'test $(wc -c) = 1000000', 0],
  ['is left early', 'exit 0', 0],
  ['fails', 'exit 3', 3],
  ['is killed', 'kill -9 $$', null],
])('the end of a pager that %s is reported', async (_, command, exitCode) => {
  const input = Buffer.alloc(1_000_000);
  expect(await runUserProgram(command, { input, environment: process.env })).toBe(exitCode);
});
