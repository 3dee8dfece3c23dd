import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Interruption } from '../../../src/base/system/interruption.js';
import { type BatchLine, batchLines } from '../../../src/ui/repl/batch.js';
import { temporaryFolder } from '../../temporary-folder.js';
import { openTestSession } from './open-test-session.js';
import { fileOf, run } from './run-script.js';

test('the lines of -e come first, then those of the file', async () => {
  const outcome = await run(
    await openTestSession(),
    batchLines(['\ufeffput a 1\r\nget a', 'incr a'], fileOf('get a')),
  );
  expect(outcome).toEqual({ exitCode: 0, output: 'OK\n1\n2\n2\n', messages: '' });
});

test('stops at the first error and reports its line, or continues with keepsGoing', async () => {
  const session = await openTestSession();
  const file = fileOf('put a 1\n\nget missing\nget a\n');
  const messages = `Error: There is no key missing.\nTo see what happened to it: revisions missing\nThe error is in line 3 of ${file}.\n`;
  expect(await run(session, batchLines([], file))).toEqual({ exitCode: 1, output: 'OK\n', messages });
  expect(await run(session, batchLines([], file), { keepsGoing: true })).toEqual({
    exitCode: 1,
    output: 'OK\n1\n',
    messages,
  });
  await session.ask('.mode json');
  expect(await run(session, batchLines([], file))).toMatchObject({ exitCode: 1, messages: '' });
});

test.each(['get missing', 'INCR text', 'nonsense', 'put a', 'get "a', 'get a --att n1', '.mode tables'])(
  'the error of %s ends the batch with exit code 1',
  async (wrong) => {
    const outcome = await run(
      await openTestSession(),
      batchLines(['SET text x', wrong, 'put after 1'], null),
    );
    expect(outcome).toEqual({ exitCode: 1, output: 'OK\n', messages: expect.stringMatching(/^Error: /) });
    expect(outcome.messages).not.toMatch(/^ +at /m);
  },
);

test('quit ends the batch with exit code 0', async () => {
  const outcome = await run(await openTestSession(), batchLines(['put a 1', 'quit', 'get missing'], null));
  expect(outcome).toEqual({ exitCode: 0, output: 'OK\n', messages: '' });
});

test.each([
  ['Ctrl-C', undefined, 130],
  ['closed output', Interruption.unread, 0],
  ['unwritable output', Interruption.unwritable, 1],
])('%s ends the batch with its own exit code', async (_, reason, exitCode) => {
  const interrupt = new AbortController();
  async function* lines(): AsyncGenerator<BatchLine> {
    yield { text: 'put a 1', place: null };
    interrupt.abort(reason);
    yield { text: 'put a 2', place: null };
  }
  const session = await openTestSession();
  expect(await run(session, lines(), { signal: interrupt.signal })).toMatchObject({
    exitCode,
    output: 'OK\n',
  });
  expect(await session.ask('get a')).toBe('1\n');
});

test('closed output does not hide an earlier failure', async () => {
  const interrupt = new AbortController();
  async function* lines(): AsyncGenerator<BatchLine> {
    yield { text: 'get missing', place: null };
    interrupt.abort(Interruption.unread);
    yield { text: 'put a 2', place: null };
  }
  const outcome = await run(await openTestSession(), lines(), { keepsGoing: true, signal: interrupt.signal });
  expect(outcome.exitCode).toBe(1);
});

test('a file that cannot be read is a usage error', async () => {
  const session = await openTestSession();
  const folder = temporaryFolder();
  for (const [file, reason] of [
    [join(folder, 'none'), 'it does not exist'],
    [folder, 'it is a folder'],
  ]) {
    await expect(run(session, batchLines([], file!))).rejects.toMatchObject({
      code: 'NO_SUCH_FILE',
      kind: 'usage',
      message: `${file} cannot be read: ${reason}.`,
    });
  }
});
