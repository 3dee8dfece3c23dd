/**
 * Trusts the wall clock: after a majority has answered, a leader serves reads without further confirmation
 * for one election timeout.
 */
import type { Effects } from '../../../../protocols/consensus/effects.js';
import { quorumValue } from '../../../../protocols/consensus/quorum.js';
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { RaftOptions, RecoveredState } from '../../../../protocols/raft/options.js';
import { answerConfirmedReads, beginReadRound } from '../../../../protocols/raft/reads/reads.js';
import type { NodeClock } from '../../world/clock.js';
import type { PlantedBug } from '../planted-bug.js';

interface ReadRound {
  readonly round: number;
  readonly wallMs: number;
}

class TrustsItsClock extends RaftCore {
  private tickedAtMs: number | null = null;
  /** Length of a tick: the shortest time between two of them. */
  private tickMs = Number.POSITIVE_INFINITY;
  private unconfirmed: ReadRound[] = [];
  private leaseEndsWallMs = Number.NEGATIVE_INFINITY;
  private ticks = 0;
  /** The target of a leadership transfer campaigns without waiting for the lease to end. */
  private hasTransferred = false;

  constructor(
    options: RaftOptions,
    recovered: RecoveredState,
    private readonly clock: NodeClock,
  ) {
    super(options, recovered);
  }

  override tick(): void {
    const nowMs = this.clock.nowMs();
    if (this.tickedAtMs !== null) this.tickMs = Math.min(this.tickMs, nowMs - this.tickedAtMs);
    this.tickedAtMs = nowMs;
    this.ticks += 1;
    super.tick();
    if (this.role === 'leader' && this.state.heartbeatElapsedTicks === 0) this.beginRound();
  }

  /** This node may have granted a lease before it restarted, so it does not vote until that lease is over. */
  override step(message: RaftMessage): void {
    const mayBreakLease = message.type === 'requestVote' && !message.leadershipTransfer;
    if (mayBreakLease && this.ticks < this.state.options.electionTimeoutTicksMin) return;
    super.step(message);
  }

  override takeEffects(): Effects<RaftMessage> {
    if (this.role === 'leader') this.readByLease();
    else this.endLease();
    return super.takeEffects();
  }

  /** Every heartbeat confirms that this node still leads; the lease starts when the heartbeat is sent. */
  private beginRound(): void {
    const { reads } = this.state;
    reads.round += 1;
    this.unconfirmed.push({ round: reads.round, wallMs: this.clock.wallMs() });
  }

  private readByLease(): void {
    const { state } = this;
    this.renewLease();
    if (state.transfer !== null) this.hasTransferred = true;
    if (this.clock.wallMs() >= this.leaseEndsWallMs || this.hasTransferred) return;
    beginReadRound(state);
    for (const progress of state.progress.values()) progress.readRound = state.reads.round;
    answerConfirmedReads(state);
  }

  private renewLease(): void {
    const { state } = this;
    const confirmed = quorumValue(state.configuration, (voter) =>
      voter === state.id ? state.reads.round : (state.progress.get(voter)?.readRound ?? 0),
    );
    const leaseMs = state.options.electionTimeoutTicksMin * this.tickMs;
    for (const { wallMs } of this.unconfirmed.filter(({ round }) => round <= confirmed)) {
      this.leaseEndsWallMs = wallMs + leaseMs;
    }
    this.unconfirmed = this.unconfirmed.filter(({ round }) => round > confirmed);
  }

  private endLease(): void {
    this.unconfirmed = [];
    this.hasTransferred = false;
    this.leaseEndsWallMs = Number.NEGATIVE_INFINITY;
  }
}

export const leaseReadOnJumpingClock: PlantedBug = {
  name: 'lease-read-on-jumping-clock',
  title: 'a leader serves reads under a lease that it measures by the wall clock',
  story:
    'A majority has just answered, so no other node can be elected for one election timeout, and until ' +
    'then the leader answers reads on its own. Then its clock is set back. The lease lasts a minute ' +
    'longer than the other nodes assume: they elect a new leader while the old one serves stale values.',
  source: 'dissertation, section 6.4.1: leases need clocks whose drift is bounded',
  exposedBy: ['clock-jump'],
  makeCore: (clock) => (options, recovered) => new TrustsItsClock(options, recovered, clock),
};
