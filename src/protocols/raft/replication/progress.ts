/**
 * What the leader knows about a follower's log. In `probe` it looks for the index where the logs agree, one
 * message at a time. In `replicate` it sends without waiting for answers. In `snapshot` the log no longer has
 * the entries that the follower needs.
 */
import type { LogIndex, NodeId, ProgressState, SnapshotMetadata } from '../../consensus/types.js';
import { CatchingUp } from '../membership/catching-up.js';
import { InflightWindow } from './inflight.js';

/** Plain data for display. */
export type FollowerProgress = Readonly<ReturnType<Progress['describe']>>;

/** A snapshot that is being sent. The next piece is sent once the follower has answered the last one. */
export interface SnapshotSending {
  readonly metadata: SnapshotMetadata;
  /** The offset of the piece that is in flight or about to be sent. */
  offset: number;
  /** The size of the whole snapshot; 0 until the first piece is sent. */
  totalBytes: number;
  /** Ticks since the piece was sent; null if it is due now. */
  waitedTicks: number | null;
}

/** A follower that may have lost data that it acknowledged, see `recovery.ts`. */
export interface Recovery {
  /** The process that is recovering. */
  readonly incarnation: number;
  /** The follower has recovered once it has this entry. */
  readonly fenceIndex: LogIndex;
  /** Whether its acknowledgements count, because every voter, this one included, elected the leader. */
  readonly counts: boolean;
}

export class Progress {
  state: ProgressState = 'probe';
  /** The follower has this log up to here, on disk. Decreases only if the follower lost its disk. */
  matchIndex: LogIndex = 0;
  snapshot: SnapshotSending | null = null;
  /** A probe is in flight. The next one waits for its answer or for the next heartbeat. */
  probeSent = false;
  /** A message is due in this turn, even without entries. */
  heartbeatDue = false;
  /** The commit index last sent to the follower. */
  announcedCommit: LogIndex = 0;
  /** It waits for the news of a commit, so it gets that even while proposals are expected. */
  awaitsCommit = false;
  /** Whether the follower has answered since the last CheckQuorum. */
  recentlyActive = false;
  /** The same for the period before. */
  private formerlyActive = false;
  /** Only kept up to date for learners. */
  readonly catchingUp = new CatchingUp();
  /** The newest ReadIndex round that the follower confirmed. */
  readRound = 0;
  /** Whether the follower supports read leases; null until it has answered. */
  promises: boolean | null = null;
  /** Until then at least, the follower votes for no one. */
  promisedUntilMs = Number.NEGATIVE_INFINITY;
  /** Whether the follower has the adaptive heartbeat; null until it has answered. */
  adapts: boolean | null = null;
  /** Null unless the follower is recovering. */
  recovery: Recovery | null = null;
  readonly inflight: InflightWindow;

  constructor(
    readonly id: NodeId,
    public nextIndex: LogIndex,
    window: { readonly inflightMessagesMax: number; readonly inflightBytesMax: number },
  ) {
    this.inflight = new InflightWindow(window.inflightMessagesMax, window.inflightBytesMax);
  }

  becomeProbe(nextIndex: LogIndex): void {
    this.enter('probe');
    this.nextIndex = Math.max(nextIndex, this.matchIndex + 1);
  }

  /** Whether this follower may count in the leader's quorums. */
  get countsInQuorum(): boolean {
    return this.recovery === null || this.recovery.counts;
  }

  /** Whether the follower has answered within the last two election timeouts, and at least within one. */
  get isActive(): boolean {
    return this.recentlyActive || this.formerlyActive;
  }

  /** CheckQuorum begins a new period. */
  beginPeriod(): void {
    this.formerlyActive = this.recentlyActive;
    this.recentlyActive = false;
  }

  /** The follower's process restarted, and may have lost what the previous one acknowledged. */
  forget(): void {
    this.matchIndex = 0;
    this.readRound = 0;
    if (this.state !== 'probe') this.becomeProbe(this.nextIndex);
  }

  becomeReplicate(): void {
    this.enter('replicate');
    this.nextIndex = this.matchIndex + 1;
    this.announcedCommit = 0;
  }

  becomeSnapshot(metadata: SnapshotMetadata): void {
    this.enter('snapshot');
    this.snapshot = { metadata, offset: 0, totalBytes: 0, waitedTicks: null };
  }

  describe() {
    // Right after CheckQuorum, no follower has had time to answer.
    const { id, state, matchIndex, nextIndex, isActive: recentlyActive } = this;
    const inflightMessages = this.inflight.messages;
    const recovering = this.recovery !== null;
    return { id, state, matchIndex, nextIndex, inflightMessages, recentlyActive, recovering };
  }

  private enter(state: ProgressState): void {
    this.state = state;
    this.snapshot = null;
    this.probeSent = false;
    this.inflight.clear();
  }
}
