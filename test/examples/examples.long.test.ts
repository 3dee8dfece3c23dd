/** The programs in examples/ that start clusters run as they are. manual.long.test.ts runs those that the manual shows. */
import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { ROOT } from './pages.js';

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
