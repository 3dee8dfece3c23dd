/** The leases of expiring keys in the model of etcd. */
import { expiryOf, OPEN_TAGS, TAGS, taggedLease } from '../../../src/server/etcd/keys/lease-ids.js';

/** The claim of a tag has the form of such a lease, at the end of its span. */
export function isOfKeys(lease: bigint): boolean {
  const timeMs = expiryOf(lease);
  if (timeMs === null || timeMs % 600_000 !== 0) return timeMs !== null;
  return lease < taggedLease(timeMs, OPEN_TAGS)! || lease > taggedLease(timeMs, TAGS - 1)!;
}
