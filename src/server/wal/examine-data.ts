/**
 * Checks whether a stopped node could start from its data folder: log, newest snapshot and recorded losses,
 * and with shards those of each group.
 * Uses the node's own recovery code and changes nothing. Reads one segment at a time and keeps only the terms
 * of the entries, so memory stays bounded for a log of any size.
 */

import { closeSync, openSync, readdirSync, readSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { GROUP_ID } from '../../protocols/consensus/types.js';
import { checkLogIsNew, logHasExisted } from './begun.js';
import { DamagedLogError, DamagedSnapshotError, DiskFailureError } from './errors.js';
import { readBootId } from './files/boot-id.js';
import { attempt } from './files/disk-attempt.js';
import type { ReadOnlyFileSystem } from './files/file-system.js';
import { isLocked } from './files/folder-lock.js';
import { readOnlyNodeFileSystem as fileSystem } from './files/node-file-system.js';
import { BATCHES_START, showsPowerLoss } from './log/durable-mark.js';
import { EntryTerms, type KeptEntries } from './log/kept-entries.js';
import type { LogPosition } from './log/log-checks.js';
import { connectToSnapshot, recoverSegments } from './log/recovery.js';
import { decodeSegmentHeader, segmentSequence } from './log/segment-header.js';
import { judgeTail } from './log/tail.js';
import { greaterLoss, type Loss, readLoss } from './loss.js';
import { refuseNewerData } from './newer-data.js';
import { groupFolder } from './shared/group-folders.js';
import { NeededSnapshots } from './shared/needed-snapshots.js';
import { peekSnapshot, snapshotIn } from './snapshots/open-snapshot.js';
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
    const entries = new NeededSnapshots(join(dataFolder, 'log'));
    const snapshot = await examineSnapshot(join(dataFolder, 'snapshots'), (piece) => {
      onRead(piece.length);
      entries.addSnapshotPiece(piece);
    });
    entries.endSnapshot(snapshot?.index ?? 0);
    const loss = await examineLog(join(dataFolder, 'log'), snapshot, entries, onRead);
    return await examineGroups(dataFolder, entries, loss, onRead);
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
  dataFolder: string,
  { groups }: NeededSnapshots,
  loss: Loss | null,
  onRead: (bytes: number) => void,
): Promise<Loss | null> {
  let ofNode = loss;
  for (const [group, neededIndex] of groups) {
    const folder = groupFolder(dataFolder, group);
    const snapshot = await examineSnapshot(folder, (piece) => onRead(piece.length));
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

async function examineSnapshot(folder: string, visit: (piece: Buffer) => void): Promise<LogPosition | null> {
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

/** Two stamps are equal if nothing was written between them. An inaccessible file is compared by its error. */
async function dataFolderStamp(dataFolder: string): Promise<string> {
  const stamps: string[] = [];
  const groups = (await namesIn(join(dataFolder, 'groups'))).map((name) => join('groups', name));
  for (const folder of ['', 'log', 'snapshots', ...groups]) {
    const path = join(dataFolder, folder);
    for (const name of ['.', ...(await namesIn(path))])
      stamps.push(`${name} ${await stampOf(join(path, name))}`);
  }
  return stamps.join('\n');
}

async function namesIn(folder: string): Promise<readonly string[]> {
  try {
    const names = await readdir(folder);
    return names.sort();
  } catch {
    return [];
  }
}

async function stampOf(path: string): Promise<string> {
  try {
    const { ino, size, mtimeNs } = await stat(path, { bigint: true });
    return `${ino} ${size} ${mtimeNs}`;
  } catch (error) {
    return String(error);
  }
}

/** The last entry in the log or the snapshot of a stopped node; null if it has no log. Throws the errors of this module. */
export async function readLogEnd(
  dataFolder: string,
  files: ReadOnlyFileSystem = fileSystem,
): Promise<LogPosition | null> {
  const snapshot = await snapshotIn(files, join(dataFolder, 'snapshots'));
  const folder = join(dataFolder, 'log');
  const names = await files.list(folder);
  const recovered = await recoverSegments(files, folder, names, GROUP_ID, new EntryTerms());
  if (recovered === null) return null;
  return connectToSnapshot(recovered, snapshot) ?? recovered.image.end;
}

/**
 * Whether a node synced in the background until the machine went down, and has not started since. False if its log cannot be read, which its
 * start reports.
 */
export function hasLostPower(dataFolder: string): boolean {
  const folder = join(dataFolder, 'log');
  const bytes = Buffer.alloc(BATCHES_START);
  try {
    const segments = readdirSync(folder).filter((name) => segmentSequence(name) !== null);
    const file = openSync(join(folder, segments.sort().at(-1) ?? ''), 'r');
    try {
      readSync(file, bytes);
    } finally {
      closeSync(file);
    }
  } catch {
    return false;
  }
  const header = decodeSegmentHeader(bytes);
  return typeof header !== 'string' && showsPowerLoss(bytes, header.salt, readBootId());
}
