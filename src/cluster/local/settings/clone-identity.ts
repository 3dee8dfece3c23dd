/**
 * Tells a clone from another one at the same path, by a random token in its git folder. No commit can write there, and unlike an inode or
 * a time of creation, the token survives the layers of a container's image.
 */

import { lstatSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../base/errors/user-error.js';
import { randomUUID } from '../../../base/system/late-crypto.js';
import { gitFolderOf, type PlaceInClone } from './checkouts.js';

const TOKEN_FILE = 'conclave-id';
const TOKEN_BYTES = 36;

/** Null if the clone has no token. The real path is a part of it, because a link could lead to the clone that was here before. */
export function identityOf(place: PlaceInClone): string | null {
  const folder = gitFolderOf(place);
  if (folder === undefined) return null;
  const file = join(folder, TOKEN_FILE);
  const status = attempt(() => lstatSync(file));
  if (!status?.isFile() || status.size !== TOKEN_BYTES) return null;
  return attempt(() => `${readFileSync(file, 'utf8')} ${folder}`) ?? null;
}

/** Gives the clone a token unless it has one. Returns null if there is no git folder that can be written. */
export function ensureIdentity(place: PlaceInClone): string | null {
  const folder = gitFolderOf(place);
  if (folder !== undefined && identityOf(place) === null)
    attempt(() => {
      // An unpacked archive may have a link here, which must not be followed.
      rmSync(join(folder, TOKEN_FILE), { force: true });
      writeFileSync(join(folder, TOKEN_FILE), randomUUID(), { flag: 'wx', flush: true });
    });
  return identityOf(place);
}
