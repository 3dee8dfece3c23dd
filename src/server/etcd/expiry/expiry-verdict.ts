/**
 * Decides whether a key has expired, once this gateway's clock says so. Another clock may have given the key its time, and every comparison of
 * two clocks has an error in which a lock would be lost. So a write needs the proof of the key's lease (`lease-deadlines.ts`). A read frees
 * nothing, and must not wait, so it believes the clock unless something contradicts that.
 */

/**
 * After etcd has started a lease again, its proof takes the lease's whole time once more. That is bearable for a lock, but a key of a
 * month would never end. Only for leases longer than this do the clocks decide in the end.
 */
const PROVABLE_SECONDS_MAX = 120;
/** A lease is up to a second longer than its key needs, and etcd reports the rest in whole seconds. */
export const ROUNDING_MS = 2000;

export interface ExpiryEvidence {
  /** Whether the command would store or delete something because the key has expired. */
  readonly isWrite: boolean;
  /** How long the key may still live according to its lease; 0 or less if it has certainly expired. */
  readonly leftMs: number;
  /** How long the key was to live at most. */
  readonly lifeSeconds: number;
  /** Whether no clock is known to be before the key's time. */
  readonly doClocksAgree: boolean;
  /** Whether every clock that may have given the key its time has certainly passed that time. */
  readonly haveAllClocksPassed: boolean;
}

/** A write waits while the proof is `pending`. If the expiry is `disputed`, a clock is wrong, and the command is refused. */
export type ExpiryVerdict = 'expired' | 'pending' | 'disputed';

export function judgeExpiry(evidence: ExpiryEvidence): ExpiryVerdict {
  const { doClocksAgree, haveAllClocksPassed, isWrite, leftMs, lifeSeconds } = evidence;
  if (leftMs <= 0) return 'expired';
  if (lifeSeconds > PROVABLE_SECONDS_MAX && haveAllClocksPassed) return 'expired';
  if (leftMs > ROUNDING_MS && !doClocksAgree) return 'disputed';
  return isWrite ? 'pending' : 'expired';
}
