/**
 * The leader's answers to the reads of followers. Keys expire by the leader's clock, so only it can tell which entries a follower needs in
 * order not to see a key whose time was over when the read began. It can tell that only once it has applied the confirmed index itself.
 * To the core, an answer that is held until then is only a message that was slow.
 */

import type { LogIndex } from '../../../../protocols/consensus/types.js';
import type { ReadIndexResponse } from '../../../../protocols/raft/messages.js';
import { Queue } from '../../shared/queue.js';
import type { ClockEntries } from './clock-entries.js';

/** What the answers need from the driver. */
export interface FollowerReadPorts {
  appliedIndex(): LogIndex;
  send(response: ReadIndexResponse): void;
  /** Lets the followers know of the newest commit without waiting for a tick. */
  announceCommit(): void;
}

export class FollowerReads {
  private readonly held = new Queue<{ readonly response: ReadIndexResponse; readonly timeMs: number }>();
  /** When the newest request arrived, by the leader's clock. No read that is being confirmed began later. */
  private askedMs = 0;

  constructor(
    private readonly clockEntries: ClockEntries,
    private readonly ports: FollowerReadPorts,
  ) {}

  /** Call it before the core gets a request. */
  asked(): void {
    this.askedMs = this.clockEntries.beginRead() ?? this.askedMs;
  }

  /** Takes an answer of the core that is no refusal. */
  confirmed(response: ReadIndexResponse): void {
    this.held.push({ response, timeMs: this.askedMs });
    this.release();
  }

  /** Call it after entries were applied, and in every turn. A former leader drops what it cannot answer, and the follower asks again. */
  release(): void {
    const { clockEntries, held, ports } = this;
    for (let first = held.first; first !== undefined; first = held.first) {
      const { response, timeMs } = first;
      if (response.index > ports.appliedIndex()) return;
      const expiry = clockEntries.expireBy(timeMs);
      if (expiry === 'pending') return;
      held.shift();
      if (expiry === 'notLeader') continue;
      const index = clockEntries.expiryIndex;
      if (index > response.index) ports.announceCommit();
      ports.send(index > response.index ? { ...response, index } : response);
    }
  }
}
