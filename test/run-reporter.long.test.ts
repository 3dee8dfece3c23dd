/** Runs Vitest with the reporter on small suites. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { temporaryFolder } from './temporary-folder.js';

function runSuite(suite: string, strict: string, failures = '', times = '') {
  const root = temporaryFolder();
  writeFileSync(join(root, 'one.test.js'), suite);
  writeFileSync(
    join(root, 'vitest.config.mjs'),
    `import { RunReporter } from ${JSON.stringify(join(import.meta.dirname, 'run-reporter.ts'))};
     export default { test: { name: 'long', globals: true, reporters: [new RunReporter('TEST_SEED=7')] } };`,
  );
  return execa('vitest', ['run', '--root', root], {
    preferLocal: true,
    reject: false,
    env: { TEST_STRICT: strict, TEST_FAILURES: failures, TEST_TIMES: times },
  });
}

test('a skipped test fails a strict run, and no other', async () => {
  const suite = "test.skipIf(true)('needs etcd', () => {});";
  expect(await runSuite(suite, '1')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('needs etcd'),
  });
  expect(await runSuite(suite, '')).toMatchObject({ exitCode: 0 });
});

test('a failure comes with the command that repeats it, and is saved for the end of the log', async () => {
  const [failures = '', times = ''] = ['failures', 'times'].map((name) => join(temporaryFolder(), name));
  const { stdout } = await runSuite("test('fails', () => expect(1).toBe(2));", '', failures, times);
  expect(readFileSync(times, 'utf8')).toMatch(/^ +\d+ s {2}one.test.js\n$/);
  expect(readFileSync(failures, 'utf8')).toMatch(/^FAIL one.test.js > fails\n.*expected 1 to be 2/);
  expect(stdout).toContain('Repeat: TEST_SEED=7 npx vitest run --project long one.test.js');
});
