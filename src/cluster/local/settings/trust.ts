/**
 * Remembers what the user has allowed the file of a project to decide. It is stored in the home folder, where no clone can write, as a
 * digest of each claim. So a claim that changes is no longer trusted.
 */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { UserError, withFileErrors } from '../../../base/errors/user-error.js';
import { makeFolder } from '../../../base/system/make-folder.js';
import { checkFormat } from '../../../contracts/versions/file-format.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import { readJsonFile } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { withBriefLock } from '../registry/operation-lock.js';
import { isThere } from '../registry/presence.js';
import { removeIfEmpty } from '../registry/registry.js';
import { remove } from '../registry/remove.js';
import { writeJson } from '../registry/write-whole.js';
import { placeInClone } from './checkouts.js';

/** No cluster can have this name. */
const LOCK_NAME = '.trust';

export function isTrusted(home: Home, folder: string, claim: string): boolean {
  return readDigests(trustFile(home, folder)).includes(digestOf(claim));
}

/** Earlier claims stay, because another worktree may be on a branch that still has them. */
export function addTrust(home: Home, folder: string, claims: readonly string[]): void {
  const file = trustFile(home, folder);
  withBriefLock(home, LOCK_NAME, 'trust', () => {
    const digests = [...new Set([...readDigests(file), ...claims.map(digestOf)])];
    withFileErrors(home.folder, () => {
      makeFolder(home.trustFolder);
      writeJson(file, { version: FORMATS.trust.version, project: placeInClone(folder), digests });
    });
  });
}

/** Returns whether anything was trusted. */
export function revokeTrust(home: Home, folder: string): boolean {
  const file = trustFile(home, folder);
  const wasThere = isThere(file);
  withFileErrors(file, () => remove(file));
  removeIfEmpty(home.trustFolder);
  return wasThere;
}

function trustFile(home: Home, folder: string): string {
  return join(home.trustFolder, `${digestOf(placeInClone(folder))}.json`);
}

/** A damaged file trusts nothing, and the next `trust` replaces it. */
function readDigests(file: string): readonly unknown[] {
  try {
    const parsed = readJsonFile(file);
    checkFormat('trust', file, parsed);
    const { digests } = Object(parsed);
    return Array.isArray(digests) ? digests : [];
  } catch (error) {
    if (error instanceof UserError && error.code === 'DAMAGED_FILE') return [];
    throw error;
  }
}

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
