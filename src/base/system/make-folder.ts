/** Creates folders, by default such that only their owner may enter. */
import { existsSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { homeNotWritable, systemErrorCode } from '../errors/user-error.js';

/**
 * Creates `folder` and its parents if needed. Throws the error of the operating system, or
 * `HOME_NOT_WRITABLE` if a parent exists but cannot contain new folders, such as /proc. There, the recursive
 * mode of Node's `mkdir` never returns.
 */
export function makeFolder(folder: string, mode = 0o700): void {
  if (existsSync(folder)) return;
  const parent = dirname(folder);
  if (parent !== folder) makeFolder(parent, mode);
  try {
    mkdirSync(folder, { mode });
  } catch (error) {
    // Another process may have just created it.
    if (existsSync(folder)) return;
    throw systemErrorCode(error) === 'ENOENT' ? homeNotWritable(folder) : error;
  }
}
