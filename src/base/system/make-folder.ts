/** Creates folders, by default such that only their owner may enter. */
import { existsSync, mkdirSync } from 'node:fs';
import { homeNotWritable, systemErrorCode } from '../errors/user-error.js';

/**
 * Creates `folder` and its parents if needed. Throws the error of the operating system, or
 * `HOME_NOT_WRITABLE` if a parent exists but cannot contain new folders, such as /proc.
 */
export function makeFolder(folder: string, mode = 0o700): void {
  try {
    mkdirSync(folder, { mode, recursive: true });
  } catch (error) {
    // If it is a file, the caller's next step names that.
    if (existsSync(folder)) return;
    throw systemErrorCode(error) === 'ENOENT' ? homeNotWritable(folder) : error;
  }
}
