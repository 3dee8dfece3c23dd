import { expect, test } from 'vitest';
import { runUserProgram } from '../../../src/ui/terminal/user-program.js';
import { withLateInterrupt } from '../../base/process/late-interrupt.js';

test.each([
  ['reads everything', 'test $(wc -c) = 1000000', 0],
  ['is left early', 'exit 0', 0],
  ['fails', 'exit 3', 3],
  ['is killed', 'kill -9 $$', null],
])('the end of a pager that %s is reported', async (_, command, exitCode) => {
  const input = Buffer.alloc(1_000_000);
  expect(await runUserProgram(command, { input, environment: process.env })).toBe(exitCode);
});

test('a Ctrl-C that is reported after the end of a pager is still meant for the pager', async () => {
  const options = { input: Buffer.alloc(0), environment: process.env };
  const end = await withLateInterrupt((line) => runUserProgram(line, options));
  expect(end).toEqual({ result: 0, wasHeard: true });
});
