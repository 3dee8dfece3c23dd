/**
 * Reports a batch of the log as written before it is synced: one sync follows for several batches, as in
 * stores that flush in the background.
 */
import type { Done, FileSystem } from '../../../../server/wal/files/file-system.js';
import { ForwardingFile, forwardingTo } from '../../../../server/wal/files/forwarding.js';
import { BATCHES_START } from '../../../../server/wal/log/durable-mark.js';
import type { PlantedBug } from '../planted-bug.js';

const BATCHES_PER_SYNC = 8;

/** Changes only the sync of batches. */
class LazilySyncedFile extends ForwardingFile {
  private batches = 0;

  override writeDurably(data: Uint8Array, position: number, done: Done): void {
    const isBatch = position >= BATCHES_START;
    if (isBatch) this.batches += 1;
    if (isBatch && this.batches % BATCHES_PER_SYNC !== 0) this.file.write(data, position, done);
    else this.file.writeDurably(data, position, done);
  }

  override async close(): Promise<void> {
    if (this.batches > 0) await this.file.sync();
    await this.file.close();
  }
}

function lazilySynced(disk: FileSystem): FileSystem {
  return {
    ...forwardingTo(disk),
    open: async (path, mode) => new LazilySyncedFile(await disk.open(path, mode)),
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
  wrapDisk: lazilySynced,
};
