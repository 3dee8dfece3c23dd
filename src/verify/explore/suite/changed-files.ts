/** Finds the files of a project that runs of its tests may have written. It only looks: the user may be editing files meanwhile. */
import { type Dirent, fstatSync, lstatSync, readdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { systemErrorCode } from '../../../base/errors/user-error.js';

const SKIPPED = new Set(['.git', 'node_modules', 'site-packages', '__pycache__']);

/** Returns paths relative to `root`. `sinceMs` is a time of day, and `ownFolders` are the absolute paths that conclave writes to. */
export function filesChangedSince(root: string, sinceMs: number, ownFolders: readonly string[]): string[] {
  // The report itself may be redirected into the project.
  const ownFiles = [1, 2].map((descriptor) => fstatSync(descriptor));
  const folders = [root];
  const changed: string[] = [];
  for (const folder of folders) {
    for (const entry of ifReadable((): Dirent[] => readdirSync(folder, { withFileTypes: true })) ?? []) {
      const path = join(folder, entry.name);
      if (entry.isDirectory() && !SKIPPED.has(entry.name) && !ownFolders.includes(path)) folders.push(path);
      const stats = entry.isFile() ? ifReadable(() => lstatSync(path)) : null;
      if (stats === null || Math.floor(stats.ctimeMs) <= sinceMs) continue;
      if (!ownFiles.some(({ dev, ino }) => dev === stats.dev && ino === stats.ino))
        changed.push(relative(root, path));
    }
  }
  return changed;
}

function ifReadable<Result>(read: () => Result): Result | null {
  try {
    return read();
  } catch (error) {
    if (systemErrorCode(error) === null) throw error;
    return null;
  }
}
