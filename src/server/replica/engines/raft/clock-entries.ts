/**
 * Entries that only move the machine's clock. Reads must depend on the log alone, so a key expires by an entry.
 * Otherwise it could reappear under a later leader with a slower clock.
 */
import { EntryKind, type LogIndex } from '../../../../protocols/consensus/types.js';
import { encodeCommand } from '../../../store/codec/command-codec.js';
import type { RaftParts } from './raft-parts.js';

export class ClockEntries {
  /** The newest one proposed here. */
  private last = { index: 0, term: 0, timeMs: 0 };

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

  /** Proposes one if a key is due, or if the machine's clock is ahead. Returns the index that reads wait for, or 0. */
  proposeDue(): LogIndex {
    const { clock, core, store, turns } = this.parts;
    if (core.role !== 'leader') return 0;
    const { nextExpiryMs } = store;
    if (nextExpiryMs === Number.POSITIVE_INFINITY) return 0;
    const stamp = clock.stamp(core.term);
    const timeMs = Math.abs(stamp);
    const isAhead = store.timeMs > timeMs;
    if (nextExpiryMs > timeMs && !isAhead) return 0;
    const { last } = this;
    const isPending = last.term === core.term && last.index > store.lastApplied;
    if (isPending && (isAhead || nextExpiryMs <= last.timeMs)) return last.index;
    const proposed = core.propose(EntryKind.Command, encodeCommand({ kind: 'clock' }, stamp));
    if (!('index' in proposed)) return 0;
    clock.appended(stamp, proposed.term);
    this.last = { ...proposed, timeMs };
    turns.wake();
    return proposed.index;
  }
}
