import fs, {
  chownSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { replaceFile } from '../../../src/base/system/replace-file.js';

const mode = 0o600;

function oldFile(): string {
  const folder = mkdtempSync(join(tmpdir(), 'conclave-replace-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'file'), 'old');
  return join(folder, 'file');
}

it('the new content gets a file of its own, so a reader of the old one is not disturbed', () => {
  const file = oldFile();
  linkSync(file, `${file}-reader`);
  replaceFile(file, 'new', { mode, flush: true });
  expect(readFileSync(file, 'utf8')).toBe('new');
  expect(statSync(file).mode & 0o777).toBe(mode);
  expect(readFileSync(`${file}-reader`, 'utf8')).toBe('old');
});

it('a draft with a fixed suffix takes the place of one that a crash has left', () => {
  const file = oldFile();
  writeFileSync(`${file}.tmp`, 'half of a longer text');
  replaceFile(file, 'new', { mode, suffix: 'tmp' });
  expect(readFileSync(file, 'utf8')).toBe('new');
  expect(readdirSync(dirname(file))).toEqual(['file']);
});

it('a failure is thrown, and leaves no draft', () => {
  const file = oldFile();
  rmSync(file);
  mkdirSync(file);
  expect(() => replaceFile(file, 'new', { mode })).toThrow('EISDIR');
  expect(readdirSync(dirname(file))).toEqual(['file']);
});

it('a draft is not written through a link', () => {
  const file = oldFile();
  writeFileSync(`${file}-victim`, 'intact');
  symlinkSync(`${file}-victim`, `${file}.${process.pid}`);
  replaceFile(file, 'new', { mode });
  expect([file, `${file}-victim`].map((name) => readFileSync(name, 'utf8'))).toEqual(['new', 'intact']);
});

it.runIf(process.getuid?.() === 0)('root leaves a file with its owner only if asked to', () => {
  const file = oldFile();
  chownSync(file, 1234, 1235);
  replaceFile(file, 'new', { mode, keepsOwner: true });
  expect(statSync(file)).toMatchObject({ uid: 1234, gid: 1235 });
  replaceFile(file, 'newer', { mode });
  expect(statSync(file).uid).toBe(0);
});

it('text is synced before it replaces the old content', () => {
  const file = oldFile();
  const seen: string[] = [];
  const sync = vi.spyOn(fs, 'fsyncSync').mockImplementation(() => void seen.push(readFileSync(file, 'utf8')));
  syncBuiltinESMExports();
  onTestFinished(() => {
    sync.mockRestore();
    syncBuiltinESMExports();
  });
  replaceFile(file, 'new', { mode, flush: true });
  expect(seen).toEqual(['old']);
});
