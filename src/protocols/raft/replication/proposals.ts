/** How entries enter a leader's log (section 3.5). */
import { countItems, ITEM_LENGTH_BYTES, readItemLength } from '../../../base/bytes/runs.js';
import type { RefusalReason } from '../../consensus/effects.js';
import { invariant } from '../../consensus/invariant.js';
import { isVoter } from '../../consensus/quorum.js';
import { EntryKind, LogEntry, type LogIndex, type Term } from '../../consensus/types.js';
import { adoptConfiguration } from '../roles.js';
import type { RaftState } from '../state.js';
import { uncommittedSize } from './commit.js';

/** The position of a proposal in the log. Until it is committed, a new leader may still discard it. */
export interface Proposed {
  readonly index: LogIndex;
  readonly term: Term;
}

const NOTHING = new Uint8Array(0);

/** What a driver may propose. The core itself proposes configurations: see `membership/changing.ts`. */
export type ProposedKind = Exclude<EntryKind, typeof EntryKind.Configuration>;

/** "If command received from client: append entry to local log" (Figure 2). Sent with the next effects. */
export function propose(
  state: RaftState,
  kind: ProposedKind,
  data: Uint8Array,
): Proposed | { readonly refused: RefusalReason } {
  const refused = refusalOf(state, kind === EntryKind.Noop ? 0 : data.length);
  return refused === null ? appendOwnEntry(state, kind, data) : { refused };
}

/** Appends an entry for each item of a run, or none. Returns the position of the first. */
export function proposeRun(
  state: RaftState,
  kind: ProposedKind,
  bytes: Uint8Array,
  start: number,
  end: number,
): Proposed | { readonly refused: RefusalReason } {
  const count = countItems(bytes, start, end) ?? 0;
  invariant(count > 0, () => `the bytes from ${start} to ${end} are not a run of at least one item`);
  const dataBytes = kind === EntryKind.Noop ? 0 : end - start - count * ITEM_LENGTH_BYTES;
  const refused = refusalOf(state, dataBytes);
  if (refused !== null) return { refused };
  const { currentTerm: term, log } = state;
  const first = log.lastIndex + 1;
  for (let at = start, index = first; at < end; index += 1) {
    const length = readItemLength(bytes, at);
    const next = at + ITEM_LENGTH_BYTES + length;
    const entry = new LogEntry(index, term, kind, bytes, length, at, next);
    state.appendToLog(entry);
    state.uncommittedBytes += uncommittedSize(entry);
    at = next;
  }
  state.sendsDue = true;
  return { index: first, term };
}

/** A leader that is about to leave takes nothing new: it could not answer once it has left, and the next leader can. */
function refusalOf(state: RaftState, dataBytes: number): RefusalReason | null {
  if (state.role !== 'leader') return state.leader === null ? 'noLeader' : 'notLeader';
  if (state.transfer !== null || !isVoter(state.configuration, state.id)) return 'transferring';
  return exceedsUncommittedBound(state, dataBytes) ? 'overloaded' : null;
}

/** Section 6.4: without a no-op, a new leader would not know which entries are committed. */
export function appendNoop(state: RaftState): void {
  appendOwnEntry(state, EntryKind.Noop, NOTHING);
}

/** For entries that the protocol itself needs: they are never refused. */
export function appendOwnEntry(state: RaftState, kind: EntryKind, data: Uint8Array): Proposed {
  const entry = new LogEntry(state.log.lastIndex + 1, state.currentTerm, kind, data);
  const changesConfiguration = state.appendToLog(entry);
  state.uncommittedBytes += uncommittedSize(entry);
  state.sendsDue = true;
  if (changesConfiguration) adoptConfiguration(state);
  return { index: entry.index, term: entry.term };
}

/** One proposal always passes, however large, so the limit can never block the cluster permanently. */
function exceedsUncommittedBound(state: RaftState, bytes: number): boolean {
  return state.uncommittedBytes > 0 && state.uncommittedBytes + bytes > state.options.uncommittedBytesMax;
}
