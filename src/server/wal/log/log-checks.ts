/**
 * Rules for every batch, checked before it is written and again after it is read. A log that breaks them was
 * not written by a correct Raft core, and continuing would hide the bug.
 */

import type { EntryList } from '../../../protocols/consensus/entry-list.js';
import { InvariantError, invariant } from '../../../protocols/consensus/invariant.js';
import type { HardState, LogEntry, LogIndex, Term } from '../../../protocols/consensus/types.js';

/** The position of the last entry of a log or snapshot; index 0 is the empty log. */
export interface LogPosition {
  readonly index: LogIndex;
  readonly term: Term;
}

/** The current state of a log, for checking the next batch. */
export interface LogState {
  readonly hardState: HardState;
  readonly end: LogPosition;
  /** Sequence of the next batch. */
  readonly batchSequence: number;
}

export const EMPTY_LOG: LogPosition = { index: 0, term: 0 };
export const INITIAL_HARD_STATE: HardState = { currentTerm: 0, votedFor: null };

/** Why `next` must not follow `previous`; null if it may. A node votes once per term (section 5.2). */
export function hardStateViolation(previous: HardState, next: HardState): string | null {
  if (next.currentTerm < previous.currentTerm) {
    return `the term goes back from ${previous.currentTerm} to ${next.currentTerm}`;
  }
  const sameTerm = next.currentTerm === previous.currentTerm;
  if (sameTerm && previous.votedFor !== null && next.votedFor !== previous.votedFor) {
    return `the vote in term ${next.currentTerm} changes from ${previous.votedFor} to ${next.votedFor}`;
  }
  return null;
}

/**
 * Why `entries` must not be added to a log that ends at `end`; null if they may. They may replace the end of
 * the log but must not leave a gap. `termBefore` is the term of the entry before the first, null if unknown.
 */
export function entriesViolation(
  end: LogPosition,
  entries: readonly LogEntry[],
  termBefore: Term | null,
): string | null {
  const first = entries[0];
  if (first === undefined) return null;
  if (first.index < 1 || first.index > end.index + 1) {
    return `entry ${first.index} does not follow entry ${end.index}`;
  }
  let index = first.index - 1;
  let term = termBefore ?? 0;
  for (const entry of entries) {
    if (entry.index !== index + 1) return `entry ${entry.index} does not follow entry ${index}`;
    if (entry.term < term) return `the term goes back from ${term} to ${entry.term} at entry ${entry.index}`;
    index = entry.index;
    term = entry.term;
  }
  return null;
}

/**
 * The state of a log after one more batch, with `sequence` incremented. Throws InvariantError if the batch must not
 * follow; that is a bug in the caller.
 */
export function stateAfter(
  state: LogState,
  batch: {
    readonly reset: LogPosition | null;
    readonly hardState: HardState | null;
    readonly entries: readonly LogEntry[];
  },
): LogState {
  const end = batch.reset ?? state.end;
  const hardState = batch.hardState ?? state.hardState;
  const first = batch.entries[0];
  const last = batch.entries.at(-1);
  const termBefore = first?.index === end.index + 1 ? end.term : null;
  const violation =
    hardStateViolation(state.hardState, hardState) ?? entriesViolation(end, batch.entries, termBefore);
  if (violation !== null) throw new InvariantError(`Refused to append to the log: ${violation}.`);
  return {
    hardState,
    end: last === undefined ? end : { index: last.index, term: last.term },
    batchSequence: state.batchSequence + 1,
  };
}

/** Recovery skips the entries up to `releasedIndex`, because a snapshot has them. A change among them would be lost. */
export function assertAfterSnapshot(
  releasedIndex: LogIndex,
  reset: LogPosition | null,
  entries: readonly LogEntry[],
): void {
  invariant(reset === null || reset.index >= releasedIndex, 'the log is reset to before its snapshot');
  invariant(entries[0] === undefined || entries[0].index > releasedIndex, 'a released entry is replaced');
}

/** The counterpart of `assertAfterSnapshot` after a read. Damage has been reported by then, so only a bug breaks it. */
export function assertRecovered(snapshot: LogPosition, entries: EntryList, end: LogPosition): void {
  const firstIndex = entries.get(0)?.index ?? end.index + 1;
  invariant(firstIndex === snapshot.index + 1, 'the recovered entries do not follow the snapshot');
  invariant(snapshot.index + entries.length === end.index, 'the recovered entries do not end with the log');
}
