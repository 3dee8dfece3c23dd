/** Checks whether files exist. Missing permission to see a file never means that it does not exist. */
import { lstatSync, readdirSync } from 'node:fs';
import { explainReadError, systemErrorCode } from '../../../base/errors/user-error.js';

/** Also true for files that this user may not see. */
export function isThere(path: string): boolean {
  try {
    lstatSync(path);
    return true;
  } catch (error) {
    return !isAbsence(error);
  }
}

/** Names in a folder; empty if it does not exist. Throws `HOME_NOT_READABLE`. */
export function listFolder(folder: string): readonly string[] {
  return ifPresent(folder, () => readdirSync(folder)) ?? [];
}

/** Whether an error means that the file does not exist, not that it cannot be seen. */
export function isAbsence(error: unknown): boolean {
  const code = systemErrorCode(error);
  return code === 'ENOENT' || code === 'ENOTDIR';
}

/** Null if `path` does not exist. Any other failure of `read` is explained and thrown. */
export function ifPresent<Result>(path: string, read: () => Result): Result | null {
  try {
    return read();
  } catch (error) {
    if (isAbsence(error)) return null;
    throw explainReadError(error, path);
  }
}
