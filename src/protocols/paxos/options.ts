/** The settings of a Paxos core. The state found on disk is passed as `DurableState`. */
import type { Configuration, GroupId, NodeId } from '../consensus/types.js';

export interface PaxosOptions {
  readonly id: NodeId;
  readonly groupId: GroupId;
  /** The one with which the cluster was created. A newer one in the recovered state wins, except for the addresses. */
  readonly configuration: Configuration;
  /** Whether the acceptor may have lost its latest promises. It does not answer until it has recovered. */
  readonly isRecovering: boolean;
  /** A request that is not chosen within this many ticks fails. */
  readonly requestTicks: number;
  /** Unanswered messages are sent again after this many ticks. */
  readonly resendTicks: number;
  /** A request fails after this many conflicts, if it has not timed out before. */
  readonly roundsMax: number;
  /** A proposer that lost a round waits 0 to 1 ticks, then 0 to 3, 0 to 7 … up to this many. */
  readonly backoffTicksMax: number;
  /** The number of requests that may wait for another one on the same key. */
  readonly waitingPerKeyMax: number;
  /** The total number of requests that may be running or waiting. */
  readonly requestsMax: number;
  /** Whether each accept carries the prepare of the next round, which saves a round trip. */
  readonly preparesAhead: boolean;
  /** Whether proposers take turns on a register: see `rivals.ts`. Default: they only wait at random, as in the papers. */
  readonly takesTurns?: boolean | undefined;
  /** The number of ballot counters reserved at a time. Each reservation costs one record on disk. */
  readonly countersReserved: number;
  /** A tombstone is collected after this many ticks. A failed collection is retried after the same time. */
  readonly collectAfterTicks: number;
  /** The maximum number of tombstones in one collection. */
  readonly collectedAtOnceMax: number;
  /** Returns a random number, uniform in [0, 1). */
  readonly random: () => number;
}
