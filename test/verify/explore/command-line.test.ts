import { expect, onTestFinished, test, vi } from 'vitest';
import { CommandLine } from '../../../src/base/text/command-line.js';
import { adaptWrapper } from '../../../src/verify/explore/adapters/wrappers.js';

test.each([
  ['-w1 a', 'a'],
  ['-w 50% a', 'a'],
  ['-w=2 3', '3'],
  ['-uw2 a', '-u a'],
  ['-wt name', '-t name'],
  ['--max-workers 2 --maxWorkers=3 --no-max-workers a', 'a'],
  ['-W -- -w', '-W -- -w'],
])('without the flag for workers, "%s" is "%s"', (given, left) => {
  const line = new CommandLine(given.split(' '));
  line.remove('w|maxworkers', 'switch');
  expect(line.words.join(' ')).toBe(left);
});

test('a list ends at the next flag, and a filler keeps an earlier list closed', () => {
  const line = new CommandLine('--reporters a b --roots c -u file'.split(' '));
  line.remove('reporters', 'list');
  line.remove('u', 'switch', '-i');
  expect(line.words.join(' ')).toBe('--roots c -i file');
});

test("Turborepo loses the flags that would turn its cache on or hide the cluster's address", () => {
  const words = 'run test --force --cache local:rw --env-mode=strict -- --force'.split(' ');
  expect(adaptWrapper('/turbo/bin/turbo', words).join(' ')).toBe('run test -- --force');
});

test('in a rerun, nyc stores its data elsewhere, and its command keeps its own flags', () => {
  vi.stubEnv('CONCLAVE_EXPLORE_RERUN', '1').stubEnv('CONCLAVE_EXPLORE_SOCKET', '/run/socket');
  onTestFinished(() => void vi.unstubAllEnvs());
  const words = '-r lcov -t data --all mocha -t 5 -r setup'.split(' ');
  expect(adaptWrapper('/nyc/bin/nyc.js', words).join(' ')).toMatch(
    /^--all --temp-directory=\/run\/\S+ --reporter=none .* mocha -t 5 -r setup$/,
  );
});
