import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { makeFolder } from '../../../src/base/system/make-folder.js';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'conclave-folder-'));
});
afterEach(() => rmSync(root, { recursive: true }));

it('creates a folder and its parents, which only the owner may enter', () => {
  makeFolder(join(root, 'a', 'b', 'c'));
  makeFolder(join(root, 'a', 'b', 'c'));
  expect(statSync(join(root, 'a', 'b', 'c')).mode & 0o777).toBe(0o700);
});

it('throws if a parent is a file', () => {
  writeFileSync(join(root, 'file'), '');
  expect(() => makeFolder(join(root, 'file', 'below'))).toThrow(/ENOTDIR/);
});

it.runIf(process.platform === 'linux')('throws where no folder can be created, and does not hang', () => {
  expect(() => makeFolder('/proc/conclave/home')).toThrow(/cannot write to/);
});
