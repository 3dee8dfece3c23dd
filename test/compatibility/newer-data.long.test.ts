/** Data of a newer version is refused by name, is left untouched, and is never called damaged. */
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { crc32 } from 'node:zlib';
import { expect, test } from 'vitest';
import {
  type BinaryFormat,
  FORMATS,
  type FormatName,
  magicOf,
} from '../../src/contracts/versions/formats.js';
import { NewerFormatError } from '../../src/contracts/versions/newer-format.js';
import { type EntryKind, LogEntry } from '../../src/protocols/consensus/types.js';
import { examineData } from '../../src/server/wal/examine-data.js';
import { encodeBatch } from '../../src/server/wal/log/batch.js';
import { BATCHES_START } from '../../src/server/wal/log/durable-mark.js';
import type { Conclave } from '../commands/conclave.js';
import { openOn } from '../server/wal/log-model.js';
import { SimulatedDisk } from '../server/wal/simulated-disk.js';
import { readJson } from './stored-folder.js';
import { filesLike, storedHome } from './stored-home.js';

const sealHeader = (bytes: Buffer, start: number, length: number): unknown =>
  bytes.writeUInt32LE(crc32(bytes.subarray(start + 4, start + length)), start);

function sealContent(bytes: Buffer): void {
  bytes.writeUInt32LE(crc32(bytes.subarray(bytes.readUInt32LE(12), -20)), bytes.length - 12);
  bytes.writeUInt32LE(crc32(bytes.subarray(-20, -4)), bytes.length - 4);
}

/** Each format with its engine, its files, and a function that corrects their checksums. */
const BINARY: readonly [BinaryFormat, string, RegExp, (bytes: Buffer) => unknown][] = [
  ['log', 'raft', /\.wal$/, (bytes) => sealHeader(bytes, 0, 512)],
  ['durableMark', 'paxos', /\.wal$/, (bytes) => sealHeader(bytes, 512, 64)],
  ['snapshot', 'raft', /\.snapshot$/, (bytes) => sealHeader(bytes, 0, bytes.readUInt32LE(12))],
  ['store', 'raft', /\.snapshot$/, sealContent],
  ['registers', 'paxos', /\.snapshot$/, sealContent],
];

function raiseBinary(file: string, format: BinaryFormat, seal: (bytes: Buffer) => unknown): void {
  const bytes = readFileSync(file);
  bytes.write('9', bytes.indexOf(FORMATS[format].magic) + magicOf(format).length - 1);
  seal(bytes);
  writeFileSync(file, bytes);
}

/** A binary format has only one digit for its version, so these tests use 9 unless a format has reached that. */
const newerVersion = (format: FormatName): number => Math.max(9, FORMATS[format].version + 1);

function raiseJson(file: string, format: FormatName): void {
  writeFileSync(file, JSON.stringify({ version: newerVersion(format), moved: readJson(file) }));
}

async function expectRefusal(conclave: Conclave, format: FormatName, ...command: string[]): Promise<void> {
  const { code, message, hint } = await conclave.failure(...command);
  expect(`${code} ${message}`).toMatch(
    new RegExp(`^${FORMATS[format].code} .*${FORMATS[format].title} format ${newerVersion(format)}`, 's'),
  );
  expect(message + hint).not.toMatch(/damage|wipe|rebuild/);
}

async function expectUntouched(conclave: Conclave, format: FormatName, pattern: RegExp): Promise<void> {
  const stamps = (): unknown => filesLike(conclave, pattern).map((file) => [file, statSync(file).mtimeMs]);
  const before = stamps();
  await expectRefusal(conclave, format, 'node', 'start', 'n3');
  if (format !== 'durableMark' && format !== 'registers')
    await expectRefusal(conclave, format, 'node', 'rebuild', 'n3', '--yes');
  const { stdout, code } = await conclave.run(['doctor', '--fix']);
  expect([code, stdout]).toEqual([1, expect.stringContaining('newer data')]);
  expect(stdout + (await conclave.run(['ls'])).stdout).not.toMatch(/damage|wipe|rebuild/);
  expect(stamps()).toEqual(before);
}

test.each(BINARY)('a node with a newer %s is left alone', async (format, engine, pattern, seal) => {
  const conclave = await storedHome(`7a08f8db-${engine}`);
  for (const file of filesLike(conclave, pattern)) raiseBinary(file, format, seal);
  await expectUntouched(conclave, format, /\/n3\//);
  if (format === 'log') await expectRefusal(conclave, format, 'up');
});

test.each(BINARY)(
  'a higher version of the %s with a wrong checksum is damage',
  async (format, engine, pattern) => {
    const [file] = filesLike(await storedHome(`7a08f8db-${engine}`), pattern);
    raiseBinary(file, format, () => undefined);
    expect(await examineData(join(file, '../..'))).toHaveProperty('reason');
  },
);

test.each<[FormatName, RegExp]>([
  ['cluster', /cluster.json/],
  ['node', /node.json/],
  ['fault', /faults.*json/],
])('a newer %s file is left alone', async (format, pattern) => {
  const conclave = await storedHome('7a08f8db-raft');
  for (const file of filesLike(conclave, pattern)) raiseJson(file, format);
  await expectUntouched(conclave, format, pattern);
});

test('a node of a newer cluster version is left alone', async () => {
  const conclave = await storedHome('7a08f8db-raft');
  writeFileSync(
    join(conclave.home.nodeFolder('default', 'n3'), `data/cluster-version-${newerVersion('clusterVersion')}`),
    '',
  );
  await expectUntouched(conclave, 'clusterVersion', /\/n3\//);
});

test('an intact last batch with an unknown kind of entry is not cut off as a torn write', async () => {
  const disk = new SimulatedDisk();
  await openOn(disk, null);
  const [, segment] = [...disk.files()].find(([path]) => path.endsWith('.wal')) ?? expect.unreachable();
  const entries = [new LogEntry(1, 1, 99 as EntryKind, Buffer.from('future'))];
  const place = { version: 2, groupId: 1, salt: segment.subarray(56, 64), position: BATCHES_START };
  encodeBatch(segment.subarray(BATCHES_START), { sequence: 1, hardState: null, reset: null, entries }, place);
  await expect(openOn(disk.afterKill(), null)).rejects.toThrow(NewerFormatError);
});

test.each<[FormatName, RegExp, (file: string) => string[]]>([
  ['settings', /settings.json/, () => ['config', 'set', 'nodes', '3']],
  ['ring', /ring.json/, (file) => ['ring', 'diff', '--nodes', 'a,b', '--to', file]],
  ['plan', /plan.json/, (file) => ['sim', 'replay', '--plan', file]],
  ['run', /result.json/, (file) => ['torture', 'recheck', dirname(file)]],
])('a newer %s file is refused', async (format, pattern, command) => {
  const conclave = await storedHome('7a08f8db-files');
  const [file] = filesLike(conclave, pattern);
  raiseJson(file, format);
  await expectRefusal(conclave, format, ...command(file));
  await conclave.run(['doctor', '--fix']);
  expect(readJson(file).version).toBe(newerVersion(format));
});
