/** The selected database, subscriptions and text in errors, with real nodes. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { eventually } from '../eventually.js';
import { Conclave } from './conclave.js';

const conclave = new Conclave();
beforeAll(() => conclave.output('up', '--nodes', '1'));
afterAll(() => conclave.remove());

const inRepl = (...lines: string[]): Promise<string> =>
  conclave.output('repl', ...lines.flatMap((line) => ['-e', line]));

test('watch and fenced writes follow the selected database', async () => {
  const [token] = /\d+/.exec(await inRepl('SET k zero', 'LOCK ACQUIRE job me 60000')) ?? [];
  const output = await inRepl('select 2', `put k two --fence job:${token}`, 'watch k --initial --count 1');
  expect(output).toMatch(/put\s+k\s+two/);
  expect(await conclave.output('get', 'k')).toBe('zero');
});

test.each([
  ['SUBSCRIBE', 'news', 'PUBLISH', ['message', 'news', 'héllo']],
  ['psubscribe', 'n*', 'PUBLISH', ['pmessage', 'n*', 'news', 'héllo']],
  ['SSUBSCRIBE', 'news', 'SPUBLISH', ['smessage', 'news', 'héllo']],
])('exec -- %s prints each message until Ctrl-C', async (command, channel, publish, reply) => {
  const { child, outcome } = conclave.start(['exec', '--json', '--', command, channel]);
  onTestFinished(() => void child.kill('SIGKILL'));
  let seen = '';
  child.stdout?.on('data', (chunk) => (seen += chunk));
  await eventually(() => expect(seen).toContain(command.toLowerCase()));
  await conclave.output('exec', '--', publish, 'news', 'héllo');
  await eventually(() => expect(seen).toContain(`\n${JSON.stringify({ reply })}\n`));
  child.kill('SIGINT');
  expect(await outcome).toMatchObject({ code: 130, stderr: '' });
});

test('errors and simple strings within a reply keep their text', async () => {
  const script = `EVAL "return {{err='ERR schön'}, {ok='früh'}}" 0`;
  const output = Buffer.from(await inRepl(script, '.mode json', script), 'latin1').toString();
  expect(output).toContain('1) (error) ERR schön\n2) früh\n');
  expect(output).toContain('{"reply":[{"error":"ERR schön"},"früh"]}');
});
