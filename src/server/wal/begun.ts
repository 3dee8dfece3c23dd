/**
 * Remembers that a log once existed: a deleted log, and perhaps a vote with it, must not pass for a new one.
 */
import { dirname, join } from 'node:path';
import { DamagedLogError } from './errors.js';
import { attempt } from './files/disk-attempt.js';
import type { FileSystem, ReadOnlyFileSystem } from './files/file-system.js';
import type { LogPosition } from './log/log-checks.js';

/** Created next to the log folder once the log has a segment with a durable mark of version 2. */
export const BEGUN_FILE = 'log-begun';

export async function logHasExisted(fileSystem: ReadOnlyFileSystem, dataFolder: string): Promise<boolean> {
  const names = await attempt(dataFolder, 'read', () => fileSystem.list(dataFolder));
  return names.includes(BEGUN_FILE);
}

/** Also makes the name of the log folder durable. */
export async function recordLogExists(fileSystem: FileSystem, dataFolder: string): Promise<void> {
  const path = join(dataFolder, BEGUN_FILE);
  await attempt(path, 'create', async () => {
    const file = await fileSystem.open(path, 'create');
    await file.close();
  });
  await attempt(dataFolder, 'sync', () => fileSystem.syncFolder(dataFolder));
}

/**
 * Call it if `folder` has no segment. Throws DamagedLogError if there once was a log, or DiskFailureError.
 */
export async function checkLogIsNew(
  fileSystem: ReadOnlyFileSystem,
  folder: string,
  snapshot: LogPosition | null,
): Promise<void> {
  if (snapshot !== null) throw new DamagedLogError(folder, 0, 'there is a snapshot but no log');
  if (await logHasExisted(fileSystem, dirname(folder)))
    throw new DamagedLogError(folder, 0, 'the log files are missing');
}
