/**
 * Writes that this node has forwarded to the leader for its own clients, until their outcome is known. All went to one leader in
 * one term, because nothing is sent elsewhere while one of them is open.
 */

import { invariant } from '../../../../protocols/consensus/invariant.js';
import type { LogIndex, NodeId, Term } from '../../../../protocols/consensus/types.js';
import { notCommittedInTime } from '../../error-replies.js';
import type { Host } from '../../host.js';
import type { RoutedWrite } from './waiting-writes.js';

/** Leaves room to count up within the range of exact integers in a double. */
const FIRST_REQUEST_MAX = 2 ** 52;

/** A write, the leader that it is sent to, and where in the log its entry can be. */
export interface ForwardedWrite {
  readonly write: RoutedWrite;
  readonly leader: NodeId;
  /** The only term in which the leader may propose the write. */
  readonly term: Term;
  /** The entry can only come after this index: everything committed before sending is in that leader's log. */
  readonly afterIndex: LogIndex;
}

export class ForwardedWrites {
  /** The term of the newest write. */
  term: Term = 0;
  /** The connection has broken since the newest write: the open ones may or may not have arrived. */
  isLost = false;
  private leader: NodeId | null = null;
  private readonly writes = new Map<number, ForwardedWrite>();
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
    return this.writes.size === 0;
  }

  /** Whether there is a write that the leader of `term` may never answer. */
  hasDoubtful(term: Term): boolean {
    return !this.isEmpty && (this.isLost || this.term !== term);
  }

  /** Returns the number that the leader must answer with. No write may be doubtful in its term. */
  add(forwarded: ForwardedWrite): number {
    invariant(!this.hasDoubtful(forwarded.term), 'a write overtakes one whose outcome is open');
    this.term = forwarded.term;
    this.leader = forwarded.leader;
    this.isLost = false;
    this.lastRequest += 1;
    this.writes.set(this.lastRequest, forwarded);
    return this.lastRequest;
  }

  /** The write that `leader` answers; null if it was already answered or sent to another node. */
  take(leader: NodeId, request: number): RoutedWrite | null {
    const forwarded = this.writes.get(request);
    if (forwarded === undefined || forwarded.leader !== leader) return null;
    this.writes.delete(request);
    return forwarded.write;
  }

  takeAll(): readonly ForwardedWrite[] {
    const taken = [...this.writes.values()];
    this.writes.clear();
    return taken;
  }

  peerLost(peer: NodeId): void {
    if (peer === this.leader) this.isLost = true;
  }

  expire(nowMs: number): void {
    for (const [request, { write }] of this.writes) {
      const waitedMs = nowMs - write.startedMs;
      if (waitedMs < this.timeoutMs) continue;
      this.writes.delete(request);
      write.answer(notCommittedInTime(waitedMs));
    }
  }
}
