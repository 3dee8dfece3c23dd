/**
 * Remembers what the user has allowed the file of a project to decide. It is stored in the home folder, where no clone can write, as a
 * digest of each claim. So a claim that changes is no longer trusted, and neither is another clone at the same path.
 */

import { join } from 'node:path';
import { attempt, hasCode } from '../../../base/errors/user-error.js';
import { createHash } from '../../../base/system/late-crypto.js';
import { checkFormat } from '../../../contracts/versions/file-format.js';
import type { Home } from '../registry/home.js';
import { withBriefLock } from '../registry/operation-lock.js';
import { writeJson } from '../registry/write-whole.js';
import { type PlaceInClone, placeInClone } from './checkouts.js';
import { ensureIdentity, identityOf } from './clone-identity.js';
import { wasCloneOf } from './migrations/trust.js';

/** No cluster can have this name. */
const LOCK_NAME = '.trust';
/** Worktrees share the file and may pin different releases, so it has the version that all of them read. They ignore `clone`. */
const WRITTEN_VERSION = 1;

interface Trust {
  readonly digests: readonly unknown[];
  /** The file lacks the token of the clone, and is to be migrated. */
  readonly lacksIdentity: boolean;
}

const NO_TRUST: Trust = { digests: [], lacksIdentity: false };

export function isTrusted(home: Home, folder: string, claim: string): boolean {
  const { digests, lacksIdentity } = readTrust(home, placeInClone(folder));
  // This ties the trust to the present clone. It also holds in a home that cannot be written.
  if (lacksIdentity) attempt(() => addTrust(home, folder, []));
  return digests.includes(digestOf(claim));
}

/** Earlier claims stay, because another worktree may be on a branch that still has them. */
export function addTrust(home: Home, folder: string, claims: readonly string[]): void {
  const place = placeInClone(folder);
  withBriefLock(home, LOCK_NAME, 'trust', () => {
    const digests = [...new Set([...readTrust(home, place).digests, ...claims.map(digestOf)])];
    writeJson(home, trustFile(home, place), {
      version: WRITTEN_VERSION,
      project: place.path,
      clone: ensureIdentity(place),
      digests,
    });
  });
}

/** Returns whether anything was trusted. */
export function revokeTrust(home: Home, folder: string): boolean {
  const file = trustFile(home, placeInClone(folder));
  const wasThere = home.machine.isThere(file);
  home.machine.remove(file);
  home.machine.removeIfEmpty(home.trustFolder);
  return wasThere;
}

function trustFile(home: Home, { path }: PlaceInClone): string {
  return join(home.trustFolder, `${digestOf(path)}.json`);
}

/** A file that is damaged, or is about another clone, trusts nothing. The next `trust` replaces it. */
function readTrust(home: Home, place: PlaceInClone): Trust {
  const file = trustFile(home, place);
  try {
    const parsed = home.machine.readJson(file);
    checkFormat('trust', file, parsed);
    const { clone, digests, identity } = Object(parsed);
    if (!Array.isArray(digests)) return NO_TRUST;
    const lacksIdentity = clone === undefined;
    // Where no token could be written, the path alone decides.
    const isSameClone = lacksIdentity
      ? wasCloneOf(file, place, identity)
      : clone === null || clone === identityOf(place);
    return isSameClone ? { digests, lacksIdentity } : NO_TRUST;
  } catch (error) {
    if (hasCode(error, 'DAMAGED_FILE')) return NO_TRUST;
    throw error;
  }
}

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
