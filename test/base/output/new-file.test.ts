import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  lstatSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { NewFile } from '../../../src/base/output/new-file.js';
import { temporaryFolder } from '../../temporary-folder.js';

async function write(name: string): Promise<void> {
  const file = await NewFile.create(name);
  await file.write([Buffer.from('new')]);
  await file.finish();
}

test.each([0o644, 0o664, 0o400])('a file that is replaced keeps its owner and the mode %d', async (mode) => {
  const file = join(temporaryFolder(), 'keys');
  writeFileSync(file, 'old');
  chmodSync(file, mode);
  if (process.getuid?.() === 0) chownSync(file, 1234, 5678);
  const { gid, mode: before, uid } = statSync(file);
  await write(file);
  expect(statSync(file)).toMatchObject({ gid, mode: before, uid, size: 3 });
});

test('a link stays a link, also if its file does not exist yet; only the owner can read that file', async () => {
  const folder = temporaryFolder();
  const [link, file] = [join(folder, 'link'), join(folder, 'keys')];
  symlinkSync('keys', link);
  await write(link);
  expect([readFileSync(file, 'utf8'), statSync(file).mode & 0o777]).toEqual(['new', 0o600]);
  chmodSync(file, 0o644);
  await write(link);
  expect([lstatSync(link).isSymbolicLink(), statSync(file).mode & 0o777]).toEqual([true, 0o644]);
});

test('a link to itself is explained', async () => {
  const link = join(temporaryFolder(), 'link');
  symlinkSync('link', link);
  await expect(write(link)).rejects.toMatchObject({ code: 'FILE_FAILED' });
});

test('the draft of a process that was killed is deleted, and no other file', async () => {
  const folder = temporaryFolder();
  const ended = spawnSync('true').pid;
  const others = [
    `keys.${ended}.part`,
    `keys.conclave-${process.ppid}.part`,
    `keys.conclave-${ended}.part.gz`,
    `more.conclave-${ended}.part`,
  ];
  for (const name of [...others, `keys.conclave-${ended}.part`]) writeFileSync(join(folder, name), 'old');
  const file = await NewFile.create(join(folder, 'keys'));
  expect(readdirSync(folder).sort()).toEqual([...others, `keys.conclave-${process.pid}.part`].sort());
  await file.discard();
});
