/**
 * Records the acknowledged data that a node may have lost: the end of its log, or the whole disk. The record
 * stays in the data folder until the cluster has restored the node; until then the node must not count
 * towards any quorum ("Protocol-Aware Recovery for Consensus-Based Storage", FAST '18, section 3.3).
 *
 * Some losses cannot be detected: a data folder that was replaced by a copy from the node's latest run, older copies of single log files, a
 * last write that a power failure has wiped completely, and two kinds of damage that hide each other. While the log is synced in the
 * background, damage to the writes of the last sync before a power failure also looks like writes that never reached the disk.
 */
import { join } from 'node:path';
import { DamagedLogError } from './errors.js';
import { attempt, attemptCallback } from './files/disk-attempt.js';
import type { FileSystem, ReadOnlyFileSystem } from './files/file-system.js';
import { TEMPORARY_SUFFIX } from './log/segment-header.js';

const EXTENTS = ['torn', 'tail', 'segment', 'disk'] as const;

export interface Loss {
  /**
   * `torn`: perhaps the last batch, since nothing shows whether it was fsynced. `tail`: the last batch.
   * `segment`: any number of batches at the end. `disk`: everything.
   */
  readonly of: (typeof EXTENTS)[number];
  /** A clause for people that says what may be lost. */
  readonly reason: string;
}

/** Of two losses of the same node, returns the one that includes the other. */
export function greaterLoss(one: Loss | null, other: Loss | null): Loss | null {
  if (one === null || other === null) return one ?? other;
  return EXTENTS.indexOf(other.of) > EXTENTS.indexOf(one.of) ? other : one;
}

/** In the data folder, next to the log. */
export const LOSS_FILE = 'loss';

/** Null if this node has lost nothing. `listed`: the files in the folder, if known. Throws DamagedLogError or DiskFailureError. */
export async function readLoss(
  fileSystem: ReadOnlyFileSystem,
  dataFolder: string,
  listed?: readonly string[],
): Promise<Loss | null> {
  const names = listed ?? (await attempt(dataFolder, 'read', () => fileSystem.list(dataFolder)));
  if (!names.includes(LOSS_FILE)) return null;
  const path = join(dataFolder, LOSS_FILE);
  const text = await attempt(path, 'read', async () => {
    const file = await fileSystem.open(path, 'read');
    try {
      const bytes = Buffer.alloc(await file.sizeBytes());
      return bytes.toString('utf8', 0, await file.read(bytes, 0));
    } finally {
      await file.close();
    }
  });
  return decodeLoss(text) ?? damaged(path);
}

async function writeLoss(fileSystem: FileSystem, dataFolder: string, loss: Loss): Promise<void> {
  const path = join(dataFolder, LOSS_FILE);
  const temporary = path + TEMPORARY_SUFFIX;
  await attempt(temporary, 'write', async () => {
    const file = await fileSystem.open(temporary, 'create');
    try {
      const bytes = Buffer.from(encodeLoss(loss));
      await attemptCallback(temporary, 'write to', (done) => file.writeDurably(bytes, 0, done));
    } finally {
      await file.close();
    }
  });
  await attempt(temporary, 'rename', () => fileSystem.rename(temporary, path));
  await attempt(dataFolder, 'sync', () => fileSystem.syncFolder(dataFolder));
}

/**
 * Adds `loss` to the record in the folder, and returns the result once it is durable. A record that is already there counts as
 * durable, so the folder must have been synced since the start. Throws like `readLoss`.
 */
export async function addLoss(fileSystem: FileSystem, dataFolder: string, loss: Loss): Promise<Loss> {
  const known = await readLoss(fileSystem, dataFolder);
  if (known !== null && greaterLoss(known, loss) === known) return known;
  await writeLoss(fileSystem, dataFolder, loss);
  return loss;
}

/** Call it once the node is restored and the restored data is durable. Throws DiskFailureError. */
export async function forgetLoss(fileSystem: FileSystem, dataFolder: string): Promise<void> {
  const path = join(dataFolder, LOSS_FILE);
  await attempt(path, 'remove', () => fileSystem.remove(path));
  await attempt(dataFolder, 'sync', () => fileSystem.syncFolder(dataFolder));
}

/** The extent, the reason and a line feed, which marks the record as complete. */
export function encodeLoss({ of, reason }: Loss): string {
  return `${of} ${reason}\n`;
}

/** Null if the record is incomplete. */
export function decodeLoss(text: string): Loss | null {
  const [, extent, reason = ''] = /^(\S+) ([^\n]*)\n$/.exec(text) ?? [];
  const of = EXTENTS.find((each) => each === extent);
  return of === undefined ? null : { of, reason };
}

function damaged(path: string): never {
  throw new DamagedLogError(path, 0, 'the record of what this node may have lost is damaged');
}
