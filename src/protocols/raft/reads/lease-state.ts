/** What a node knows of read leases. The rules, and their proof, are in `lease.ts` and `proxy-lease.ts`. */
import type { LogIndex, NodeId, Term } from '../../consensus/types.js';
import type { RequestVote } from '../messages.js';
import type { LeaseOptions } from '../options.js';

export const NEVER = Number.NEGATIVE_INFINITY;

/** The lease that a proxy has. */
interface HeldLease {
  /** The end of the leader's log when it granted the lease. */
  readonly index: LogIndex;
  readonly endsMs: number;
  /** The leader's wall clock is at most this far ahead of `nowMs`. */
  readonly leaderWallAheadMs: number;
  /** The same for the proxy's own wall clock, which also counts the time in which the machine sleeps. */
  readonly leaderWallSkewMs: number;
}

export class LeaseState {
  /** Until then, this node votes for no one. */
  promisedUntilMs: number;
  /** The end of the promise that the previous process may have given. This one does not know to whom. */
  readonly inheritedUntilMs: number;
  /** The term of the leader that has got the newest promise of this process; 0 if none has. */
  promisedTerm: Term = 0;
  /** The last request for a vote that the newest promise has kept this node from answering. */
  unanswered: RequestVote | null = null;
  /** Every member has promised. Followers learn that from their leader, so that the next one need not hear from a failed node. */
  isAgreed = false;
  /** On a leader: when its lease ends. */
  endsMs = NEVER;
  /** The last term in which this node has sent a TimeoutNow. */
  waivedTerm = 0;
  /** The rounds whose answers could still give a lease, oldest first, and the end of that lease. */
  readonly rounds: { readonly round: number; readonly endsMs: number }[] = [];
  /** On a leader: until when each proxy may have a lease. */
  readonly granted = new Map<NodeId, number>();
  held: HeldLease | null = null;

  constructor(
    readonly options: LeaseOptions,
    mayHavePromised: boolean,
  ) {
    this.inheritedUntilMs = mayHavePromised ? options.nowMs() + options.durationMs : NEVER;
    this.promisedUntilMs = this.inheritedUntilMs;
  }
}
