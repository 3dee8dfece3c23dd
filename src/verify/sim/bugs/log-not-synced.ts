/**
 * Reports a batch of the log as written before it is synced: one sync follows for several batches, as in
 * stores that flush in the background.
 */
import type { DiskFile, Done, FileSystem } from '../../../server/wal/files/file-system.js';
import { BATCHES_START } from '../../../server/wal/log/durable-mark.js';
import type { PlantedBug } from './planted-bug.js';

const BATCHES_PER_SYNC = 8;

/** Changes only the sync of batches. */
class LazilySyncedFile implements DiskFile {
  private batches = 0;

  constructor(private readonly file: DiskFile) {}

  writeDurably(data: Uint8Array, position: number, done: Done): void {
    const isBatch = position >= BATCHES_START;
    if (isBatch) this.batches += 1;
    // The caller reuses its buffer.
    const copy = new Uint8Array(data);
    if (isBatch && this.batches % BATCHES_PER_SYNC !== 0) this.file.write(copy, position, done);
    else this.file.writeDurably(copy, position, done);
  }

  write(data: Uint8Array, position: number, done: Done): void {
    this.file.write(data, position, done);
  }

  writeSync(data: Uint8Array, position: number): void {
    this.file.writeSync(data, position);
  }

  sync(): Promise<void> {
    return this.file.sync();
  }

  read(target: Uint8Array, position: number): Promise<number> {
    return this.file.read(target, position);
  }

  readSync(target: Uint8Array, position: number): number {
    return this.file.readSync(target, position);
  }

  sizeBytes(): Promise<number> {
    return this.file.sizeBytes();
  }

  async close(): Promise<void> {
    if (this.batches > 0) await this.file.sync();
    await this.file.close();
  }
}

function lazilySynced(disk: FileSystem): FileSystem {
  return {
    open: async (path, mode) => new LazilySyncedFile(await disk.open(path, mode)),
    list: (folder) => disk.list(folder),
    rename: (from, to) => disk.rename(from, to),
    remove: (path) => disk.remove(path),
    bootId: () => disk.bootId(),
    freeBytes: (folder) => disk.freeBytes(folder),
    syncFolder: (folder) => disk.syncFolder(folder),
  };
}

export const logNotSynced: PlantedBug = {
  name: 'log-not-synced',
  title: 'a batch of the log counts as written once it is in the page cache, before it is synced',
  story:
    'A node acknowledges data that is only in the page cache. When the power fails, some of its sectors ' +
    'are on disk and others are not, so the log has a hole in the middle. The node cannot determine ' +
    'what it acknowledged, and its log refuses to open.',
  source: 'etcd #14143 (entries lost without fsync)',
  seedsMax: 1,
  wrapDisk: lazilySynced,
};
