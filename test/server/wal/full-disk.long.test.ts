/**
 * If the disk has no room for another segment, no data is lost, the log keeps running, and new space is
 * detected.
 */
import { expect, test } from 'vitest';
import { EntryKind, LogEntry } from '../../../src/protocols/consensus/types.js';
import { nodeClock } from '../../../src/server/wal/clock.js';
import { WriteAheadLog } from '../../../src/server/wal/log/write-ahead-log.js';
import { openOn } from './log-model.js';
import { SimulatedDisk } from './simulated-disk.js';

const SEGMENT_BYTES = 8192;
/** Four of them exceed a quarter of a segment, and nine more exceed the rest. */
const entry = (index: number) => new LogEntry(index, 1, EntryKind.Command, Buffer.alloc(600, String(index)));

function append(wal: WriteAheadLog, index: number): Promise<void> {
  return new Promise((done) =>
    wal.append({ sequence: index, hardState: null, entries: [entry(index)] }, done),
  );
}

/**
 * Rejects writes to new files; existing files keep their space. Returns a function that counts the rejected
 * writes.
 */
function fill(disk: SimulatedDisk): () => number {
  const fresh = new Set<string>();
  let refused = 0;
  disk.fault = (operation, path) => {
    if (operation === 'open') fresh.add(path);
    if (operation !== 'write' || !fresh.has(path)) return null;
    refused += 1;
    return Object.assign(new Error('ENOSPC: simulated'), { code: 'ENOSPC' });
  };
  return () => refused;
}

function free(disk: SimulatedDisk): void {
  disk.fault = () => null;
}

async function openFull(
  onFailure = (error: Error): void => expect.unreachable(error.message),
): Promise<{ disk: SimulatedDisk; wal: WriteAheadLog; refused: () => number }> {
  const disk = new SimulatedDisk();
  const { wal } = await openOn(disk, null, SEGMENT_BYTES, onFailure);
  await append(wal, 1);
  return { disk, wal, refused: fill(disk) };
}

test('without room for a spare segment, the log keeps running and retries until there is room', async () => {
  const { disk, wal } = await openFull();
  expect(wal.isShortOfRoom).toBe(false);
  for (let index = 2; index <= 6; index += 1) await append(wal, index);
  await expect.poll(() => wal.isShortOfRoom).toBe(true);
  // Pending writes still succeed, because the segment has room.
  await append(wal, 7);
  free(disk);
  await expect.poll(() => wal.isShortOfRoom).toBe(false);
  for (let index = 8; index <= 40; index += 1) await append(wal, index);
  await wal.close();
  const { recovered } = await openOn(disk, null, SEGMENT_BYTES);
  expect(recovered.entries).toHaveLength(40);
});

test('a batch that does not fit into the segment waits until there is room for another one', async () => {
  const { disk, wal, refused } = await openFull();
  let durable = 1;
  for (let index = 2; index <= 30; index += 1) void append(wal, index).then(() => (durable = index));
  await expect.poll(refused).toBeGreaterThan(4);
  expect(durable).toBeLessThan(30);
  // Leftover files from earlier attempts would fill the disk.
  expect(disk.files().size).toBeLessThan(4);
  free(disk);
  await expect.poll(() => durable).toBe(30);
  await wal.close();
  const { recovered } = await openOn(disk, null, SEGMENT_BYTES);
  expect([...recovered.entries].map(({ index }) => index)).toEqual(
    Array.from({ length: 30 }, (_, at) => at + 1),
  );
});

test('without room for a requested new segment, the log stays in the old one', async () => {
  const { disk, wal } = await openFull();
  await new Promise<void>((done) => wal.beginSegment(done));
  await append(wal, 2);
  free(disk);
  await wal.close();
  const { recovered } = await openOn(disk, null, SEGMENT_BYTES);
  expect(recovered.entries).toHaveLength(2);
});

test('a log that waits for room can be closed, with a disk failure', async () => {
  const failures: string[] = [];
  const { disk, wal, refused } = await openFull((error) => failures.push(error.message));
  let durable = 1;
  for (let index = 2; index <= 30; index += 1) void append(wal, index).then(() => (durable = index));
  await expect.poll(refused).toBeGreaterThan(2);
  await wal.close();
  expect(failures).toEqual([expect.stringMatching(/^The disk is full: could not preallocate/)]);
  free(disk);
  const { recovered } = await openOn(disk.afterKill(), null, SEGMENT_BYTES);
  expect(recovered.entries).toHaveLength(durable);
});

test('the log is short of room if too little is left after creating the spare segment', async () => {
  const { disk, wal } = await openFull();
  free(disk);
  disk.freeBytesLeft = SEGMENT_BYTES - 1;
  for (let index = 2; index <= 6; index += 1) await append(wal, index);
  await expect.poll(() => wal.isShortOfRoom).toBe(true);
  // Does not end as soon as one byte is free, or writes would alternate between accepted and rejected.
  disk.freeBytesLeft = 2 * SEGMENT_BYTES - 1;
  await append(wal, 7);
  await new Promise((resolve) => setTimeout(resolve, 1500));
  expect(wal.isShortOfRoom).toBe(true);
  disk.freeBytesLeft = 2 * SEGMENT_BYTES;
  await expect.poll(() => wal.isShortOfRoom).toBe(false);
  await wal.close();
});

test('any other failure of the spare segment stops the log', async () => {
  const disk = new SimulatedDisk();
  const failures: string[] = [];
  const { wal } = await openOn(disk, null, SEGMENT_BYTES, (error) => failures.push(error.message));
  let isFirst = true;
  disk.fault = (operation, path) => {
    if (operation === 'open' && path.endsWith('.tmp')) isFirst = false;
    return operation === 'write' && !isFirst
      ? Object.assign(new Error('EIO: simulated'), { code: 'EIO' })
      : null;
  };
  for (let index = 1; index <= 6; index += 1)
    wal.append({ sequence: index, hardState: null, entries: [entry(index)] }, () => {});
  await expect.poll(() => failures).toEqual([expect.stringContaining('EIO')]);
  await wal.close();
});

test('a check finds new room without waiting for the next retry', async () => {
  const disk = new SimulatedDisk();
  const timers = new Set<() => void>();
  const after = (_: number, action: () => void) => {
    timers.add(action);
    return () => timers.delete(action);
  };
  const { wal } = await WriteAheadLog.open('/data/log', {
    groupId: 1,
    snapshot: null,
    fileSystem: disk,
    segmentBytes: SEGMENT_BYTES,
    clock: { ...nodeClock, after },
  });
  await append(wal, 1);
  fill(disk);
  for (const freeBytes of [0, 2 * SEGMENT_BYTES]) {
    disk.freeBytesLeft = freeBytes;
    wal.checkDisk();
    while (wal.isShortOfRoom !== (freeBytes === 0)) await new Promise((resolve) => setImmediate(resolve));
  }
  expect(timers.size, 'the retry is still pending').toBe(1);
  await wal.close();
});
