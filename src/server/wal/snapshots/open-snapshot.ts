/** Finds the newest snapshot in a folder and, at start, removes what a crash left there. */
import { join } from 'node:path';
import type { SnapshotMetadata } from '../../../protocols/consensus/types.js';
import { DamagedSnapshotError } from '../errors.js';
import { attempt } from '../files/disk-attempt.js';
import type { DiskFile, FileSystem, ReadOnlyFileSystem } from '../files/file-system.js';
import { readSnapshotShape, type SnapshotShape, snapshotPosition } from './snapshot-format.js';

export interface OpenSnapshot {
  readonly file: DiskFile;
  readonly path: string;
  readonly shape: SnapshotShape;
}

/**
 * The newest snapshot; older ones are removed once its header and trailer are valid. A damaged one is an
 * error even if an older one exists, because the log between them may already be deleted. Throws
 * DamagedSnapshotError or DiskFailureError.
 */
export async function findSnapshot(fileSystem: FileSystem, folder: string): Promise<OpenSnapshot | null> {
  const names = await attempt(folder, 'read', () => fileSystem.list(folder));
  const remove = (name: string): Promise<void> => {
    const path = join(folder, name);
    return attempt(path, 'remove', () => fileSystem.remove(path));
  };
  for (const name of names) if (name.endsWith('.snapshot.tmp')) await remove(name);
  const snapshots = snapshotNames(names);
  const newest = snapshots.pop();
  if (newest === undefined) return null;
  // The previous process may have ended before its rename was durable.
  await attempt(folder, 'sync', () => fileSystem.syncFolder(folder));
  const opened = await openNamed(fileSystem, folder, newest);
  for (const name of snapshots) await remove(name);
  return opened;
}

/** Like `findSnapshot`, but changes nothing. */
export async function peekSnapshot(
  fileSystem: ReadOnlyFileSystem,
  folder: string,
): Promise<OpenSnapshot | null> {
  const names = await attempt(folder, 'read', () => fileSystem.list(folder));
  const newest = snapshotNames(names).pop();
  return newest === undefined ? null : openNamed(fileSystem, folder, newest);
}

export async function openSnapshot(fileSystem: ReadOnlyFileSystem, path: string): Promise<OpenSnapshot> {
  const file = await attempt(path, 'open', () => fileSystem.open(path, 'read'));
  try {
    return { file, path, shape: await attempt(path, 'read', () => readSnapshotShape(file, path)) };
  } catch (error) {
    await file.close();
    throw error;
  }
}

/** Oldest first. */
function snapshotNames(names: readonly string[]): string[] {
  return names.filter((name) => snapshotPosition(name) !== null).sort();
}

async function openNamed(
  fileSystem: ReadOnlyFileSystem,
  folder: string,
  name: string,
): Promise<OpenSnapshot> {
  const opened = await openSnapshot(fileSystem, join(folder, name));
  const position = snapshotPosition(name);
  const { index, term } = opened.shape.metadata;
  if (position?.index === index && position.term === term) return opened;
  await opened.file.close();
  throw new DamagedSnapshotError(opened.path, `its header names entry ${index} of term ${term}`);
}

export async function snapshotIn(
  fileSystem: ReadOnlyFileSystem,
  folder: string,
): Promise<SnapshotMetadata | null> {
  const found = await peekSnapshot(fileSystem, folder);
  await found?.file.close();
  return found?.shape.metadata ?? null;
}
