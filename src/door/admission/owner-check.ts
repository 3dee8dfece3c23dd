/**
 * Decides whether a client of a port on loopback, which all users of the machine share, is the owner or root. As in the peer authentication of
 * PostgreSQL, the system says who holds the other end. conclave's own programs save that lookup with a proof of the cluster's secret.
 */

import { errorMessage } from '../../base/errors/user-error.js';
import type { Link } from '../../base/host/link.js';
import type { FirstBytes } from './first-bytes.js';

/** How long a connection that the lookup has not admitted may still send a proof. */
const PROOF_MS = 5000;

export const UNKNOWN_USER = 'the system does not show whose it is';

/** What the system knows. */
export interface Owners {
  readonly users: ReadonlySet<number | undefined>;
  /** Null if nobody holds the other end, or if the system does not show who. */
  userAt(link: Link): Promise<number | null>;
  isProof(link: Link, first: Buffer): boolean;
}

/** Resolves with the reason for a refusal, or null. A proof that comes late still counts, since a lookup may be slow or fail. */
export async function checkOwner(link: Link, first: FirstBytes, owners: Owners): Promise<string | null> {
  if (first.bytes !== undefined) return owners.isProof(link, first.bytes) ? null : lookUp(link, owners);
  const lookup = lookUp(link, owners);
  const isProven = first.within(PROOF_MS).then((bytes) => bytes !== undefined && owners.isProof(link, bytes));
  return Promise.race([
    isProven.then((is) => (is ? null : lookup)),
    lookup.then(async (reason) => (reason === null || (await isProven) ? null : reason)),
  ]);
}

async function lookUp(link: Link, owners: Owners): Promise<string | null> {
  const user = await owners.userAt(link).catch(errorMessage);
  if (typeof user === 'string') return `${UNKNOWN_USER} (${user})`;
  if (user === null) return UNKNOWN_USER;
  if (!owners.users.has(user)) return `it comes from the user with id ${user}`;
  // After a reset, the answer may be about a later connection with the same ports. Writing nothing reveals a reset behind unread input.
  return !link.destroyed && link.write('') ? null : UNKNOWN_USER;
}
