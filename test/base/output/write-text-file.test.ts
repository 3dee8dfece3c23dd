/** Texts reach every kind of file that a user may name, and a failure leaves the old file whole. */
import { execFile, execFileSync } from 'node:child_process';
import {
  chmodSync,
  closeSync,
  fstatSync,
  linkSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { writeTextFile } from '../../../src/base/output/write-text-file.js';
import { temporaryFolder } from '../../temporary-folder.js';

function oldFile(name = 'report'): string {
  const file = join(temporaryFolder(), name);
  writeFileSync(file, 'old text');
  return file;
}

test('a new file has the usual permissions, and a replaced one keeps its own, also behind a link', async () => {
  const file = oldFile();
  await writeTextFile(`${file}.new`, 'new');
  expect(statSync(`${file}.new`).mode).toBe(statSync(file).mode);
  chmodSync(file, 0o640);
  symlinkSync(file, `${file}.link`);
  await writeTextFile(`${file}.link`, 'new');
  expect([readFileSync(file, 'utf8'), statSync(file).mode & 0o777]).toEqual(['new', 0o640]);
  expect(lstatSync(`${file}.link`).isSymbolicLink()).toBe(true);
});

test.each(['new', 'a longer new text'])('all hard links of a file get the text "%s"', async (text) => {
  const file = oldFile();
  linkSync(file, `${file}.link`);
  await writeTextFile(file, text);
  expect(readFileSync(`${file}.link`, 'utf8')).toBe(text);
});

test('a file that can have no draft beside it is written in place', async () => {
  const file = oldFile('a'.repeat(250));
  await writeTextFile(file, 'new');
  expect(readFileSync(file, 'utf8')).toBe('new');
});

test('a named pipe gets the text, and stays a pipe', async () => {
  const pipe = join(temporaryFolder(), 'pipe');
  execFileSync('mkfifo', [pipe]);
  const [text] = await Promise.all([readFile(pipe, 'utf8'), writeTextFile(pipe, 'new')]);
  expect([text, statSync(pipe).isFIFO()]).toEqual(['new', true]);
});

test('a file that is named by its descriptor stays the file of that descriptor', async () => {
  const file = oldFile();
  const descriptor = openSync(file, 'w');
  await writeTextFile(`/dev/fd/${descriptor}`, 'new');
  expect(fstatSync(descriptor)).toMatchObject({ ino: statSync(file).ino, size: 3 });
  closeSync(descriptor);
});

test.each([
  ['renamed into place', 'page'],
  ['written in place', 'a'.repeat(250)],
])('a file that is %s stays whole if there is no room for the new text', async (_, name) => {
  const file = oldFile(name);
  const limited = 'ulimit -f 1; exec "$0" bin/run.js play election --html "$1"';
  await expect(promisify(execFile)('sh', ['-c', limited, process.execPath, file])).rejects.toMatchObject({
    code: 1,
    stderr: expect.stringContaining('EFBIG'),
  });
  expect([readFileSync(file, 'utf8'), readdirSync(dirname(file))]).toEqual(['old text', [name]]);
});
