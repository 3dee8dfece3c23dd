/** What a node knows of read leases. The rules, and their proof, are in `lease.ts`. */
import type { LeaseOptions } from '../options.js';

export const NEVER = Number.NEGATIVE_INFINITY;

export class LeaseState {
  /** Until then, this node votes for no one. */
  promisedUntilMs: number;
  /** Every member has promised. Followers learn that from their leader, so that the next one need not hear from a failed node. */
  isAgreed = false;
  /** On a leader: when its lease ends. */
  endsMs = NEVER;
  /** The last term in which this node has sent a TimeoutNow. */
  waivedTerm = 0;
  /** The rounds whose answers could still give a lease, oldest first, and the end of that lease. */
  readonly rounds: { readonly round: number; readonly endsMs: number }[] = [];

  constructor(
    readonly options: LeaseOptions,
    mayHavePromised: boolean,
  ) {
    this.promisedUntilMs = mayHavePromised ? options.nowMs() + options.durationMs : NEVER;
  }
}
