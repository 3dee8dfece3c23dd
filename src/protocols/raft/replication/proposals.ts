/** How entries enter a leader's log (section 3.5). */
import type { RefusalReason } from '../../consensus/effects.js';
import { isVoter } from '../../consensus/quorum.js';
import type { LogIndex, Term } from '../../consensus/types.js';
import { EntryKind, LogEntry } from '../../consensus/types.js';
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

/**
 * "If command received from client: append entry to local log" (Figure 2). Sent with the next effects. A leader that is
 * about to leave takes nothing new: it could not answer once it has left, and the next leader can.
 */
export function propose(
  state: RaftState,
  kind: ProposedKind,
  data: Uint8Array,
): Proposed | { readonly refused: RefusalReason } {
  if (state.role !== 'leader') return { refused: state.leader === null ? 'noLeader' : 'notLeader' };
  if (state.transfer !== null || !isVoter(state.configuration, state.id)) return { refused: 'transferring' };
  const bytes = kind === EntryKind.Noop ? 0 : data.length;
  if (exceedsUncommittedBound(state, bytes)) return { refused: 'overloaded' };
  return appendOwnEntry(state, kind, data);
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

/** One entry always passes, however large, so the limit can never block the cluster permanently. */
function exceedsUncommittedBound(state: RaftState, bytes: number): boolean {
  return state.uncommittedBytes > 0 && state.uncommittedBytes + bytes > state.options.uncommittedBytesMax;
}
