/** Handles a message: first its term (Figure 2, "Rules for Servers"), then its content. */
import type { Term } from '../consensus/types.js';
import { wake } from './adaptive/idling.js';
import { adjustTurn, awaitTurn } from './adaptive/lost-leader.js';
import { handleRequestVote, handleRequestVoteResponse, ignoresForLeader } from './election.js';
import type { InstallSnapshotResponse, RaftMessage } from './messages.js';
import { releasePromise, withholdsAnswer } from './reads/lease.js';
import { handleReadIndex, handleReadIndexResponse } from './reads/reads.js';
import { noteRecovery } from './recovery.js';
import { answerStaleLeader, handleAppendEntries } from './replication/appending.js';
import { advanceMatch, handleAppendEntriesResponse, noteActive } from './replication/replication.js';
import { handleInstallSnapshot } from './replication/snapshot-receiving.js';
import { followSnapshotAnswer } from './replication/snapshot-sending.js';
import { becomeFollower } from './roles.js';
import type { RaftState } from './state.js';
import { handleTimeoutNow } from './transfer.js';

/** Ignores messages that are not for this node or its group. */
export function step(state: RaftState, message: RaftMessage): void {
  if (message.to !== state.id || message.from === state.id) return;
  if (message.groupId !== state.options.groupId) return;
  state.sendsDue = true;
  if (message.term < state.currentTerm) {
    handleStaleTerm(state, message);
    return;
  }
  if (message.type === 'requestVote') wake(state);
  if (message.type === 'requestVote' && message.from === state.leader && message.term > state.currentTerm)
    state.doubtsLeader = true;
  // A promise also holds after this node has learned of a later term.
  if (message.type === 'requestVote' && withholdsAnswer(state, message)) return;
  if (message.term > state.currentTerm && !handleLaterTerm(state, message)) return;
  handle(state, message);
}

/** See `RaftCore.leaderEnded`. A request that is handled now might as well have arrived now. */
export function handleLeaderEnded(state: RaftState, term: Term): void {
  if (!releasePromise(state, term)) return;
  const request = state.lease?.unanswered ?? null;
  if (request === null) awaitTurn(state);
  else step(state, request);
}

/** Adopts a later term, except from a PreVote. Returns false if the message must be ignored. */
function handleLaterTerm(state: RaftState, message: RaftMessage): boolean {
  const { type, term, from } = message;
  if (type === 'requestVote' && ignoresForLeader(state, message)) return false;
  if (type === 'requestVote' && message.preVote) return true;
  if (type === 'requestVoteResponse' && message.preVote && message.granted) return true;
  const leader = type === 'appendEntries' || type === 'installSnapshot' ? from : null;
  becomeFollower(state, term, leader, 'a later term has begun');
  return true;
}

/**
 * "Reply false if term < currentTerm". The answer lets a leader or candidate with an outdated term catch up,
 * even if the others would ignore its requests. Reads are answered in any term.
 */
function handleStaleTerm(state: RaftState, message: RaftMessage): void {
  switch (message.type) {
    case 'appendEntries':
    case 'installSnapshot':
      answerStaleLeader(state, message.from);
      return;
    case 'requestVote':
      handleRequestVote(state, message);
      return;
    case 'readIndex':
      handleReadIndex(state, message);
      return;
    default:
  }
}

function handle(state: RaftState, message: RaftMessage): void {
  switch (message.type) {
    case 'requestVote':
      handleRequestVote(state, message);
      adjustTurn(state, message);
      return;
    case 'requestVoteResponse':
      handleRequestVoteResponse(state, message);
      return;
    case 'appendEntries':
      handleAppendEntries(state, message);
      return;
    case 'appendEntriesResponse':
      if (message.wakes === true) wake(state);
      else handleAppendEntriesResponse(state, message);
      return;
    case 'installSnapshot':
      handleInstallSnapshot(state, message);
      return;
    case 'installSnapshotResponse':
      handleInstallSnapshotResponse(state, message);
      return;
    case 'timeoutNow':
      handleTimeoutNow(state, message);
      return;
    case 'readIndex':
      handleReadIndex(state, message);
      return;
    case 'readIndexResponse':
      handleReadIndexResponse(state, message);
      return;
  }
}

function handleInstallSnapshotResponse(state: RaftState, message: InstallSnapshotResponse): void {
  const progress = state.progress.get(message.from);
  if (progress === undefined) return;
  noteRecovery(state, progress, message.recovering);
  noteActive(state, progress, 0);
  if (message.matchIndex > 0) advanceMatch(state, progress, message.matchIndex);
  else followSnapshotAnswer(progress, message);
}
