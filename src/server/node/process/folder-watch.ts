/**
 * Detects that the files of a running node were deleted or replaced. Otherwise it would keep writing to files
 * that can no longer be opened, and acknowledge data that is lost at the next start.
 */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { systemErrorCode } from '../../../base/errors/user-error.js';
import { FileChanges } from '../../../base/system/file-changes.js';
import { FatalError } from './fatal-error.js';

const CHECK_MS = 1000;
const FOLDERS = ['.', 'log', 'snapshots'];
/** Log segments and snapshots. Their names sort in the order in which they were created. */
const KEPT = /\.(wal|snapshot)$/;

interface FolderContent {
  /** Null if the folder does not exist. */
  readonly identity: string | null;
  /** Sorted. */
  readonly kept: readonly string[];
}

/** Calls `failed` at most once, with `FILES_GONE`. Returns a function that stops the watch. */
export async function watchFolder(folder: string, failed: (error: FatalError) => void): Promise<() => void> {
  const contents = new Map<string, FolderContent>();
  for (const name of FOLDERS) contents.set(join(folder, name), await contentOf(join(folder, name)));
  const changes = new FileChanges([...contents.keys()]);
  let isLooking = false;
  const look = async (): Promise<void> => {
    let gone: string | null = null;
    for (const [place, before] of contents) {
      const now = await contentOf(place);
      contents.set(place, now);
      if (hasLost(before, now)) gone ??= place;
    }
    if (gone === null) return;
    clearInterval(timer);
    const message = `Files in ${gone} were deleted or replaced while the node was running. The node stopped, because everything it writes there would be lost.`;
    failed(new FatalError('FILES_GONE', message));
  };
  const timer = setInterval(() => {
    // Checks must not overlap, or an older state would be compared with a newer one.
    if (isLooking || !changes.mayHaveChanged()) return;
    isLooking = true;
    look().then(() => {
      isLooking = false;
    }, failed);
  }, CHECK_MS);
  return () => clearInterval(timer);
}

/** The node itself only deletes the oldest files, and never all of them. */
export function hasLost(before: FolderContent, now: FolderContent): boolean {
  const [oldest] = now.kept;
  const isLost = (name: string): boolean =>
    !now.kept.includes(name) && (oldest === undefined || name > oldest);
  return (before.identity !== null && now.identity !== before.identity) || before.kept.some(isLost);
}

/** Throws if the folder cannot be read for any reason other than that it does not exist. */
async function contentOf(folder: string): Promise<FolderContent> {
  try {
    const [{ dev, ino }, names] = await Promise.all([stat(folder), readdir(folder)]);
    return { identity: `${dev}:${ino}`, kept: names.filter((name) => KEPT.test(name)).sort() };
  } catch (error) {
    if (systemErrorCode(error) === 'ENOENT') return { identity: null, kept: [] };
    throw error;
  }
}
