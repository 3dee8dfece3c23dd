/** A URL in the wrong place does not show its password. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { isSecret } from '../../src/ui/repl/prompt/history.js';
import { Conclave } from './conclave.js';

const PLAIN = 'redis://:SECRET@127.0.0.1:1';
let conclave: Conclave;

beforeEach(() => {
  conclave = new Conclave();
});

afterEach(() => conclave.remove());

test.each([
  PLAIN,
  'redis://app:SEC RET,SEC"RET@127.0.0.1:1',
  `https://app:${'SECRET'.repeat(30)}@127.0.0.1:1`,
  'redis://app@example:SEC/RET@127.0.0.1:1',
  'redis://SECRET@127.0.0.1:1',
  'redis://127.0.0.1:1?password=SECRET',
  'app:SECRET@127.0.0.1:1',
])('no error repeats the password of %s', async (url) => {
  const lines = [
    ['move', '--from', 'a', '--to', 'b', url],
    ['move', `--form=${url}`],
    ['attach', '--etcd', url],
    ['status', '--cluster', url],
    ['restore', url],
  ];
  for (const line of lines) {
    const { code, stderr, stdout } = await conclave.run(line);
    expect(code).not.toBe(0);
    expect(stdout + stderr).not.toMatch(/SEC|RET/);
  }
});

test.each([
  ['move', PLAIN, '--to', 'x'],
  ['help', PLAIN],
  ['move', PLAIN, '--help'],
  ['autocomplete', PLAIN],
  ['status', `--nope=${PLAIN}`],
])('the process of %s %s prints no password, not even in a stack trace', async (...line) => {
  const { code, stderr, stdout } = await conclave.run(line, { env: { DEBUG: 'conclave' } });
  expect(code).toBe(2);
  expect(stdout + stderr).not.toContain('SECRET');
});

test('the flags after a misplaced URL still count', async () => {
  const { stdout } = await conclave.start(['move', PLAIN, '--json', '--to', 'x']).outcome;
  expect(JSON.parse(stdout)).toMatchObject({ error: { code: 'USAGE' } });
});

test('the history keeps no password with a space', () => {
  expect(isSecret('move --from "redis://:SEC RET@host" --to x')).toBe(true);
  expect(isSecret('move --from redis://app@host:6379 --to x')).toBe(false);
});

test('the list of processes does not show the password of a move that runs', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `redis://:SECRET@127.0.0.1:${(server.address() as AddressInfo).port}`;
  const connected = once(server, 'connection');
  const { child, outcome } = conclave.start(['move', '--from', `${url}/0`, `--to=${url}/1`]);
  const [socket] = await connected;
  const shown = execFileSync('ps', ['-ww', '-o', 'args=', '-p', String(child.pid)], { encoding: 'utf8' });
  child.kill('SIGKILL');
  socket.destroy();
  server.close();
  await outcome;
  expect(shown).toContain('move --from redis://');
  expect(shown).not.toContain('SECRET');
});
