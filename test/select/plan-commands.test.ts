/** What `npm run test:file` runs, in a small imitation of the project. */
import { mkdirSync, mkdtempSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';

const { recordBuild } = await import(new URL('../../bin/build/build-record.js', import.meta.url).href);
const { planCommands } = await import(new URL('./plan-commands.js', import.meta.url).href);

const TEST = 'test/a.test.ts';
let root: string;

function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}
const remove = (path: string): void => rmSync(join(root, path), { recursive: true });
const builds = (): boolean => planCommands(root, root, [TEST])[0].join(' ') === 'npm run build';

beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), 'conclave-one-file-')));
  write('package.json', '{ "files": ["dist/cli", "docs"] }');
  write('src/deep/a.ts', '1');
  write(TEST, "import 'node:fs';");
  recordBuild(root, () => {
    for (const path of ['dist/cli/a.js', 'oclif.manifest.json']) write(path, '1');
  });
  return () => remove('.');
});

test('the build stays current if only tests, pages, caches and the times of files change', () => {
  for (const path of ['test/b.ts', 'docs/a.md', 'dist/code-cache/a', 'src/deep/a.ts']) write(path, '1');
  expect(builds()).toBe(false);
});

test.each([
  ['a source is edited', () => write('src/deep/a.ts', '2')],
  ['a source is added', () => write('commands/b.ts', '')],
  ['a source is deleted', () => remove('src/deep/a.ts')],
  ['a source is moved', () => renameSync(join(root, 'src/deep'), join(root, 'src/other'))],
  ['a package is installed', () => write('node_modules/.package-lock.json', '{}')],
  ['an output is replaced', () => write('dist/cli/a.js', '2')],
  ['the manifest is deleted', () => remove('oclif.manifest.json')],
  ['dist is deleted', () => remove('dist')],
])('it builds after %s', (_, change) => {
  change();
  expect(builds()).toBe(true);
});

test('an unfinished build fits neither the new sources nor the old ones', () => {
  write('src/deep/a.ts', '2');
  const interrupted = (): void => {
    write('dist/cli/a.js', '2');
    throw new Error('interrupted');
  };
  expect(() => recordBuild(root, interrupted)).toThrow('interrupted');
  expect(builds()).toBe(true);
  write('src/deep/a.ts', '1');
  expect(builds()).toBe(true);
});

test('a build during which a source was edited fits neither version', () => {
  recordBuild(root, () => {
    for (const path of ['src/deep/a.ts', 'dist/cli/a.js']) write(path, '2');
  });
  expect(builds()).toBe(true);
  write('src/deep/a.ts', '1');
  expect(builds()).toBe(true);
});

test.each([
  ["import 'node:zlib'; import './a.js';", false],
  ["import type { Stats } from 'node:fs';", false],
  ["import { execa } from 'execa';", true],
  ["export * from 'node:fs';", true],
  ["import '../../dist/cli/a.js';", true],
  ['await import(name);', true],
  ["require('conclave');", true],
])('a test of the source `%s` needs a build: %s', (source, expected) => {
  write(TEST, "import 'vitest'; import '../src/deep/a.js';");
  write('src/deep/a.ts', source);
  expect(builds()).toBe(expected);
});

test.each(['a.test.ts', TEST])('in another folder, %s is found and the flags are passed on', (name) => {
  expect(planCommands(root, join(root, 'test'), ['-t', 'a name', '-u', name])).toEqual([
    ['vitest', 'run', join(root, TEST), '-t', 'a name', '-u'],
  ]);
});

test.each([
  [[], 'Expected one test file, but got 0.'],
  [[TEST, 'name'], 'Expected one test file, but got 2.'],
  [['test/b.test.ts'], '"test/b.test.ts" does not exist.'],
  [['test'], '"test" is not a test file.'],
  [['src/deep/a.ts'], '"src/deep/a.ts" is not a test file.'],
  [[TEST, '--watch'], "'--watch'"],
])('the arguments %j are refused', (args, message) => {
  expect(() => planCommands(root, root, args)).toThrow(message);
});
