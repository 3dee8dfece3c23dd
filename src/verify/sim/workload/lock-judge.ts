/** Checks the promises of one lock on what its clients send and receive, in true time. */
import { FencingTokens } from '../../check/fencing-tokens.js';
import type { Plan } from '../plan.js';
import { ViolationError } from '../violation.js';

/** One attempt to hold the lock. */
interface Attempt {
  readonly owner: string;
  readonly startedMs: number;
  /** Until when its lease certainly lasts. */
  leaseEndMs: number;
  /** Since when it has certainly been in the queue without a break. */
  queuedMs: number;
  releasedMs: number;
}

interface Grant {
  readonly attempt: Attempt;
  readonly token: number;
  /** When its owner first learned of it. */
  readonly knownMs: number;
  readonly queuedMs: number;
  promisedMs: number;
}

const NEVER = Number.POSITIVE_INFINITY;

/** A clock that runs fast ends leases early. Then only tokens are a promise. */
export function hasDriftingClocks({ faults }: Plan): boolean {
  return faults.some(({ name, words }) => name === 'clock-drift' || words?.join().includes('drift'));
}

export class LockJudge {
  private readonly attempts = new Map<string, Attempt>();
  private readonly grants = new FencingTokens<Grant>();
  /** The token of each fenced write, by its place in their order. */
  private readonly writes = new Map<number, number>();

  /** A fenced write from before this time may be lost, so that another gets its place. */
  private lostBeforeMs = 0;

  constructor(
    readonly name: string,
    /** How long a lease certainly lasts. */
    private readonly leaseMs: number,
    private readonly nowMs: () => number,
  ) {}

  get grantCount(): number {
    return this.grants.first.size;
  }

  /** Without syncs, locks survive a power failure, but the last writes under them need not. */
  lostPower(): void {
    this.writes.clear();
    this.lostBeforeMs = this.nowMs();
  }

  /** The owner is about to send its first call. */
  begin(owner: string): void {
    this.attempts.set(owner, {
      owner,
      startedMs: this.nowMs(),
      leaseEndMs: 0,
      queuedMs: NEVER,
      releasedMs: NEVER,
    });
  }

  /** The owner is about to send a release. */
  releasing(owner: string): void {
    const attempt = this.attemptOf(owner);
    attempt.releasedMs = Math.min(attempt.releasedMs, this.nowMs());
  }

  /** A call that waits was answered with nil. */
  queued(owner: string, sentMs: number): void {
    this.extend(this.attemptOf(owner), sentMs);
  }

  /** A call that acquires or renews was answered with a token. */
  granted(owner: string, token: number, sentMs: number): void {
    const attempt = this.attemptOf(owner);
    this.extend(attempt, sentMs);
    const known = this.grants.first.get(token);
    const grant = known ?? {
      attempt,
      token,
      knownMs: this.nowMs(),
      queuedMs: attempt.queuedMs,
      promisedMs: 0,
    };
    if (grant.attempt !== attempt)
      this.fail('tokens grow', `${owner} got token ${token}, which ${grant.attempt.owner} has had`);
    this.requireNewest(known === undefined ? 'tokens grow' : 'one holder at a time', owner, token, sentMs);
    grant.promisedMs = Math.max(grant.promisedMs, sentMs + this.leaseMs);
    this.grants.add(grant, grant.knownMs);
    for (const other of this.grants.first.values()) {
      if (other.token < token) this.compare(other, grant);
      if (other.token > token) this.compare(grant, other);
    }
  }

  /** A fence has held. `place`: that of the write behind it among all fenced writes; null if there was none. */
  passedFence(owner: string, token: number, sentMs: number, place: number | null): void {
    this.requireNewest('former holders are fenced', owner, token, sentMs);
    if (place === null || sentMs < this.lostBeforeMs) return;
    for (const [otherPlace, other] of this.writes) {
      if ((place - otherPlace) * (token - other) >= 0) continue;
      const [older, newer] = [Math.min(token, other), Math.max(token, other)];
      this.fail('former holders are fenced', `a write with token ${older} followed one with token ${newer}`);
    }
    this.writes.set(place, token);
  }

  /** The cluster has denied that the owner holds the lock. */
  denied(owner: string, token: number): void {
    const promisedMs = this.grants.first.get(token)?.promisedMs ?? 0;
    if (this.nowMs() >= promisedMs) return;
    this.fail('leases last', `${owner} lost the lock ${Math.ceil(promisedMs - this.nowMs())} ms too early`);
  }

  private extend(attempt: Attempt, sentMs: number): void {
    if (this.nowMs() >= attempt.leaseEndMs) attempt.queuedMs = this.nowMs();
    attempt.leaseEndMs = Math.max(attempt.leaseEndMs, sentMs + this.leaseMs);
  }

  private requireNewest(invariant: string, owner: string, token: number, sentMs: number): void {
    const newer = this.grants.newerThan(token, sentMs);
    if (newer !== null)
      this.fail(
        invariant,
        `${owner} succeeded with token ${token} after ${newer.attempt.owner} got ${newer.token}`,
      );
  }

  private compare(earlier: Grant, later: Grant): void {
    const [first, second] = [earlier.attempt, later.attempt];
    const overlapMs = Math.min(earlier.promisedMs, first.releasedMs) - later.knownMs;
    if (overlapMs > 0) {
      const problem = `${second.owner} got the lock ${Math.ceil(overlapMs)} ms before the lease of ${first.owner} ended`;
      this.fail('one holder at a time', problem);
    }
    if (later.queuedMs < first.startedMs)
      this.fail(
        'first come, first served',
        `${first.owner} got the lock before ${second.owner}, who was waiting`,
      );
  }

  private attemptOf(owner: string): Attempt {
    const attempt = this.attempts.get(owner);
    if (attempt === undefined) throw new Error(`${owner} has not begun`);
    return attempt;
  }

  private fail(invariant: string, problem: string): never {
    throw new ViolationError(invariant, `${this.name}: ${problem}`);
  }
}
