/** Closes a file to other users before a password or a copy of the data is written to it. A shell has opened it, with the rights of its umask. */
import { chmodSync, fchmodSync, fstatSync, statSync } from 'node:fs';
import { errorMessage, UserError } from '../errors/user-error.js';

const OWNER_RIGHTS = 0o700;
const OTHERS_RIGHTS = 0o077;

/** `file`: a path or a descriptor. Returns whether its rights have changed. Throws `FILE_NOT_WRITABLE` if others can still read it. */
export function makePrivate(file: string | number): boolean {
  const stats = typeof file === 'number' ? fstatSync(file) : statSync(file, { throwIfNoEntry: false });
  if (stats === undefined || !stats.isFile() || (stats.mode & OTHERS_RIGHTS) === 0) return false;
  try {
    if (typeof file === 'number') fchmodSync(file, stats.mode & OWNER_RIGHTS);
    else chmodSync(file, stats.mode & OWNER_RIGHTS);
    return true;
  } catch (error) {
    throw new UserError(
      'FILE_NOT_WRITABLE',
      `The output has a password, but its file cannot be closed to other users: ${errorMessage(error)}.`,
      'Write to a file of your own, or to one that only its owner can read.',
    );
  }
}
