/**
 * Finds the folder that keeps this user out of the home folder. Running the first command as root creates
 * one.
 */
import { accessSync, constants, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { READ_HINT, systemErrorCode } from '../../../base/errors/user-error.js';
import type { Home } from '../../local/registry/home.js';
import type { Problem } from './findings.js';

/** Null if this user may enter the home folder, or if it does not exist. */
export function findClosedFolder({ folder }: Home): Problem | null {
  const closed = closedFolder(folder);
  if (closed === null) return null;
  const owner = statSync(closed).uid;
  const message = `You may not enter ${closed}, which belongs to ${nameOf(owner)}, so nothing in ${folder} can be checked.`;
  const command = commandFor(closed, owner);
  const advice = command === undefined ? ` ${READ_HINT}` : '';
  const finding = { kind: 'no permission', cluster: null, message: message + advice, remedy: null } as const;
  return { finding: { ...finding, command }, repair: null };
}

/** The outermost one: nothing inside it can be checked. */
function closedFolder(folder: string): string | null {
  const parent = dirname(folder);
  const above = parent === folder ? null : closedFolder(parent);
  return above ?? (isClosed(folder) ? folder : null);
}

function isClosed(folder: string): boolean {
  try {
    accessSync(folder, constants.X_OK);
    return false;
  } catch (error) {
    return systemErrorCode(error) === 'EACCES';
  }
}

function nameOf(uid: number): string {
  if (uid === process.getuid?.()) return 'you';
  return uid === 0 ? 'root' : `user ${uid}`;
}

/** Undefined if the folder rightly belongs to another user: its parent is not this user's either. */
function commandFor(closed: string, owner: number): string | undefined {
  const self = process.getuid?.();
  if (owner === self) return `chmod u+rwx ${closed}`;
  const { uid, gid } = statSync(dirname(closed));
  return uid === self ? `sudo chown -R ${uid}:${gid} ${closed}` : undefined;
}
