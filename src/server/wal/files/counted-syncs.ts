/** A file system that counts syncs, the most expensive part of replication. */
import type { DiskFile, Done, FileSystem } from './file-system.js';
import { ForwardingFile, forwardingTo } from './forwarding.js';

export interface SyncCount {
  /** Durable writes, and syncs of files and folders. */
  syncs: number;
}

export function countSyncs(fileSystem: FileSystem, count: SyncCount): FileSystem {
  return {
    ...forwardingTo(fileSystem),
    open: async (path, mode) => new CountedFile(await fileSystem.open(path, mode), count),
    syncFolder: (folder) => {
      count.syncs += 1;
      return fileSystem.syncFolder(folder);
    },
  };
}

class CountedFile extends ForwardingFile {
  constructor(
    file: DiskFile,
    private readonly count: SyncCount,
  ) {
    super(file);
  }

  override writeDurably(data: Uint8Array, position: number, done: Done): void {
    this.count.syncs += 1;
    this.file.writeDurably(data, position, done);
  }

  override sync(): Promise<void> {
    this.count.syncs += 1;
    return this.file.sync();
  }
}
