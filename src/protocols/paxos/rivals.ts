/**
 * How proposers that want the same register take turns. It changes only when a round begins, and with which ballot, so it cannot
 * harm safety.
 *
 * Random waits alone (Paxos Made Simple, section 2.4) are not enough if a majority needs the acceptor of the rival, as it does while
 * one of three nodes is away. A busy rival's own acceptor hears of its ballots first. So it has promised a higher one before another
 * proposer's prepare arrives, or does so before the accept. Two rules end that:
 * - A proposer whose prepares come too late skips ballots, to get ahead of those that the rival uses in the meantime.
 * - A proposer whose own acceptor has promised a rival's ballot begins no round until the rival's accept has arrived.
 */
import { type Ballot, isBefore } from './ballot.js';
import type { RegisterBallot } from './register.js';

/** More ballots than a busy node uses during a round trip. */
const SKIPPED_MAX = 4096;

/** How many ballots an operation skips after losing this many prepares. One loss is no sign of a busy rival. */
export function ballotsToSkip(lostPrepares: number): number {
  return lostPrepares < 2 ? 0 : Math.min(8 ** (lostPrepares - 1), SKIPPED_MAX);
}

interface Turn {
  ballot: Ballot;
  readonly endTick: number;
}

/** The registers on which a rival is between its prepare and its accept. */
export class RivalTurns {
  /** In the order of their ends. */
  private readonly turns = new Map<string, Turn>();

  has(key: string): boolean {
    return this.turns.size > 0 && this.turns.has(key);
  }

  /** The turn ends at `endTick` at the latest, because the rival may have failed. Further prepares do not prolong it. */
  begin({ ballot, key }: RegisterBallot, endTick: number): void {
    const turn = this.turns.get(key);
    if (turn === undefined) this.turns.set(key, { ballot, endTick });
    else turn.ballot = ballot;
  }

  /** An accept has arrived. Returns whether it has ended a turn. */
  end({ ballot, key }: RegisterBallot): boolean {
    const turn = this.turns.size > 0 ? this.turns.get(key) : undefined;
    return turn !== undefined && !isBefore(ballot, turn.ballot) && this.turns.delete(key);
  }

  expire(nowTick: number): void {
    for (const [key, { endTick }] of this.turns) {
      if (endTick > nowTick) return;
      this.turns.delete(key);
    }
  }
}
