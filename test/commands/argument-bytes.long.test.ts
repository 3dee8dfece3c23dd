/** Arguments that are not UTF-8, and unreadable input. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Conclave } from './conclave.js';

const RUN = fileURLToPath(new URL('../../bin/run.js', import.meta.url));

let conclave: Conclave;

beforeAll(async () => {
  conclave = new Conclave();
  await conclave.output('up', '--nodes', '1');
});

afterAll(() => conclave.remove());

function shell(line: string): { status: number | null; stdout: string; stderr: string } {
  return spawnSync('bash', ['-c', `conclave() { "${process.execPath}" "${RUN}" "$@"; }; ${line}`], {
    env: { ...process.env, CONCLAVE_HOME: conclave.home.folder },
    encoding: 'utf8',
  });
}

test.each([
  ["conclave put key $'\\xff'", /not UTF-8[\s\S]*conclave put KEY -/],
  ["conclave get $'\\xff'", /not UTF-8[\s\S]*\\xff/],
  ['conclave put key - < /', /Standard input is a folder/],
  ['conclave put key - <&-', /Standard input is closed/],
  ['conclave repl < /', /Standard input is a folder/],
  ['conclave repl <&-', /Standard input is closed/],
  ['conclave repl --file /', /\/ cannot be read: it is a folder/],
  ['conclave check - <&-', /Standard input is closed/],
  ['conclave ring lookup - --nodes 3 < /', /Standard input is a folder/],
])('%s is rejected', (line, message) => {
  const { status, stdout, stderr } = shell(line);
  expect({ status, stdout }).toEqual({ status: 2, stdout: '' });
  expect(stderr).toMatch(message);
  expect(stderr).not.toMatch(/\n {4}at /);
});

test.each([
  ['check /', '/ cannot be read: it is a folder'],
  ['sim replay --plan /', '/ cannot be read: it is a folder'],
  ['ring diff --nodes 3 --to /', '/ cannot be read: it is a folder'],
  ['up -c other --password-file /', '/ cannot be read: it is a folder'],
  ['up -c other --password-file /dev/null', '/dev/null does not contain a valid password: it is empty'],
])('the file of %s is rejected', async (line, message) => {
  const outcome = await conclave.run(line.split(' '));
  expect(outcome).toEqual({ code: 2, stdout: '', stderr: expect.stringContaining(message) });
  expect(outcome.stderr).not.toMatch(/\n {4}at /);
});

test('rejected commands stored nothing', async () => {
  expect(await conclave.output('scan')).toBe('');
});

test('a typed U+FFFD is a normal character, and empty input is an empty value', async () => {
  expect(shell("conclave put key '\uFFFD' && conclave get key")).toMatchObject({
    status: 0,
    stdout: 'OK\n\uFFFD',
  });
  expect(shell('conclave put null - < /dev/null && : | conclave put pipe -')).toMatchObject({
    status: 0,
    stdout: 'OK\nOK\n',
  });
  for (const key of ['null', 'pipe']) expect(await conclave.output('get', key)).toBe('');
  expect(await conclave.output('del', 'key', 'null', 'pipe')).toBe('3\n');
});
