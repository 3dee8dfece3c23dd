import { expect, it } from 'vitest';
import type { DiskFile, Done, FileSystem } from '../../../../src/server/wal/files/file-system.js';
import { preallocate } from '../../../../src/server/wal/log/preallocate.js';

const SIZE_BYTES = 5_000_001;

/** A disk on which the test completes each write of the one file. */
function slowDisk() {
  const pending: { readonly bytes: number; readonly position: number; readonly done: Done }[] = [];
  const calls: string[] = [];
  const file = {
    write: (data: Uint8Array, position: number, done: Done) =>
      pending.push({ bytes: data.length, position, done }),
    sync: async () => calls.push('sync'),
    close: async () => calls.push('close'),
  } as unknown as DiskFile;
  const fileSystem = {
    open: async () => file,
    remove: async () => calls.push('remove'),
  } as unknown as FileSystem;
  return { pending, calls, fileSystem };
}

it('fills the whole file, each part once, and syncs it afterwards', async () => {
  const { calls, fileSystem, pending } = slowDisk();
  const filled = preallocate(fileSystem, '/segment', SIZE_BYTES);
  let end = 0;
  while (end < SIZE_BYTES) {
    await expect.poll(() => pending.length).toBeGreaterThan(0);
    expect(calls).toEqual([]);
    for (const { bytes, done, position } of pending.splice(0)) {
      expect(position).toBe(end);
      end += bytes;
      done(null);
    }
  }
  await filled;
  expect([end, calls]).toEqual([SIZE_BYTES, ['sync']]);
});

it('syncs in steps while the log continues, so that no batch waits behind the whole file', async () => {
  const { calls, fileSystem, pending } = slowDisk();
  const filled = preallocate(fileSystem, '/segment', SIZE_BYTES, true);
  for (const syncs of [0, 1, 2]) {
    await expect.poll(() => pending.length).toBeGreaterThan(0);
    expect(calls).toHaveLength(syncs);
    for (const { done } of pending.splice(0)) done(null);
  }
  await filled;
  expect(calls).toEqual(['sync', 'sync', 'sync']);
});

it('does not close the file before all writes are over, even if one has failed', async () => {
  const { calls, fileSystem, pending } = slowDisk();
  const filled = preallocate(fileSystem, '/segment', SIZE_BYTES);
  const failed = expect(filled).rejects.toThrow('The disk is full');
  await expect.poll(() => pending.length).toBeGreaterThan(1);
  const [first, ...others] = pending.splice(0);
  first?.done(Object.assign(new Error('ENOSPC: simulated'), { code: 'ENOSPC' }));
  await new Promise((resolve) => setImmediate(resolve));
  expect(calls).toEqual([]);
  for (const { done } of others) done(null);
  await failed;
  expect(calls).toEqual(['close', 'remove']);
});
