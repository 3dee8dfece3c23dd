/**
 * Tracks what is on disk, what is being written and which messages wait for it. A node acknowledges entries,
 * votes and promises only after the data is durable (Figure 2: "updated on stable storage before responding
 * to RPCs").
 */
import type { Persist } from '../../consensus/effects.js';
import { HeldMessages } from '../../consensus/held-messages.js';
import type { HardState, LogIndex } from '../../consensus/types.js';
import type { RaftMessage } from '../messages.js';
import type { RaftLog } from './log.js';

interface Outstanding {
  readonly sequence: number;
  /** The last of its entries that has not been overwritten since. */
  lastIndex: LogIndex;
}

export class Durability {
  private readonly outstanding: Outstanding[] = [];
  private hardStateChanged = false;
  /** The sequence number of the latest write that included the hard state. */
  private hardStateSequence = 0;
  private persistedSequence = 0;
  private firstUnsavedIndex: LogIndex;
  private readonly held = new HeldMessages<RaftMessage>();

  constructor(private durable: LogIndex) {
    this.firstUnsavedIndex = durable + 1;
  }

  /** The last index that is on this node's own disk. */
  get durableIndex(): LogIndex {
    return this.durable;
  }

  /** Whether the current term and vote are on this node's own disk. */
  get hardStateIsDurable(): boolean {
    return !this.hardStateChanged && this.hardStateSequence <= this.persistedSequence;
  }

  hasWork(log: RaftLog): boolean {
    const toSave = this.hardStateChanged || this.firstUnsavedIndex <= log.lastIndex;
    return toSave || this.held.hasWork;
  }

  markHardState(): void {
    this.hardStateChanged = true;
  }

  /** Holds a message until the current state is durable. Merges acknowledgements to the same leader. */
  hold(message: RaftMessage): void {
    this.held.hold(message, mergeAcknowledgements);
  }

  /** The log was truncated: the disk does not have the entries from `index` on, or is about to lose them. */
  truncated(index: LogIndex): void {
    this.durable = Math.min(this.durable, index - 1);
    this.firstUnsavedIndex = Math.min(this.firstUnsavedIndex, index);
    for (const each of this.outstanding) each.lastIndex = Math.min(each.lastIndex, index - 1);
  }

  /** A durable snapshot covers everything up to `index`. */
  coveredBySnapshot(index: LogIndex): void {
    this.durable = Math.max(this.durable, index);
    this.firstUnsavedIndex = Math.max(this.firstUnsavedIndex, index + 1);
  }

  /** A snapshot replaced the log: there are no entries after `index`, saved or unsaved. */
  replacedBySnapshot(index: LogIndex): void {
    this.truncated(index + 1);
    this.durable = index;
    this.firstUnsavedIndex = index + 1;
  }

  /**
   * Returns what to write now, or null. Messages held so far wait for that write; if everything is durable,
   * they are released at once.
   */
  take(log: RaftLog, hardState: HardState): Persist | null {
    const entries = log.slice(this.firstUnsavedIndex, log.lastIndex);
    let persist: Persist | null = null;
    if (this.hardStateChanged || entries.length > 0) {
      const sequence = this.held.nextSequence();
      persist = { sequence, hardState: this.hardStateChanged ? hardState : null, entries };
      this.outstanding.push({ sequence, lastIndex: log.lastIndex });
      if (this.hardStateChanged) this.hardStateSequence = sequence;
      this.hardStateChanged = false;
      this.firstUnsavedIndex = log.lastIndex + 1;
    }
    this.held.park();
    return persist;
  }

  /** Everything up to `sequence` is durable. Releases the messages that waited for it. */
  persisted(sequence: number): void {
    if (!this.held.persisted(sequence)) return;
    this.persistedSequence = sequence;
    let done = 0;
    for (const each of this.outstanding) {
      if (each.sequence > sequence) break;
      this.durable = Math.max(this.durable, each.lastIndex);
      done += 1;
    }
    this.outstanding.splice(0, done);
  }

  /** Returns the released messages, each exactly once. */
  takeReleased(): RaftMessage[] {
    return this.held.takeReleased();
  }
}

/** Acknowledgements are cumulative: of two to the same leader in one turn, only the larger is sent. */
function mergeAcknowledgements(earlier: RaftMessage, later: RaftMessage): RaftMessage | null {
  if (earlier.type !== 'appendEntriesResponse' || later.type !== 'appendEntriesResponse') return null;
  if (!earlier.success || !later.success || earlier.to !== later.to || earlier.term !== later.term)
    return null;
  const { groupId, from, to, term } = later;
  return {
    groupId,
    from,
    to,
    term,
    type: 'appendEntriesResponse',
    success: true,
    matchIndex: Math.max(earlier.matchIndex, later.matchIndex),
    rejectedIndex: 0,
    hintIndex: 0,
    hintTerm: 0,
    readRound: Math.max(earlier.readRound, later.readRound),
    // If the node recovered in between, it has everything that the earlier message acknowledged.
    recovering: later.recovering,
  };
}
