/**
 * Reports a batch of the log as written while it still waits in a buffer in memory. The buffer is
 * flushed every few batches, written and synced in order.
 */
import type { Done, FileSystem } from '../../../../server/wal/files/file-system.js';
import { ForwardingFile, forwardingTo } from '../../../../server/wal/files/forwarding.js';
import type { PlantedBug } from '../planted-bug.js';

const BUFFERED_WRITES_MAX = 4;

interface BufferedWrite {
  readonly data: Uint8Array;
  readonly position: number;
  readonly isDurable: boolean;
}

class BufferedFile extends ForwardingFile {
  private buffer: BufferedWrite[] = [];
  private flushing: Promise<void> = Promise.resolve();

  override write(data: Uint8Array, position: number, done: Done): void {
    this.add({ data, position, isDurable: false }, done);
  }

  override writeDurably(data: Uint8Array, position: number, done: Done): void {
    this.add({ data, position, isDurable: true }, done);
  }

  override async sync(): Promise<void> {
    await this.flush();
    await this.file.sync();
  }

  override async close(): Promise<void> {
    await this.flush();
    await this.file.close();
  }

  /**
   * Calls `done` at once, unless the buffer is full or this is the start of the file: then after the flush.
   */
  private add(write: BufferedWrite, done: Done): void {
    // The caller reuses its buffer.
    this.buffer.push({ ...write, data: new Uint8Array(write.data) });
    if (this.buffer.length < BUFFERED_WRITES_MAX && write.position > 0) {
      done(null);
      return;
    }
    this.flush().then(
      () => done(null),
      (error: unknown) => done(error instanceof Error ? error : new Error(String(error))),
    );
  }

  private flush(): Promise<void> {
    const writes = this.buffer;
    this.buffer = [];
    this.flushing = this.flushing.then(async () => {
      for (const write of writes) await this.carryOut(write);
    });
    return this.flushing;
  }

  private carryOut({ data, position, isDurable }: BufferedWrite): Promise<void> {
    return new Promise((resolve, reject) => {
      const done: Done = (error) => (error === null ? resolve() : reject(error));
      if (isDurable) this.file.writeDurably(data, position, done);
      else this.file.write(data, position, done);
    });
  }
}

/** Buffers only the log: snapshots are written normally. */
function buffered(disk: FileSystem): FileSystem {
  return {
    ...forwardingTo(disk),
    open: async (path, mode) => {
      const file = await disk.open(path, mode);
      return path.includes('/log/') ? new BufferedFile(file) : file;
    },
  };
}

export const acknowledgeBeforeFsync: PlantedBug = {
  name: 'acknowledge-before-fsync',
  title: 'a node acknowledges entries that are still in a buffer, neither written nor synced',
  story:
    'A follower acknowledges entries that exist only in the memory of its process, and the leader ' +
    'commits them. The follower crashes, restarts without them, and may help elect a node that never ' +
    'had them either: an acknowledged write is lost.',
  source: 'Raft, Figure 2: "updated on stable storage before responding to RPCs"; etcd #14370',
  wrapDisk: buffered,
};
