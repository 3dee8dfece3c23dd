/**
 * Reads the log, the newest snapshot and the recorded losses of a stopped node, and with shards those of each group. It uses the node's own
 * recovery code and changes nothing. It reads one segment at a time and keeps only the terms of the entries, so memory stays bounded.
 */

import { dirname, join } from 'node:path';
import { GROUP_ID } from '../../protocols/consensus/types.js';
import { checkLogIsNew, logHasExisted } from './begun.js';
import { DamagedLogError, DamagedSnapshotError, DiskFailureError } from './errors.js';
import { attempt } from './files/disk-attempt.js';
import type { ReadOnlyFileSystem } from './files/file-system.js';
import { EntryTerms, type KeptEntries } from './log/kept-entries.js';
import type { LogPosition } from './log/log-checks.js';
import { connectToSnapshot, recoverSegments } from './log/recovery.js';
import { judgeTail } from './log/tail.js';
import { greaterLoss, type Loss, readLoss } from './loss.js';
import { groupFolder } from './shared/group-folders.js';
import { NeededSnapshots } from './shared/needed-snapshots.js';
import { peekSnapshot, snapshotIn } from './snapshots/open-snapshot.js';
import { verifySnapshotContent } from './snapshots/snapshot-format.js';

/** Why a node cannot start, or cannot count towards a quorum once it has. */
export type DataFault = DamagedLogError | DamagedSnapshotError | DiskFailureError | Loss;

/** Null if the data is sound. `onRead` receives the number of bytes of each read. */
export async function findFault(
  fileSystem: ReadOnlyFileSystem,
  dataFolder: string,
  onRead: (bytes: number) => void,
): Promise<DataFault | null> {
  try {
    const entries = new NeededSnapshots(join(dataFolder, 'log'));
    const snapshot = await examineSnapshot(fileSystem, join(dataFolder, 'snapshots'), (piece) => {
      onRead(piece.length);
      entries.addSnapshotPiece(piece);
    });
    entries.endSnapshot(snapshot?.index ?? 0);
    const loss = await examineLog(fileSystem, join(dataFolder, 'log'), snapshot, entries, onRead);
    return await examineGroups(fileSystem, dataFolder, entries, loss, onRead);
  } catch (error) {
    if (error instanceof DamagedLogError || error instanceof DamagedSnapshotError) return error;
    if (error instanceof DiskFailureError) return error;
    throw error;
  }
}

/**
 * Returns the loss of the node. A loss of a single shard does not count, since every new replica begins with one. `loss`: that of the
 * shared log.
 */
async function examineGroups(
  fileSystem: ReadOnlyFileSystem,
  dataFolder: string,
  { groups }: NeededSnapshots,
  loss: Loss | null,
  onRead: (bytes: number) => void,
): Promise<Loss | null> {
  let ofNode = loss;
  for (const [group, neededIndex] of groups) {
    const folder = groupFolder(dataFolder, group);
    const snapshot = await examineSnapshot(fileSystem, folder, (piece) => onRead(piece.length));
    const own = await readLoss(fileSystem, folder);
    if (group === GROUP_ID) ofNode = greaterLoss(loss, own);
    // A group that has lost data anyway starts without its snapshot: see `SharedLog`.
    if ((snapshot?.index ?? 0) < neededIndex && (loss ?? own) === null) {
      throw new DamagedLogError(
        folder,
        0,
        `the snapshot of group ${group} up to entry ${neededIndex} is missing`,
      );
    }
  }
  return ofNode;
}

async function examineSnapshot(
  fileSystem: ReadOnlyFileSystem,
  folder: string,
  visit: (piece: Buffer) => void,
): Promise<LogPosition | null> {
  const found = await peekSnapshot(fileSystem, folder);
  if (found === null) return null;
  const { file, path, shape } = found;
  try {
    await attempt(path, 'read', () => verifySnapshotContent(file, path, shape, visit));
    return shape.metadata;
  } finally {
    await file.close();
  }
}

/** Returns the loss that the node has recorded, or would record at its next start. */
async function examineLog(
  fileSystem: ReadOnlyFileSystem,
  folder: string,
  snapshot: LogPosition | null,
  entries: KeptEntries,
  onRead: (bytes: number) => void,
): Promise<Loss | null> {
  const names = await attempt(folder, 'read', () => fileSystem.list(folder));
  const recovered = await recoverSegments(fileSystem, folder, names, GROUP_ID, entries, onRead);
  if (recovered === null) await checkLogIsNew(fileSystem, folder, snapshot);
  const isBegun = await logHasExisted(fileSystem, dirname(folder));
  const verdict = recovered === null ? null : judgeTail(recovered.newest, await fileSystem.bootId(), isBegun);
  if (recovered !== null) connectToSnapshot(recovered, snapshot);
  return greaterLoss(await readLoss(fileSystem, dirname(folder)), verdict?.loss ?? null);
}

/** The last entry in the log or the snapshot of a stopped node; null if it has no log. Throws the errors of this module. */
export async function readLogEnd(
  fileSystem: ReadOnlyFileSystem,
  dataFolder: string,
): Promise<LogPosition | null> {
  const snapshot = await snapshotIn(fileSystem, join(dataFolder, 'snapshots'));
  const folder = join(dataFolder, 'log');
  const names = await fileSystem.list(folder);
  const recovered = await recoverSegments(fileSystem, folder, names, GROUP_ID, new EntryTerms());
  if (recovered === null) return null;
  return connectToSnapshot(recovered, snapshot) ?? recovered.image.end;
}
