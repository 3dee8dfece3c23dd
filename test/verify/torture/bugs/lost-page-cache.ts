/**
 * Lets the loss of a process be as bad as a power failure. What a node has written but not synced stays in its own
 * memory, so SIGKILL destroys it; the page cache of the operating system would keep it.
 */
import { randomUUID } from 'node:crypto';
import type { DiskFile, Done, FileSystem } from '../../../../src/server/wal/files/file-system.js';

interface Write {
  readonly file: DiskFile;
  readonly data: Uint8Array;
  readonly position: number;
}

/** The unsynced writes of one file, which may be open several times. */
class Pages {
  private writes: Write[] = [];

  add(write: Write): void {
    // The caller reuses its buffer.
    this.writes.push({ ...write, data: new Uint8Array(write.data) });
  }

  /** An operating system may do this at any time. Here, it happens only when the file is synced, read or closed. */
  writeBack(): void {
    for (const { data, file, position } of this.writes) file.writeSync(data, position);
    this.writes = [];
  }
}

class CachedFile implements DiskFile {
  constructor(
    private readonly file: DiskFile,
    private readonly pages: Pages,
  ) {}

  write(data: Uint8Array, position: number, done: Done): void {
    this.writeSync(data, position);
    setImmediate(done, null);
  }

  writeDurably(data: Uint8Array, position: number, done: Done): void {
    this.pages.writeBack();
    this.file.writeDurably(data, position, done);
  }

  writeSync(data: Uint8Array, position: number): void {
    this.pages.add({ file: this.file, data, position });
  }

  sync(): Promise<void> {
    this.pages.writeBack();
    return this.file.sync();
  }

  read(target: Uint8Array, position: number): Promise<number> {
    this.pages.writeBack();
    return this.file.read(target, position);
  }

  readSync(target: Uint8Array, position: number): number {
    this.pages.writeBack();
    return this.file.readSync(target, position);
  }

  sizeBytes(): Promise<number> {
    this.pages.writeBack();
    return this.file.sizeBytes();
  }

  close(): Promise<void> {
    this.pages.writeBack();
    return this.file.close();
  }
}

export function losingPageCache(disk: FileSystem): FileSystem {
  const pagesByPath = new Map<string, Pages>();
  // Each process begins after a power failure.
  const boot = randomUUID();
  return {
    open: async (path, mode) => {
      const pages = (mode === 'create' ? undefined : pagesByPath.get(path)) ?? new Pages();
      pagesByPath.set(path, pages);
      return new CachedFile(await disk.open(path, mode), pages);
    },
    rename: async (from, to) => {
      await disk.rename(from, to);
      pagesByPath.set(to, pagesByPath.get(from) ?? new Pages());
      pagesByPath.delete(from);
    },
    remove: async (path) => {
      await disk.remove(path);
      pagesByPath.delete(path);
    },
    bootId: async () => boot,
    list: (folder) => disk.list(folder),
    freeBytes: (folder) => disk.freeBytes(folder),
    syncFolder: (folder) => disk.syncFolder(folder),
  };
}
