/**
 * Entries that only move the machine's clock. Reads must depend on the log alone, so a key expires by an entry.
 * Otherwise it could reappear under a later leader with a slower clock.
 */
import { EntryKind, type LogIndex } from '../../../../protocols/consensus/types.js';
import { encodeCommand } from '../../../store/codec/command-codec.js';
import type { RaftParts } from './raft-parts.js';

/** `pending`: an entry has to be applied first. `notLeader`: likewise, but this node cannot propose it. */
export type Expiry = 'done' | 'pending' | 'notLeader';

export class ClockEntries {
  /** The newest one proposed here. */
  private last = { index: 0, term: 0, timeMs: 0 };
  /** The count of expiries, and an index by which it had been reached. */
  private expired = { count: 0, index: 0 };

  constructor(private readonly parts: RaftParts) {}

  /** For how long `proposeDue` has nothing to do. */
  get quietMs(): number {
    const { clock, core, store } = this.parts;
    const expiryMs = core.role === 'leader' ? store.nextExpiryMs : Number.POSITIVE_INFINITY;
    if (expiryMs === Number.POSITIVE_INFINITY) return expiryMs;
    const nowMs = clock.nowMs();
    // The clock counts whole milliseconds, so up to one more has passed.
    return store.timeMs > nowMs ? 0 : expiryMs - nowMs - 1;
  }

  /** A replica that has applied this index lacks none of the expiries that this one has applied. */
  get expiryIndex(): LogIndex {
    return Math.min(Math.max(this.last.index, this.expired.index), this.parts.store.lastApplied);
  }

  /** Entries were applied. Each removes only some of the keys that are due. */
  applied(): void {
    const { store } = this.parts;
    if (store.expiries !== this.expired.count)
      this.expired = { count: store.expiries, index: store.lastApplied };
    if (store.hasExpiredKeys) this.proposeDue();
  }

  /** Returns the time for `expireBy`, or null unless this node leads. Keys that are due expire while the read is being confirmed. */
  beginRead(): number | null {
    const { clock, core } = this.parts;
    if (core.role !== 'leader') return null;
    this.proposeDue();
    return clock.nowMs();
  }

  /**
   * Whether the store hides every key whose time was over at `timeMs`, by default now. If not, it proposes an entry. Ask only after the
   * read's index is applied: until then, the store of a new leader may not even have the key.
   */
  expireBy(timeMs: number = Number.POSITIVE_INFINITY): Expiry {
    const { clock, core, store } = this.parts;
    const { nextExpiryMs } = store;
    if (nextExpiryMs === Number.POSITIVE_INFINITY) return 'done';
    const nowMs = clock.nowMs();
    // A clock that was set back since then would not reach that time soon.
    const dueMs = Math.min(timeMs, nowMs);
    if (store.timeMs <= nowMs && (nextExpiryMs > dueMs || store.timeMs >= dueMs)) return 'done';
    // A read waits for one entry that sets the clock back, so it is answered even if the store stays ahead.
    const { last } = this;
    if (
      last.term === core.term &&
      last.index <= store.lastApplied &&
      last.timeMs >= timeMs &&
      store.timeMs >= timeMs
    )
      return 'done';
    this.proposeDue();
    return core.role === 'leader' ? 'pending' : 'notLeader';
  }

  /** Whether a leader whose clock shows at most `leaderMs` would propose none. A machine that is ahead of it shows that its clock has jumped. */
  isNoneDueBy(leaderMs: number): boolean {
    const { nextExpiryMs, timeMs } = this.parts.store;
    return nextExpiryMs === Number.POSITIVE_INFINITY || (timeMs <= leaderMs && leaderMs < nextExpiryMs);
  }

  /** Proposes one if a key is due, or if the machine's clock is ahead. */
  proposeDue(): void {
    const { clock, core, store, turns } = this.parts;
    if (core.role !== 'leader') return;
    const { nextExpiryMs } = store;
    if (nextExpiryMs === Number.POSITIVE_INFINITY) return;
    const stamp = clock.stamp(core.term);
    const timeMs = Math.abs(stamp);
    const isAhead = store.timeMs > timeMs;
    if (nextExpiryMs > timeMs && !isAhead) return;
    const { last } = this;
    const isPending = last.term === core.term && last.index > store.lastApplied;
    if (isPending && (isAhead || nextExpiryMs <= last.timeMs)) return;
    const proposed = core.propose(EntryKind.Command, encodeCommand({ kind: 'clock' }, stamp));
    if (!('index' in proposed)) return;
    clock.appended(stamp, proposed.term);
    this.last = { ...proposed, timeMs };
    turns.wake();
  }
}
