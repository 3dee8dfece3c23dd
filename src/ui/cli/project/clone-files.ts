/** Lists the files of a clone that a relative path in a variable could name. A program may start in any of its folders. */
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { attempt } from '../../../base/errors/user-error.js';

/** One path for each name of a file, folder or link. The search has no limit, because a clone could put its file beyond it. */
export function namesInClone(project: string): ReadonlyMap<string, string> {
  const paths = new Map<string, string>();
  const root = checkoutAround(project) ?? project;
  const folders = new Set([root, project]);
  for (const folder of folders) {
    const hasPackages = basename(folder) === 'node_modules';
    for (const entry of attempt(() => readdirSync(folder, { withFileTypes: true })) ?? []) {
      const { name } = entry;
      if (!paths.has(name)) paths.set(name, join(folder, name));
      // Installed packages are most of the folders, and only their programs are on the PATH.
      if (hasPackages ? name !== '.bin' : name === '.git') continue;
      if (entry.isDirectory()) folders.add(join(folder, name));
      // A link can make a folder that is skipped look like any other.
      const target = entry.isSymbolicLink()
        ? attempt(() => realpathSync.native(join(folder, name)))
        : undefined;
      if (target?.startsWith(`${root}/`)) folders.add(target);
    }
  }
  return paths;
}

/** A repository in the user's home folder holds their own settings, and is no clone of the project. */
function checkoutAround(folder: string): string | undefined {
  if (folder === attempt(homedir) || folder === dirname(folder)) return undefined;
  return existsSync(join(folder, '.git')) ? folder : checkoutAround(dirname(folder));
}
