/**
 * Reads that are waiting. On a leader, they wait for a commit in its term and for a round of confirmations;
 * on a follower, to be forwarded and then for the leader's answer. This file only keeps the queues; the rules
 * are in `reads.ts`.
 */
import type { ReadReady, ReadRefused } from '../../consensus/effects.js';
import type { LogIndex, NodeId } from '../../consensus/types.js';

export interface ReadRequest {
  /** The follower that forwarded the read, or null if it came from this node's own driver. */
  readonly forwardedBy: NodeId | null;
  readonly incarnation: number;
  readonly context: number;
}

/** Reads that one round of heartbeats confirms together. */
export interface ReadRound {
  readonly round: number;
  /** `commitIndex` when the round began: no lower than when any of the reads arrived. */
  readonly index: LogIndex;
  readonly requests: readonly ReadRequest[];
}

/** Reads that this follower forwarded to the leader in one message. */
export interface ForwardedReads {
  readonly contexts: readonly number[];
  /** By the clock of leases; 0 without them. */
  readonly askedMs: number;
  /** By the wall clock; 0 without leases for proxies. */
  readonly askedWallMs: number;
  waitedTicks: number;
}

export class ReadQueue {
  /** On a leader: reads that are not yet part of a round. */
  waiting: ReadRequest[] = [];
  /** In the order of their rounds. */
  readonly rounds: ReadRound[] = [];
  /** Never restarts while the process lives, so no round number is used twice in a term. */
  round = 0;
  /** On a follower: contexts to forward in this turn. */
  toForward: number[] = [];
  readonly forwarded = new Map<number, ForwardedReads>();
  forwardedCount = 0;
  /** The leader has answered a forwarded read that was no longer waiting. */
  areAnswersLate = false;
  /** How many requests for a read index this node has answered under a lease. */
  leasedCount = 0;
  ready: ReadReady[] = [];
  refused: ReadRefused[] = [];
}
