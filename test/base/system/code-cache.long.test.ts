/** The cache of bytecode, in real processes, since V8 also caches scripts within a process. */
import { execFileSync } from 'node:child_process';
import {
  chownSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { builtFile } from '../../../src/base/system/built-file.js';

/** The timer outlasts the one that saves the cache. */
const LAUNCHER = `const [, loader, file, cache] = process.argv;
process.stdout.write(require(loader).requireCached(file, cache));
setTimeout(() => {}, 160);`;

function newProgram() {
  const folder = mkdtempSync(join(tmpdir(), 'conclave-code-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [file, cache] = [join(folder, 'program.cjs'), join(folder, 'cache')];
  writeFileSync(file, 'module.exports = "first"');
  const words = ['-e', LAUNCHER, builtFile('node', 'code-cache.cjs'), file, cache];
  return { file, cache, run: () => execFileSync(process.execPath, words, { encoding: 'utf8', env: {} }) };
}

test('bytecode is kept until it is damaged or its source changes', () => {
  const { cache, file, run } = newProgram();
  expect(run()).toBe('first');
  const saved = join(cache, readdirSync(cache)[0]!);
  const { ino } = statSync(saved);
  expect(run()).toBe('first');
  expect(statSync(saved).ino).toBe(ino);

  writeFileSync(saved, readFileSync(saved, 'latin1').replace('first', 'wrong'), 'latin1');
  expect(run()).toBe('first');
  writeFileSync(file, 'module.exports = "other"');
  expect(run()).toBe('other');
  writeFileSync(saved, '');
  expect(run()).toBe('other');
});

test('a program runs although its cache cannot be written', () => {
  const { cache, run } = newProgram();
  writeFileSync(cache, 'not a folder');
  expect(run()).toBe('first');
});

test.runIf(process.getuid?.() === 0)('root leaves no cache in the installation of another user', () => {
  const { cache, file, run } = newProgram();
  chownSync(file, 12_345, 12_345);
  expect(run()).toBe('first');
  expect(existsSync(cache)).toBe(false);
});
