/**
 * Checks whether a stopped node could start from its data folder: log, newest snapshot and recorded losses.
 * Uses the node's own recovery code and changes nothing. Reads one segment at a time and keeps only the terms
 * of the entries, so memory stays bounded for a log of any size.
 */
import { dirname, join } from 'node:path';
import { GROUP_ID } from '../../protocols/consensus/types.js';
import { checkLogIsNew, logHasExisted } from './begun.js';
import { DamagedLogError, DamagedSnapshotError, DiskFailureError } from './errors.js';
import { attempt } from './files/disk-attempt.js';
import type { ReadOnlyFileSystem } from './files/file-system.js';
import { isLocked } from './files/folder-lock.js';
import { dataFolderStamp } from './files/folder-stamp.js';
import { readOnlyNodeFileSystem } from './files/node-file-system.js';
import { EntryTerms } from './log/kept-entries.js';
import type { LogPosition } from './log/log-checks.js';
import { connectToSnapshot, recoverSegments } from './log/recovery.js';
import { judgeTail } from './log/tail.js';
import { greaterLoss, type Loss, readLoss } from './loss.js';
import { refuseNewerData } from './newer-data.js';
import { peekSnapshot } from './snapshots/open-snapshot.js';
import { verifySnapshotContent } from './snapshots/snapshot-format.js';

/** Why a node cannot start, or cannot count towards a quorum once it has. */
export type DataFault = DamagedLogError | DamagedSnapshotError | DiskFailureError | Loss;

/**
 * Null if the data is sound. Also null if a process uses the folder or changed it during the check, since the
 * result would be meaningless. `onRead` receives the number of bytes of each read. Throws NewerFormatError.
 */
export async function examineData(
  dataFolder: string,
  onRead: (bytes: number) => void = () => {},
): Promise<DataFault | null> {
  if (await isLocked(dataFolder)) return null;
  refuseNewerData(dataFolder);
  const before = await dataFolderStamp(dataFolder);
  const fault = await findFault(dataFolder, onRead);
  if (fault === null || (await isLocked(dataFolder))) return null;
  return (await dataFolderStamp(dataFolder)) === before ? fault : null;
}

async function findFault(dataFolder: string, onRead: (bytes: number) => void): Promise<DataFault | null> {
  try {
    const snapshot = await examineSnapshot(readOnlyNodeFileSystem, join(dataFolder, 'snapshots'), onRead);
    return await examineLog(readOnlyNodeFileSystem, join(dataFolder, 'log'), snapshot, onRead);
  } catch (error) {
    if (error instanceof DamagedLogError || error instanceof DamagedSnapshotError) return error;
    if (error instanceof DiskFailureError) return error;
    throw error;
  }
}

async function examineSnapshot(
  fileSystem: ReadOnlyFileSystem,
  folder: string,
  onRead: (bytes: number) => void,
): Promise<LogPosition | null> {
  const found = await peekSnapshot(fileSystem, folder);
  if (found === null) return null;
  const { file, path, shape } = found;
  try {
    await attempt(path, 'read', () =>
      verifySnapshotContent(file, path, shape, (piece) => onRead(piece.length)),
    );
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
  onRead: (bytes: number) => void,
): Promise<Loss | null> {
  const names = await attempt(folder, 'read', () => fileSystem.list(folder));
  const entries = new EntryTerms();
  const recovered = await recoverSegments({ fileSystem, folder, names, groupId: GROUP_ID, entries, onRead });
  if (recovered === null) await checkLogIsNew(fileSystem, folder, snapshot);
  const isBegun = await logHasExisted(fileSystem, dirname(folder));
  const verdict = recovered === null ? null : judgeTail(recovered.newest, await fileSystem.bootId(), isBegun);
  if (recovered !== null) connectToSnapshot(recovered, snapshot);
  return greaterLoss(await readLoss(fileSystem, dirname(folder)), verdict?.loss ?? null);
}
