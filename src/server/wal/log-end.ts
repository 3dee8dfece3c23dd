/** Finds where the data of a stopped node ends. Changes nothing. */
import { join } from 'node:path';
import { GROUP_ID } from '../../protocols/consensus/types.js';
import { readOnlyNodeFileSystem as fileSystem } from './files/node-file-system.js';
import { EntryTerms } from './log/kept-entries.js';
import type { LogPosition } from './log/log-checks.js';
import { connectToSnapshot, recoverSegments } from './log/recovery.js';
import { snapshotIn } from './snapshots/open-snapshot.js';

/** The last entry in its log or its snapshot; null if it has no log. Throws the errors of this module. */
export async function readLogEnd(dataFolder: string): Promise<LogPosition | null> {
  const snapshot = await snapshotIn(fileSystem, join(dataFolder, 'snapshots'));
  const folder = join(dataFolder, 'log');
  const names = await fileSystem.list(folder);
  const entries = new EntryTerms();
  const recovered = await recoverSegments({ fileSystem, folder, names, groupId: GROUP_ID, entries });
  if (recovered === null) return null;
  return connectToSnapshot(recovered, snapshot) ?? recovered.image.end;
}
