/** The confirmation before data is lost. */
import { expect, test } from 'vitest';
import { confirm } from '../../../src/ui/terminal/confirm.js';
import { TerminalInProcess } from './terminal-in-process.js';

const QUESTION = 'Delete all data?';
const CTRL_C = '\u0003';
const CTRL_D = '\u0004';

/**
 * The error after the user types `keys`, or null on success. `keys` is null: the terminal is closed.
 */
async function answer(keys: string | null): Promise<unknown> {
  const terminal = new TerminalInProcess();
  const streams = { stdin: terminal.input, stderr: terminal.output };
  const outcome = confirm(QUESTION, '--yes', false, streams).then(
    () => null,
    (error: unknown) => error,
  );
  await terminal.shows(`${QUESTION} (y/N)`);
  if (keys === null) terminal.end();
  else terminal.type(keys);
  const result = await outcome;
  expect(terminal.isRaw).toBe(false);
  return result;
}

test.each(['y\r', 'YES\r', ' yes \r'])('%j confirms', async (keys) => {
  expect(await answer(keys)).toBeNull();
});

test.each(['\r', 'n\r', 'yesterday\r'])('%j cancels', async (keys) => {
  expect(await answer(keys)).toMatchObject({ code: 'NOT_CONFIRMED', message: 'Nothing was done.' });
});

test.each([CTRL_C, CTRL_D, null])('%j aborts the question', async (keys) => {
  expect(await answer(keys)).toMatchObject({ name: 'AbortError' });
});

test('without a terminal, the error names the flag that confirms', async () => {
  const terminal = new TerminalInProcess();
  const streams = { stdin: terminal.input, stderr: terminal.output };
  await expect(confirm(QUESTION, '--yes', true, streams)).rejects.toMatchObject({
    code: 'CONFIRMATION_NEEDED',
    kind: 'usage',
    hint: 'To confirm, pass --yes.',
  });
  expect(terminal.screen).toBe('');
});
