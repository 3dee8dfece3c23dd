/** The programs in examples/ that start clusters run as they are. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/** What a document shows below the line `$ command`. */
function shownOutput(document: string, command: string): string | undefined {
  const text = readFileSync(`${ROOT}/docs/${document}`, 'utf8');
  return text.split(`$ ${command}\n`)[1]?.split('```')[0];
}

test.each([
  ['', 0],
  [' --stale', 1],
])('record-history.js%s records what `conclave check` says in docs/TESTING.md', (option, exitCode) => {
  const words = ['examples/record-history.js', ...option.split(' ').filter(Boolean)];
  const history = execFileSync(process.execPath, words, { cwd: ROOT, encoding: 'utf8' });
  const check = ['bin/run.js', 'check', '-'];
  const { status, stdout } = spawnSync(process.execPath, check, {
    cwd: ROOT,
    input: history,
    encoding: 'utf8',
  });
  const withoutTime = (text = ''): string => text.replace(/\d+\.\d+ s$/m, '');
  const command = `node examples/record-history.js${option} | conclave check -`;
  expect(withoutTime(stdout)).toBe(withoutTime(shownOutput('TESTING.md', command)));
  expect(status).toBe(exitCode);
});

/** Vitest runs the other one itself. */
test('the example for the test runner of Node passes', () => {
  const { status, stdout } = spawnSync(process.execPath, ['--test', 'examples/lock/fencing-token.js'], {
    cwd: ROOT,
    encoding: 'utf8',
    // Node does not run tests within tests.
    env: { ...process.env, NODE_TEST_CONTEXT: undefined },
  });
  expect({ status, stdout }).toMatchObject({ status: 0, stdout: expect.stringMatching(/pass 1\b/) });
});
