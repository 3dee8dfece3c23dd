/** Removes files and folders. `rmSync` would do, but since Node 24 its errors may lack a code. */
import { lstatSync, readdirSync, rmdirSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { isAbsence } from './presence.js';

/** Removes a folder with its content. Does not follow links, and ignores what does not exist. */
export function remove(path: string): void {
  try {
    if (lstatSync(path).isDirectory()) {
      for (const name of readdirSync(path)) remove(join(path, name));
      rmdirSync(path);
    } else unlinkSync(path);
  } catch (error) {
    if (!isAbsence(error)) throw error;
  }
}
