/** The follower's side of AppendEntries (Figure 2, "Receiver implementation"). */
import { invariant } from '../../consensus/invariant.js';
import type { LogEntry, LogIndex, NodeId } from '../../consensus/types.js';
import { takeAnnouncement } from '../adaptive/idling.js';
import type { AppendEntries, AppendEntriesResponse, Writable } from '../messages.js';
import { givePromise } from '../reads/lease.js';
import { followRecovery, recoveringIncarnation } from '../recovery.js';
import { adoptConfiguration, becomeFollower, noteLeaderContact, setLeader } from '../roles.js';
import type { RaftState } from '../state.js';
import { commitTo } from './commit.js';

/**
 * The sender is the leader of this term: "if AppendEntries RPC received from new leader: convert to
 * follower". A term has at most one leader; a second one means that a node voted twice.
 */
export function acceptLeader(state: RaftState, from: NodeId): void {
  const { leader, currentTerm } = state;
  const sole = leader === null || leader === from;
  invariant(sole && state.role !== 'leader', () => `${leader} and ${from} both lead term ${currentTerm}`);
  if (leader === from) noteLeaderContact(state);
  else state.electionElapsedTicks = 0;
  if (state.role === 'candidate') becomeFollower(state, currentTerm, from, 'another node is the leader');
  else setLeader(state, from);
}

export function handleAppendEntries(state: RaftState, message: AppendEntries): void {
  acceptLeader(state, message.from);
  givePromise(state, message);
  takeAnnouncement(state, message);
  state.patience.isAnnounced = message.announcesSilence;
  // A snapshot is about to replace the log, and would discard anything appended now.
  if (state.installing !== null) {
    acknowledge(state, message, state.commitIndex);
    return;
  }
  const { prevLogIndex, entries, leaderCommit } = message;
  if (!matchesAt(state, message)) {
    refuse(state, message);
    return;
  }
  const isOnlyNews = onlyAnnouncesCommit(state, message);
  appendMissing(state, entries);
  const lastNewIndex = prevLogIndex + entries.length;
  commitTo(state, Math.min(leaderCommit, lastNewIndex));
  followRecovery(state, message);
  if (!isOnlyNews) acknowledge(state, message, Math.max(lastNewIndex, state.commitIndex));
}

/**
 * Whether an answer would only repeat the last one, and wake the leader for nothing. With leases, each heartbeat begins a round, so
 * this holds for no heartbeat.
 */
function onlyAnnouncesCommit(
  { acknowledged, commitIndex, lost }: RaftState,
  message: AppendEntries,
): boolean {
  const { entries, leaderCommit, prevLogIndex, readRound, term, usesLeases } = message;
  if (entries.length > 0 || usesLeases !== true || leaderCommit <= commitIndex || lost !== null) return false;
  return (
    acknowledged.term === term && acknowledged.round === readRound && acknowledged.index === prevLogIndex
  );
}

/** Answers a message from an earlier term, so that its sender learns the current one and steps down. */
export function answerStaleLeader(state: RaftState, to: NodeId): void {
  state.sendWhenDurable(response(state, to, { success: false }));
}

/**
 * Rule 2: "reply false if log doesn't contain an entry at prevLogIndex whose term matches". Committed entries
 * need no comparison, because every leader's log has them.
 */
function matchesAt(state: RaftState, message: AppendEntries): boolean {
  if (message.prevLogIndex <= state.commitIndex) return true;
  return state.log.termAt(message.prevLogIndex) === message.prevLogTerm;
}

/** Rules 3 and 4. An entry that the log already has stays, because the message may be an old one. */
function appendMissing(state: RaftState, entries: readonly LogEntry[]): void {
  const { log } = state;
  const before = state.configurations.currentIndex;
  let truncated = false;
  for (const entry of entries) {
    if (entry.index <= log.baseIndex || log.termAt(entry.index) === entry.term) continue;
    if (entry.index <= log.lastIndex) truncated = discardFrom(state, entry.index) || truncated;
    state.appendToLog(entry);
  }
  if (truncated || state.configurations.currentIndex !== before) adoptConfiguration(state);
}

/**
 * Rule 3: "if an existing entry conflicts with a new one, delete the existing entry and all that follow it".
 * Returns whether the configuration in force changed.
 */
function discardFrom(state: RaftState, index: LogIndex): boolean {
  invariant(index > state.commitIndex, () => `the leader contradicts the committed entry ${index}`);
  const count = state.log.truncateFrom(index);
  state.durability.truncated(index);
  state.events.push({ type: 'entriesDiscarded', term: state.currentTerm, fromIndex: index, count });
  return state.configurations.truncateFrom(index);
}

/**
 * A heartbeat is answered at once with what is already durable, so that a disk busy with a large entry does
 * not make its node look dead. Entries are acknowledged separately, once they are durable.
 */
function acknowledge(state: RaftState, message: AppendEntries, matchIndex: LogIndex): void {
  const { entries, from, readRound } = message;
  const { hardStateIsDurable, durableIndex } = state.durability;
  const { acknowledged } = state;
  acknowledged.term = message.term;
  acknowledged.round = readRound;
  acknowledged.index = matchIndex;
  if (entries.length > 0 || !hardStateIsDurable) {
    state.sendWhenDurable(response(state, from, { success: true, matchIndex, readRound }));
    return;
  }
  const durable = Math.min(matchIndex, durableIndex);
  state.send(response(state, from, { success: true, matchIndex: durable, readRound }));
}

/** Reports the last index at which this log could agree with the leader's. */
function refuse(state: RaftState, message: AppendEntries): void {
  const { prevLogIndex: rejectedIndex, prevLogTerm, readRound } = message;
  const hintIndex = state.log.agreementAt(rejectedIndex, prevLogTerm);
  const hintTerm = state.log.termAt(hintIndex) ?? 0;
  const refusal = { success: false, rejectedIndex, hintIndex, hintTerm, readRound };
  state.sendWhenDurable(response(state, message.from, refusal));
}

function response(
  state: RaftState,
  to: NodeId,
  fields: Partial<AppendEntriesResponse> & { readonly success: boolean },
): AppendEntriesResponse {
  const { success, matchIndex = 0, rejectedIndex = 0, hintIndex = 0, hintTerm = 0, readRound = 0 } = fields;
  const answer: Writable<AppendEntriesResponse> = {
    groupId: state.options.groupId,
    from: state.id,
    to,
    term: state.currentTerm,
    type: 'appendEntriesResponse',
    success,
    matchIndex,
    rejectedIndex,
    hintIndex,
    hintTerm,
    readRound,
    recovering: recoveringIncarnation(state),
  };
  if (state.lease !== null) answer.promises = true;
  if (state.adaptive !== null) answer.adapts = true;
  return answer;
}
