/** Faults of a real disk: what fails, what is late, and what still works. */
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { DiskRule } from '../../../../src/contracts/faults/disk-rule.js';
import { DiskFaults } from '../../../../src/server/node/faults/disk-faults.js';
import type { DiskFile, Done } from '../../../../src/server/wal/files/file-system.js';
import { nodeFileSystem } from '../../../../src/server/wal/files/node-file-system.js';
import { temporaryFolder } from '../../../temporary-folder.js';

const FULL: DiskRule = { type: 'full' };
const FAILING: DiskRule = { type: 'failing' };
const PAGE = Buffer.alloc(4096, 'a');
const EIO = expect.objectContaining({ code: 'EIO' });
const ENOSPC = expect.objectContaining({ code: 'ENOSPC' });

/** Resolves with the error of a write; null on success. */
const outcome = (start: (done: Done) => void): Promise<Error | null> => new Promise(start);

/** A file of one page on a disk without faults. */
async function openFile(): Promise<{ faults: DiskFaults; folder: string; path: string; file: DiskFile }> {
  const folder = temporaryFolder();
  const path = join(folder, 'file');
  const faults = new DiskFaults();
  const file = await faults.wrap(nodeFileSystem).open(path, 'create');
  onTestFinished(() => file.close());
  expect(await outcome((done) => file.write(PAGE, 0, done))).toBeNull();
  return { faults, folder, path, file };
}

it('a full disk takes writes where there is already data, and no others', async () => {
  const { faults, file, folder } = await openFile();
  const disk = faults.wrap(nodeFileSystem);
  faults.set([FULL]);
  expect(await outcome((done) => file.writeDurably(PAGE, 0, done))).toBeNull();
  expect(await outcome((done) => file.writeDurably(PAGE, 1, done))).toEqual(ENOSPC);
  expect(await outcome((done) => file.write(PAGE, 4096, done))).toEqual(ENOSPC);
  file.writeSync(PAGE.subarray(1), 1);
  expect(() => file.writeSync(PAGE, 1)).toThrow(/^ENOSPC: no space left on device \(injected fault\)$/);
  expect(await disk.freeBytes(folder)).toBe(0);
  expect(await file.read(Buffer.alloc(10), 0)).toBe(10);
  const created = await disk.open(join(folder, 'new'), 'create');
  expect(await outcome((done) => created.write(PAGE, 0, done))).toEqual(ENOSPC);
  await created.close();
  faults.set([]);
  expect(await outcome((done) => file.write(PAGE, 4096, done))).toBeNull();
  expect(await disk.freeBytes(folder)).toBeGreaterThan(0);
});

it('knows the space of a file that was written before', async () => {
  const { faults, path } = await openFile();
  const again = await faults.wrap(nodeFileSystem).open(path, 'modify');
  faults.set([FULL]);
  expect(await outcome((done) => again.write(PAGE, 0, done))).toBeNull();
  expect(await outcome((done) => again.write(PAGE, 1, done))).toEqual(ENOSPC);
  await again.close();
});

it('on a failing disk, everything but closing fails', async () => {
  const { faults, file, folder, path } = await openFile();
  const disk = faults.wrap(nodeFileSystem);
  faults.set([FAILING]);
  expect(await outcome((done) => file.write(PAGE, 0, done))).toEqual(EIO);
  expect(await outcome((done) => file.writeDurably(PAGE, 0, done))).toEqual(EIO);
  expect(() => file.writeSync(PAGE, 0)).toThrow(/^EIO/);
  expect(() => file.readSync(PAGE, 0)).toThrow(/^EIO/);
  const operations: readonly (() => Promise<unknown>)[] = [
    () => file.read(Buffer.alloc(10), 0),
    () => file.sync(),
    () => disk.open(path, 'read'),
    () => disk.list(folder),
    () => disk.rename(path, `${path}.2`),
    () => disk.remove(path),
    () => disk.syncFolder(folder),
    () => disk.freeBytes(folder),
  ];
  for (const operation of operations) await expect(operation()).rejects.toEqual(EIO);
  faults.set([]);
  expect(await file.read(Buffer.alloc(10), 0)).toBe(10);
});

it('a slow disk delays each write and each sync, but no read', async () => {
  const { faults, file, folder } = await openFile();
  const disk = faults.wrap(nodeFileSystem);
  faults.set([
    { type: 'slow', delayMs: 3000 },
    { type: 'slow', delayMs: 2000 },
  ]);
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const slow: readonly (() => Promise<unknown>)[] = [
    () => outcome((done) => file.write(PAGE, 0, done)),
    () => outcome((done) => file.writeDurably(PAGE, 0, done)),
    () => file.sync(),
    () => disk.syncFolder(folder),
  ];
  // The number of fake timers would also count those that other code in this process starts.
  const delay = vi.spyOn(faults as unknown as { delay(): void }, 'delay');
  for (const operation of slow) {
    delay.mockClear();
    let isDone = false;
    const done = operation().then(() => {
      isDone = true;
    });
    while (delay.mock.calls.length === 0) await new Promise((resolve) => setImmediate(resolve));
    await vi.advanceTimersByTimeAsync(4999);
    expect(isDone).toBe(false);
    await vi.advanceTimersByTimeAsync(1);
    await done;
  }
  expect(await file.read(Buffer.alloc(10), 0)).toBe(10);
});

it('healing a slow disk completes the writes and syncs that it was delaying', async () => {
  const { faults, file } = await openFile();
  faults.set([{ type: 'slow', delayMs: 3_600_000 }]);
  const [started, cleared] = [vi.spyOn(globalThis, 'setTimeout'), vi.spyOn(globalThis, 'clearTimeout')];
  onTestFinished(() => void vi.restoreAllMocks());
  // Other code in this process may start timers too.
  const timers = () => started.mock.results.filter((_, at) => started.mock.calls[at]?.[1] === 3_600_000);
  const delayed = [outcome((done) => file.writeDurably(PAGE, 0, done)), file.sync()];
  while (timers().length < 2) await new Promise((resolve) => setImmediate(resolve));
  faults.set([]);
  expect(await Promise.all(delayed)).toEqual([null, undefined]);
  for (const { value } of timers()) expect(cleared.mock.calls.flat()).toContain(value);
});
