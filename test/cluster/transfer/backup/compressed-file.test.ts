import { createReadStream, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32, gunzipSync, gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { ArchiveFile } from '../../../../src/cluster/transfer/backup/archive-file.js';
import { createBackupFile } from '../../../../src/cluster/transfer/backup/run-backup.js';
import { withCheckedData } from '../../../../src/cluster/transfer/data/data-files.js';
import { ArchiveWriter } from '../../../../src/contracts/archive/archive-writer.js';
import { temporaryFolder } from '../../../temporary-folder.js';

const { signal } = new AbortController();
const DESCRIPTION = {
  cluster: 'shop',
  engine: 'raft',
  savedAt: '2026-01-05T10:00:00.000Z',
  index: 1,
  term: 1,
} as const;

async function saved(name: string): Promise<Buffer> {
  const path = join(temporaryFolder(), name);
  const file = await createBackupFile(path);
  const writer = new ArchiveWriter(crc32);
  await file.write(writer.begin(DESCRIPTION));
  await file.write(writer.end());
  await file.finish();
  const bytes = readFileSync(path);
  expect(file.length).toBe(bytes.length);
  return bytes;
}

function fileWith(bytes: Buffer, name = 'night.gz'): string {
  const path = join(temporaryFolder(), name);
  writeFileSync(path, bytes);
  return path;
}

async function checked(opening: Promise<ArchiveFile>): Promise<unknown> {
  const file = await opening;
  return file.check(signal, () => undefined).finally(() => file.close());
}

function imported(path: string): Promise<string> {
  const options = { cluster: 'shop', timeoutMs: 1, signal };
  return withCheckedData([path], { engine: 'raft' }, options, async () => 'passed');
}

test('a backup named .gz unpacks to the bytes of a plain one', async () => {
  expect(gunzipSync(await saved('night.gz'))).toEqual(await saved('night.backup'));
});

test.each([
  ['a compressed backup', 'night.gz', 'night.gz'],
  ['a compressed backup with another name', 'night.gz', 'night.backup'],
  ['a plain backup named .gz, as earlier releases wrote it', 'night.backup', 'night.gz'],
])('%s is read from a file, from a pipe, and as data', async (_, written, renamed) => {
  const path = fileWith(await saved(written), renamed);
  expect(await checked(ArchiveFile.open(path))).toMatchObject(DESCRIPTION);
  expect(await checked(ArchiveFile.receive('Pipe', createReadStream(path)))).toMatchObject(DESCRIPTION);
  expect(await imported(path)).toBe('passed');
});

test('a compressed backup is refused if it is cut off within a member of gzip, or between two', async () => {
  const bytes = await saved('night.gz');
  const path = fileWith(bytes);
  const codes = new Set<unknown>();
  const lastMember = bytes.lastIndexOf(bytes.subarray(0, 3));
  for (const length of [2, 20, 80, lastMember, bytes.length - 1]) {
    writeFileSync(path, bytes.subarray(0, length));
    codes.add(await checked(ArchiveFile.open(path)).catch(({ code }) => code));
  }
  expect([...codes]).toEqual(['BACKUP_DAMAGED']);
});

test('a damaged compressed backup is refused by its name', async () => {
  const bytes = await saved('night.gz');
  const path = fileWith(bytes.fill(0, 60, 70));
  await expect(checked(ArchiveFile.open(path))).rejects.toThrow(`Cannot decompress ${path}`);
  await expect(imported(path)).rejects.toThrow('Nothing was changed.');
});

test('another compressed file is refused without being unpacked', async () => {
  const file = await ArchiveFile.open(fileWith(gzipSync('SET a 1\n'.repeat(100_000))));
  expect(file.length).toBeLessThan(1000);
  await expect(checked(Promise.resolve(file))).rejects.toMatchObject({ code: 'NOT_A_BACKUP' });
});

test('a compressed backup that is given up leaves no file', async () => {
  const folder = temporaryFolder();
  const file = await createBackupFile(join(folder, 'night.gz'));
  await file.write(new ArchiveWriter(crc32).begin(DESCRIPTION));
  await file.discard();
  expect(readdirSync(folder)).toEqual([]);
});
