/** A log that 925ddaf8 wrote is continued in segments of version 2, and no segment mixes the two formats. */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { EntryKind, LogEntry } from '../../src/protocols/consensus/types.js';
import {
  decodeSegmentHeader,
  encodeSegmentHeader,
  type SegmentHeader,
} from '../../src/server/wal/log/segment-header.js';
import { FOLDER, openOn } from '../server/wal/log-model.js';
import { SimulatedDisk, seeded } from '../server/wal/simulated-disk.js';
import { filesLike, storedHome } from './stored-home.js';

const headerOf = (segment: Buffer): SegmentHeader => decodeSegmentHeader(segment) as SegmentHeader;

const shown = (entries: Iterable<LogEntry>): unknown[] =>
  Array.from(entries, ({ index, term, kind, data }) => [
    index,
    term,
    kind,
    Buffer.from(data).toString('hex'),
  ]);

const versionsOn = (disk: SimulatedDisk): number[] =>
  [...disk.files()]
    .filter(([path]) => path.endsWith('.wal'))
    .map(([, bytes]) => headerOf(bytes).version)
    .sort();

/** The newest segment of a node, without its unused megabytes. `append` adds two entries. */
async function oldLog() {
  const file = filesLike(await storedHome('925ddaf8-shards'), /n1.*\.wal$/).at(-1)!;
  const whole = readFileSync(file);
  const sizeBytes = whole.findLastIndex((byte) => byte !== 0) + 4096;
  const segment = whole.subarray(0, sizeBytes);
  const header = headerOf(segment);
  encodeSegmentHeader({ ...header, sizeBytes }).copy(segment);
  const newDisk = (): SimulatedDisk => {
    const disk = new SimulatedDisk();
    disk.put(join(FOLDER, basename(file)), Buffer.from(segment));
    return disk;
  };
  const open = (disk: SimulatedDisk) => openOn(disk, header.previous.index === 0 ? null : header.previous);
  const old = [...(await open(newDisk())).recovered.entries];
  const { index, term } = old.at(-1)!;
  const added = [1, 2].map(
    (step) => new LogEntry(index + step, term, EntryKind.Command, Buffer.from(`new ${step}`)),
  );
  const append = async (disk: SimulatedDisk) => {
    const { wal } = await open(disk);
    await new Promise<void>((done) => wal.append({ sequence: 1, hardState: null, entries: added }, done));
    return wal;
  };
  return { newDisk, open, append, old, all: [...old, ...added] };
}

test.each([
  ['in a new segment', false, [1, 2]],
  ['in the old format while the disk is full', true, [1]],
])('the log continues %s, and all of it is read back', async (_, isFull, versions) => {
  const { all, append, newDisk, open } = await oldLog();
  const disk = newDisk();
  const full = Object.assign(new Error('ENOSPC: simulated'), { code: 'ENOSPC' });
  disk.fault = (operation, path) =>
    isFull && operation === 'write' && path.endsWith('.wal.tmp') ? full : null;
  const wal = await append(disk);
  expect(shown(wal.read(all[0]!.index, all.at(-1)!.index))).toEqual(shown(all));
  await wal.close();
  expect(versionsOn(disk)).toEqual(versions);
  const { entries, loss } = (await open(disk.afterKill())).recovered;
  expect([loss, shown(entries)]).toEqual([null, shown(all)]);
});

test('the old entries survive a power loss at any step of the first write', async () => {
  const { all, append, newDisk, old, open } = await oldLog();
  const whole = newDisk();
  await append(whole);
  for (let step = 0; step <= whole.steps; step += 1) {
    const disk = newDisk();
    disk.stepsLeft = step;
    await Promise.race([append(disk), disk.powerIsOut]);
    const { entries } = (await open(disk.afterPowerLoss(seeded(step)))).recovered;
    expect([old.length, all.length], `step ${step}`).toContain(entries.length);
  }
});
