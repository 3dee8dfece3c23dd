/** Writes that this node has forwarded to the leader for its own clients, until their outcome is known. */

import { invariant } from '../../../../protocols/consensus/invariant.js';
import type { LogIndex, NodeId, Term } from '../../../../protocols/consensus/types.js';
import { leaderLost, notCommittedInTime } from '../../error-replies.js';
import type { Host } from '../../host.js';
import type { RoutedWrite } from './waiting-writes.js';

/** Leaves room to count up within the range of exact integers in a double. */
const FIRST_REQUEST_MAX = 2 ** 52;

/** The leader that a write is sent to, and where in the log its entry can be. */
export interface Destination {
  readonly leader: NodeId;
  /** The only term in which the leader may propose the write. */
  readonly term: Term;
  /**
   * The entry can only come after this index: everything committed before sending is in that leader's log.
   */
  readonly afterIndex: LogIndex;
}

export interface ForwardedWrite extends Destination {
  readonly write: RoutedWrite;
}

export class ForwardedWrites {
  /** Sent in `latestTerm`, over a connection that has not broken since. */
  private readonly latest = new Map<number, ForwardedWrite>();
  private latestTerm: Term = 0;
  /** Sent in an earlier term, or over a connection that broke: they may or may not have been proposed. */
  private readonly doubtful = new Map<number, ForwardedWrite>();
  private lastRequest: number;

  /**
   * Numbers start at a random value: the leader may answer a write from before this node restarted, and that
   * answer must not be mistaken for a current one.
   */
  constructor(
    private readonly timeoutMs: number,
    host: Pick<Host, 'random'>,
  ) {
    this.lastRequest = Math.floor(host.random() * FIRST_REQUEST_MAX);
  }

  get isEmpty(): boolean {
    return this.latest.size + this.doubtful.size === 0;
  }

  /** Whether there is a write that the leader of `term` may never answer. */
  hasDoubtful(term: Term): boolean {
    return this.doubtful.size > 0 || (this.latestTerm !== term && this.latest.size > 0);
  }

  /** Returns the number that the leader must answer with. No write may be doubtful in `term`. */
  add({ leader, term, afterIndex }: Destination, write: RoutedWrite): number {
    invariant(!this.hasDoubtful(term), 'a write overtakes one whose outcome is open');
    this.latestTerm = term;
    this.lastRequest += 1;
    this.latest.set(this.lastRequest, { leader, term, afterIndex, write });
    return this.lastRequest;
  }

  /** The write that `leader` answers; null if it was already answered or sent to another node. */
  take(leader: NodeId, request: number): RoutedWrite | null {
    const holder = this.latest.has(request) ? this.latest : this.doubtful;
    const forwarded = holder.get(request);
    if (forwarded === undefined || forwarded.leader !== leader) return null;
    holder.delete(request);
    return forwarded.write;
  }

  /** Removes and returns writes sent before `term`. */
  takeBefore(term: Term): readonly ForwardedWrite[] {
    this.doubt((forwarded) => forwarded.term < term);
    return this.takeDoubtful((forwarded) => forwarded.term < term);
  }

  /** The connection to `peer` broke: messages in transit may or may not have arrived. */
  peerLost(peer: NodeId): void {
    this.doubt((forwarded) => forwarded.leader === peer);
  }

  /**
   * The leader of `term` is connected again. Only the next term would show what it received, and that may be
   * far off.
   */
  leaderBack(term: Term): void {
    const lost = this.takeDoubtful((forwarded) => forwarded.term === term);
    for (const { leader, write } of lost) write.answer(leaderLost(leader));
  }

  expire(nowMs: number): void {
    for (const writes of [this.doubtful, this.latest]) {
      for (const [request, { write }] of writes) {
        const waitedMs = nowMs - write.startedMs;
        if (waitedMs < this.timeoutMs) continue;
        writes.delete(request);
        write.answer(notCommittedInTime(waitedMs));
      }
    }
  }

  private doubt(isMeant: (forwarded: ForwardedWrite) => boolean): void {
    for (const [request, forwarded] of this.latest) {
      if (!isMeant(forwarded)) continue;
      this.latest.delete(request);
      this.doubtful.set(request, forwarded);
    }
  }

  private takeDoubtful(isMeant: (forwarded: ForwardedWrite) => boolean): readonly ForwardedWrite[] {
    const taken: ForwardedWrite[] = [];
    for (const [request, forwarded] of this.doubtful) {
      if (!isMeant(forwarded)) continue;
      this.doubtful.delete(request);
      taken.push(forwarded);
    }
    return taken;
  }
}
