/**
 * A command of many megabytes keeps each node busy for longer than an election timeout: receiving, writing,
 * sending and applying it each block the node. Followers cannot distinguish such a leader from one that
 * hangs, so the leader announces long work in its heartbeats. Followers then wait longer for it
 * (`patience.ts`), and the leader waits longer for their answers.
 */
import type { RaftState } from './state.js';

/** During long work, followers have this many election timeouts to answer. */
const ANSWER_TIMEOUTS = 3;
/** Commands of at least this size, in bytes, are announced as long work. */
const LONG_WORK_BYTES_MIN = 1_048_576;

/** A large command is arriving at this leader, which notifies its followers before the work blocks it. */
export function expectLongWork(state: RaftState): void {
  if (!announcesSilence(state)) {
    for (const progress of state.progress.values()) progress.heartbeatDue = true;
    state.sendsDue = true;
  }
  state.longWorkTicks = state.options.electionTimeoutTicksMax;
}

/** A quorum has to answer a leader within this many ticks. Followers with a large command take longer. */
export function quorumTimeoutTicks(state: RaftState): number {
  const { electionTimeoutTicksMax } = state.options;
  return announcesSilence(state) ? ANSWER_TIMEOUTS * electionTimeoutTicksMax : electionTimeoutTicksMax;
}

/** Whether this leader is doing long work, or is about to. */
export function announcesSilence({ longWorkTicks, uncommittedBytes }: RaftState): boolean {
  return longWorkTicks > 0 || uncommittedBytes >= LONG_WORK_BYTES_MIN;
}
