/**
 * A bounded queue of writes that cannot be sent yet, because no leader is known or it is transferring
 * leadership.
 */
import type { Term } from '../../../../protocols/consensus/types.js';
import type { Answer } from '../../engine.js';
import { noLeaderFound, tooManyWaiting } from '../../error-replies.js';

const WAITING_WRITES_MAX = 100_000;
const WAITING_BYTES_MAX = 64 * 1024 * 1024;

/** An encoded command to pass to the leader. */
export interface RoutedWrite {
  /** Encoded by `encodeCommand`; the leader adds the time. */
  readonly payload: Uint8Array;
  readonly answer: Answer;
  /** See `Engine.write`. */
  readonly isWanted?: (() => boolean) | undefined;
  /** The only term in which the write may be proposed, and only here; null if it may go to any leader. */
  readonly onlyInTerm: Term | null;
  /** Monotonic milliseconds. */
  readonly startedMs: number;
  /** Number of the write on this node, which preserves the order across a change of leader. */
  readonly arrival: number;
  /** The write's name in the trace; null if there were no subscribers when it arrived. */
  readonly origin: string | null;
}

export class WaitingWrites {
  private writes: RoutedWrite[] = [];
  private bytes = 0;

  constructor(private readonly timeoutMs: number) {}

  get isEmpty(): boolean {
    return this.writes.length === 0;
  }

  add(write: RoutedWrite): void {
    const full = this.writes.length >= WAITING_WRITES_MAX || this.bytes > WAITING_BYTES_MAX;
    if (full) {
      write.answer(tooManyWaiting());
      return;
    }
    this.writes.push(write);
    this.bytes += write.payload.length;
  }

  /** Removes and returns all writes, in order of arrival. */
  takeAll(): readonly RoutedWrite[] {
    const taken = this.writes.sort((a, b) => a.arrival - b.arrival);
    this.writes = [];
    this.bytes = 0;
    return taken;
  }

  expire(nowMs: number): void {
    if (this.writes.every((write) => nowMs - write.startedMs < this.timeoutMs)) return;
    for (const write of this.takeAll()) {
      const waitedMs = nowMs - write.startedMs;
      if (waitedMs < this.timeoutMs) this.add(write);
      else write.answer(noLeaderFound(waitedMs));
    }
  }
}
