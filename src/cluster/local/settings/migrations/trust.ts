/** Reads the files of trust that releases wrote before a clone had a token. */

import { type BigIntStats, lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../../base/errors/user-error.js';
import type { PlaceInClone } from '../checkouts.js';

/**
 * Whether a file of trust that has no token was written for this clone. `inodeAndBirth` is what version 2 of that file says about `.git`.
 * overlayfs creates a folder anew at its first change, so the entries of `.git` show its age better than `.git` itself.
 */
export function wasCloneOf(file: string, place: PlaceInClone, inodeAndBirth: unknown): boolean {
  if (place.checkout === undefined) return true;
  const [git, writtenNs] = [statusOf(place.clone), statusOf(file)?.mtimeNs];
  if (git === undefined || writtenNs === undefined) return false;
  const names = git.isDirectory() ? (attempt(() => readdirSync(place.clone)) ?? []) : [];
  const entries = names.flatMap((name) => statusOf(join(place.clone, name)) ?? []);
  // Unpacking an image keeps only the times of modification.
  if (inodeAndBirth === undefined)
    return [git, ...entries].some((one) => one.birthtimeNs <= writtenNs || one.mtimeNs <= writtenNs);
  const isCreatedAnew = git.birthtimeNs > writtenNs && entries.some((one) => one.birthtimeNs <= writtenNs);
  return isCreatedAnew || inodeAndBirth === `${git.ino}:${git.birthtimeNs}`;
}

function statusOf(path: string): BigIntStats | undefined {
  return attempt(() => lstatSync(path, { bigint: true }));
}
