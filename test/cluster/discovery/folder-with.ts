/** A temporary folder with the files of a project. */
import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { temporaryFolder } from '../../temporary-folder.js';

export type Files = Readonly<Record<string, Buffer | string>>;

/** Returns its real path. */
export function folderWith(files: Files): string {
  const folder = realpathSync(temporaryFolder());
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
  return folder;
}
