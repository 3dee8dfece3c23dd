/** The cache of bytecode, in real processes, since V8 also caches scripts within a process. */
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { builtFile } from '../../../src/base/system/built-file.js';
import { temporaryFolder } from '../../temporary-folder.js';

const LAUNCHER = `const [, loader, folder, purpose] = process.argv;
process.stdout.write(new (require(loader).CachedBundle)(folder, purpose).require(folder + '/program.cjs'));`;
const IS_ROOT = process.getuid?.() === 0;

function newProgram() {
  const [installation, temporary] = [temporaryFolder(), temporaryFolder()];
  const folder = join(installation, 'bundle');
  const file = join(folder, 'program.cjs');
  mkdirSync(folder);
  writeFileSync(file, 'module.exports = "first"');
  const words = ['-e', LAUNCHER, builtFile('node', 'code-cache.cjs'), folder];
  return {
    file,
    installation,
    cache: join(installation, 'code-cache'),
    spare: join(temporary, `conclave-code-cache-${process.getuid?.()}`),
    run: (purpose = 'get') =>
      execFileSync(process.execPath, [...words, purpose], { encoding: 'utf8', env: { TMPDIR: temporary } }),
  };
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

test('bytecode is saved once for each purpose', () => {
  const { cache, run } = newProgram();
  const [first, second, ...later] = ['get', 'put', 'get', 'put'].map((purpose) => {
    run(purpose);
    return statSync(join(cache, readdirSync(cache)[0]!), { bigint: true }).mtimeNs;
  });
  expect(second).not.toBe(first);
  expect(later).toEqual([second, second]);
});

test('bytecode goes among the temporary files if the installation cannot take it', () => {
  const { cache, run, spare } = newProgram();
  writeFileSync(cache, 'not a folder');
  expect(run()).toBe('first');
  expect(readdirSync(spare)).toHaveLength(1);
});

test('a folder that others can write to is not used', () => {
  const { cache, run, spare } = newProgram();
  for (const folder of [cache, spare]) {
    mkdirSync(folder);
    chmodSync(folder, 0o777);
  }
  expect(run()).toBe('first');
  expect([...readdirSync(cache), ...readdirSync(spare)]).toEqual([]);
});

test('the bytecode of other versions is removed after a while', () => {
  const { cache, run } = newProgram();
  mkdirSync(cache);
  for (const name of ['old', 'recent']) writeFileSync(join(cache, name), '');
  utimesSync(join(cache, 'old'), 0, 0);
  run();
  expect(readdirSync(cache)).toEqual([expect.stringMatching(/^program/), 'recent']);
});

test.runIf(IS_ROOT)(
  'root uses neither the installation of another user, nor a folder that one has made',
  () => {
    const { cache, installation, run, spare } = newProgram();
    mkdirSync(spare);
    for (const folder of [installation, spare]) chownSync(folder, 12_345, 12_345);
    expect(run()).toBe('first');
    expect([existsSync(cache), readdirSync(spare)]).toEqual([false, []]);
  },
);
