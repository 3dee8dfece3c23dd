/** Finds the built files from which processes and threads start. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The path of a file in `dist`, no matter whether this code runs from `src` or from `dist`. */
export function builtFile(...place: readonly string[]): string {
  let folder = dirname(fileURLToPath(import.meta.url));
  while (!isPackage(folder) && folder !== dirname(folder)) folder = dirname(folder);
  return join(folder, 'dist', ...place);
}

/** The package.json in dist/node only declares its files to be CommonJS. */
function isPackage(folder: string): boolean {
  return !folder.endsWith('/dist/node') && existsSync(join(folder, 'package.json'));
}
