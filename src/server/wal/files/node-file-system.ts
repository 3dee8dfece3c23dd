/**
 * The file system of the operating system. On Linux, batches are written through a descriptor opened with
 * O_DSYNC, "as though each write were followed by fdatasync" (open(2)): one trip through the thread pool
 * instead of two. Elsewhere it is a write, then fdatasync, which on macOS flushes the drive's cache.
 */
import {
  close,
  constants,
  fdatasync,
  fsync,
  mkdir,
  open,
  read,
  readdir,
  readSync,
  rename,
  fstat as stat,
  statfs,
  unlink,
  write,
  writeSync,
} from 'node:fs';
import { promisify } from 'node:util';
import { readBootId } from './boot-id.js';
import type { DiskFile, Done, FileSystem, ReadOnlyFileSystem } from './file-system.js';

const openDescriptor = promisify(open);
const closeDescriptor = promisify(close);
const syncDescriptor = promisify(fsync);
const WRITES_ARE_DURABLE = process.platform === 'linux' ? constants.O_DSYNC : 0;

/** A longer write would hold up the event loop for more than its trip through the thread pool takes. */
const DIRECT_BYTES_MAX = 256 * 1024;

/** Reports the end of a write, and must not do so before it has returned. */
type Soon = (action: () => void) => void;

class NodeFile implements DiskFile {
  constructor(
    private readonly descriptor: number,
    /**
     * Its writes are durable on return where the platform supports that; null for files opened for reading.
     */
    private readonly durableDescriptor: number | null,
  ) {}

  write(data: Uint8Array, position: number, done: Done): void {
    writeAll(this.descriptor, data, position, done);
  }

  writeDurably(data: Uint8Array, position: number, done: Done): void {
    const descriptor = this.durableDescriptor ?? this.descriptor;
    writeAll(descriptor, data, position, (error) => {
      if (error !== null || WRITES_ARE_DURABLE !== 0) done(error);
      else fdatasync(descriptor, done);
    });
  }

  writeSync(data: Uint8Array, position: number): void {
    for (let written = 0; written < data.length;) {
      const bytes = writeSync(this.descriptor, data, written, data.length - written, position + written);
      if (bytes === 0) throw new Error('no bytes were written');
      written += bytes;
    }
  }

  sync(): Promise<void> {
    return syncDescriptor(this.descriptor);
  }

  async read(target: Uint8Array, position: number): Promise<number> {
    let filled = 0;
    while (filled < target.length) {
      const bytes = await readSome(this.descriptor, target, filled, position + filled);
      if (bytes === 0) break;
      filled += bytes;
    }
    return filled;
  }

  readSync(target: Uint8Array, position: number): number {
    let filled = 0;
    while (filled < target.length) {
      const bytes = readSync(this.descriptor, target, filled, target.length - filled, position + filled);
      if (bytes === 0) break;
      filled += bytes;
    }
    return filled;
  }

  async sizeBytes(): Promise<number> {
    const found = await promisify(stat)(this.descriptor);
    return found.size;
  }

  async close(): Promise<void> {
    if (this.durableDescriptor !== null) await closeDescriptor(this.durableDescriptor);
    await closeDescriptor(this.descriptor);
  }
}

/** A short write to the page cache is quick, so it needs no thread pool. */
class DirectFile extends NodeFile {
  constructor(
    descriptor: number,
    durableDescriptor: number | null,
    private readonly soon: Soon,
  ) {
    super(descriptor, durableDescriptor);
  }

  override write(data: Uint8Array, position: number, done: Done): void {
    if (data.length > DIRECT_BYTES_MAX) {
      super.write(data, position, done);
      return;
    }
    let failure: Error | null = null;
    try {
      this.writeSync(data, position);
    } catch (error) {
      failure = error instanceof Error ? error : new Error(String(error));
    }
    this.soon(() => done(failure));
  }
}

/** What it calls durable is only in the page cache, so it survives the process but not the machine. */
class UnsyncedFile extends DirectFile {
  override writeDurably(data: Uint8Array, position: number, done: Done): void {
    this.write(data, position, done);
  }

  override async sync(): Promise<void> {}
}

/** The operating system may write fewer bytes than requested, for example when the disk is nearly full. */
function writeAll(descriptor: number, data: Uint8Array, position: number, done: Done): void {
  write(descriptor, data, 0, data.length, position, (error, written) => {
    if (error !== null) done(error);
    else if (written === data.length) done(null);
    else if (written === 0) done(new Error('no bytes were written'));
    else writeAll(descriptor, data.subarray(written), position + written, done);
  });
}

function readSome(descriptor: number, target: Uint8Array, offset: number, position: number): Promise<number> {
  return new Promise((resolve, reject) => {
    read(descriptor, target, offset, target.length - offset, position, (error, bytes) => {
      if (error === null) resolve(bytes);
      else reject(error);
    });
  });
}

const FLAGS = {
  create: constants.O_RDWR | constants.O_CREAT | constants.O_TRUNC,
  modify: constants.O_RDWR,
  read: constants.O_RDONLY,
};

const bootId = async (): Promise<string | null> => readBootId();

/** For inspecting the folder of a stopped node. A missing folder is not created and counts as empty. */
export const readOnlyNodeFileSystem: ReadOnlyFileSystem = {
  async open(path) {
    return new NodeFile(await openDescriptor(path, FLAGS.read), null);
  },

  async list(folder) {
    try {
      return await promisify(readdir)(folder);
    } catch (error) {
      if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return [];
      throw error;
    }
  },

  bootId,
};

async function openDescriptors(path: string, mode: keyof typeof FLAGS): Promise<[number, number | null]> {
  const descriptor = await openDescriptor(path, FLAGS[mode], 0o600);
  if (mode === 'read') return [descriptor, null];
  return [descriptor, await openDescriptor(path, constants.O_WRONLY | WRITES_ARE_DURABLE)];
}

export const nodeFileSystem: FileSystem = {
  async open(path, mode) {
    return new NodeFile(...(await openDescriptors(path, mode)));
  },

  async list(folder) {
    await promisify(mkdir)(folder, { recursive: true, mode: 0o700 });
    return promisify(readdir)(folder);
  },

  rename: promisify(rename),
  remove: promisify(unlink),

  bootId,

  async freeBytes(folder) {
    const { bavail, bsize } = await promisify(statfs)(folder);
    return bavail * bsize;
  },

  async syncFolder(folder) {
    const descriptor = await openDescriptor(folder, constants.O_RDONLY);
    try {
      await syncDescriptor(descriptor);
    } finally {
      await closeDescriptor(descriptor);
    }
  },
};

/** For a log that is synced in the background, whose writes wait for nothing else. */
export function directFileSystem(soon: Soon): FileSystem {
  return {
    ...nodeFileSystem,
    open: async (path, mode) => new DirectFile(...(await openDescriptors(path, mode)), soon),
  };
}

/** For a cluster that need not survive a power failure. */
export function unsyncedFileSystem(soon: Soon): FileSystem {
  return {
    ...nodeFileSystem,
    open: async (path, mode) => new UnsyncedFile(await openDescriptor(path, FLAGS[mode], 0o600), null, soon),
    syncFolder: async () => {},
  };
}
