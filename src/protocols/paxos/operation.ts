/** A request in progress: the proposer runs one round after another until it is done. */
import { type Ballot, isSameBallot } from './ballot.js';
import type { Changed, FailureReason } from './effects.js';
import type { Acceptance, RegisterState, RegisterValue } from './register.js';

/** The result of a request, with its reply if it was chosen. */
export type End<Reply> =
  | {
      readonly type: 'chosen';
      readonly reply: Reply | null;
      readonly ballot: Ballot;
      readonly value: RegisterValue;
    }
  | { readonly type: 'refused' | 'unknown'; readonly reason: FailureReason };

export interface Request<Reply> {
  /** Like `Change`, but requests of the core itself need no reply. */
  change(state: RegisterState | null): Changed<Reply | null>;
  readonly deadlineTick: number;
  /**
   * Set for garbage collection: every acceptor has to accept instead of just a majority, and any other request takes
   * precedence.
   */
  readonly isCollection: boolean;
  /** The driver's name for the request; null for requests of the core itself. */
  readonly name: number | null;
  /** Called exactly once. */
  end(end: End<Reply>): void;
}

/** One ballot: it is promised first, then its value is accepted. Sets of nodes are bits. */
export interface Round {
  readonly ballot: Ballot;
  /** The proposer's age when the round began. All messages of the round carry it, including repeated ones. */
  readonly age: number;
  phase: 'prepare' | 'accept';
  /** Whether the ballot was promised with the accept before it. */
  readonly skipsPrepare: boolean;
  /** The newest acceptance among the promises so far. */
  newest: Acceptance | null;
  /** The nodes that promised or, in the second phase, accepted. */
  answered: number;
  rejected: number;
  /** Set once, in the second phase: a ballot has only one value. */
  value: RegisterValue | null;
  next: Ballot | null;
  nextPromised: number;
  readonly beganTick: number;
  sentTick: number;
}

/** A change that was proposed, and may still be chosen. */
interface Attempt<Reply> {
  readonly ballot: Ballot;
  readonly reply: Reply | null;
}

export class Operation<Reply> {
  /** Null while the operation waits to retry. */
  round: Round | null = null;
  retryTick = 0;
  conflicts = 0;
  /** Those of the conflicts that ended a round in its first phase. */
  lostPrepares = 0;
  /** Whether the next ballot may be cached when the operation is done. */
  mayCache = true;
  /** The reply of the newest proposal. */
  reply: Reply | null = null;
  private readonly attempts: Attempt<Reply>[] = [];

  constructor(
    readonly key: string,
    readonly request: Request<Reply>,
  ) {}

  /** Whether a change was proposed and its outcome is unknown. */
  get isUncertain(): boolean {
    return this.attempts.length > 0;
  }

  /**
   * Returns the value to propose with `ballot`, given the newest value known to a majority. That is the
   * result of the change, unless `newest` already includes an earlier attempt.
   */
  propose(ballot: Ballot, newest: RegisterValue): RegisterValue {
    const before = this.attemptIn(newest);
    if (before !== undefined) {
      this.reply = before.reply;
      return newest;
    }
    const { state, reply } = this.request.change(newest.state);
    this.reply = reply;
    if (state === newest.state) return newest;
    this.attempts.push({ ballot, reply });
    return changedValue(newest, state, ballot);
  }

  private attemptIn({ changes }: RegisterValue): Attempt<Reply> | undefined {
    return this.attempts.find(({ ballot }) => changes.some((change) => isSameBallot(change, ballot)));
  }
}

/** Keeps only the newest change of each proposer, which runs one request per register at a time. */
function changedValue(before: RegisterValue, state: RegisterState | null, ballot: Ballot): RegisterValue {
  const others = before.changes.filter((change) => change.nodeId !== ballot.nodeId);
  return { state, changes: [...others, ballot] };
}
