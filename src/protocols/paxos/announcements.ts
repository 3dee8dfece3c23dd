/** Chosen ballots that the other nodes have to be notified of. They wait for a message that is sent anyway, or for a tick. */
import type { RegisterBallot } from './register.js';

const NONE: readonly RegisterBallot[] = [];

export class Announcements {
  private waiting: RegisterBallot[] = [];
  private mayLeave = false;

  get isEmpty(): boolean {
    return this.waiting.length === 0;
  }

  get isDue(): boolean {
    return this.mayLeave && this.waiting.length > 0;
  }

  add(chosen: RegisterBallot): void {
    this.waiting.push(chosen);
  }

  /** A message goes to all nodes in this turn. */
  join(): void {
    this.mayLeave = true;
  }

  tick(): void {
    if (this.waiting.length > 0) this.mayLeave = true;
  }

  /** The ballots to announce in this turn; usually those of earlier turns. */
  take(): readonly RegisterBallot[] {
    const due = this.isDue ? this.waiting : NONE;
    if (due.length > 0) this.waiting = [];
    this.mayLeave = false;
    return due;
  }

  clear(): void {
    this.waiting = [];
  }
}
