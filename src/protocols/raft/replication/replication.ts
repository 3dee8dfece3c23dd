/**
 * The leader's side of AppendEntries (section 3.5; Figure 2). Messages are built when effects are taken, so
 * each follower gets everything that was proposed, committed or requested in a turn in one message.
 */
import { invariant } from '../../consensus/invariant.js';
import type { LogEntry } from '../../consensus/types.js';
import { EntryBatches } from '../log/entry-batches.js';
import { announcesSilence } from '../long-work.js';
import type { AppendEntries, AppendEntriesResponse, Writable } from '../messages.js';
import { notePromise } from '../reads/lease.js';
import { answerConfirmedReads } from '../reads/reads.js';
import { noteRecovery, wholeIncarnation } from '../recovery.js';
import type { RaftState } from '../state.js';
import { hurryTransfer } from '../transfer.js';
import { advanceLeaderCommit } from './commit.js';
import type { Progress } from './progress.js';
import { sendSnapshotPiece, startSnapshot } from './snapshot-sending.js';

const NO_ENTRIES: readonly LogEntry[] = [];

/** "If last log index >= nextIndex for a follower: send AppendEntries with log entries from nextIndex". */
export function sendToFollowers(state: RaftState): void {
  const batches = new EntryBatches(state.log, state.options.messageBytesMax);
  for (const progress of state.progress.values()) sendTo(state, progress, batches);
}

/** Any answer in this term shows that the follower is alive and accepts this node as its leader. */
export function noteActive(state: RaftState, progress: Progress, readRound: number): void {
  progress.recentlyActive = true;
  if (readRound <= progress.readRound) return;
  progress.readRound = readRound;
  answerConfirmedReads(state);
}

/** "If successful: update nextIndex and matchIndex"; "if AppendEntries fails: decrement nextIndex". */
export function handleAppendEntriesResponse(state: RaftState, message: AppendEntriesResponse): void {
  const progress = state.progress.get(message.from);
  if (progress === undefined) return;
  const counted = progress.countsInQuorum;
  noteRecovery(state, progress, message.recovering);
  notePromise(state, progress, message);
  progress.adapts = message.adapts === true;
  noteActive(state, progress, message.readRound);
  if (message.success) advanceMatch(state, progress, message.matchIndex);
  else backUp(state, progress, message);
  // A follower that has recovered repeats what it has acknowledged meanwhile, which only now counts. A late answer from before its loss
  // cannot cover that.
  const confirmsAll = message.success && message.matchIndex === progress.matchIndex;
  if (!counted && progress.countsInQuorum && confirmsAll && state.role === 'leader')
    advanceLeaderCommit(state);
}

/** The follower has everything up to `matchIndex` on disk. Late answers have no effect. */
export function advanceMatch(state: RaftState, progress: Progress, matchIndex: number): void {
  const { log } = state;
  invariant(
    matchIndex <= log.lastIndex,
    () => `${progress.id} acknowledged ${matchIndex} of ${log.lastIndex}`,
  );
  const advanced = matchIndex > progress.matchIndex;
  const probed = advanced || (matchIndex === progress.matchIndex && matchIndex >= progress.nextIndex - 1);
  if (advanced) progress.matchIndex = matchIndex;
  progress.nextIndex = Math.max(progress.nextIndex, progress.matchIndex + 1);
  progress.inflight.freeUpTo(matchIndex);
  if (progress.state === 'probe' && probed) progress.becomeReplicate();
  if (progress.state === 'snapshot' && advanced) leaveSnapshot(state, progress);
  if (!advanced) return;
  advanceLeaderCommit(state);
  hurryTransfer(state);
}

/** The transport lost the messages in flight. Find out what arrived before sending more. */
export function handleUnreachable(progress: Progress): void {
  if (progress.state === 'replicate') progress.becomeProbe(progress.matchIndex + 1);
}

function leaveSnapshot(state: RaftState, progress: Progress): void {
  if (progress.matchIndex >= state.log.baseIndex) progress.becomeReplicate();
  else if (progress.matchIndex >= (progress.snapshot?.metadata.index ?? 0)) startSnapshot(state, progress);
}

/**
 * The optimization in section 3.5: the follower reports the last index at which the logs could agree, so each
 * refusal skips a whole term. Only a refusal of the newest probe counts; any other is late.
 */
function backUp(state: RaftState, progress: Progress, message: AppendEntriesResponse): void {
  const { rejectedIndex, hintIndex, hintTerm } = message;
  if (progress.state === 'snapshot') return;
  const answersProbe = progress.state === 'probe' && rejectedIndex === progress.nextIndex - 1;
  // The follower refused an index that it had acknowledged, so its disk was wiped. A late duplicate of an
  // earlier refusal looks the same and costs one more probe. Committed entries stay committed either way.
  if (answersProbe && rejectedIndex === progress.matchIndex) progress.matchIndex = 0;
  // A learner need not wait for its disk, so it may have lost that index without knowing. A probe finds out.
  const mayHaveLost =
    rejectedIndex === progress.matchIndex && state.configuration.learners.includes(progress.id);
  if (rejectedIndex <= progress.matchIndex && !(mayHaveLost && progress.state === 'replicate')) return;
  if (progress.state === 'replicate') {
    progress.becomeProbe(progress.matchIndex + 1);
    return;
  }
  if (!answersProbe) return;
  const agreement = state.log.agreementAt(hintIndex, hintTerm);
  progress.becomeProbe(Math.min(rejectedIndex, agreement + 1));
}

function sendTo(state: RaftState, progress: Progress, batches: EntryBatches): void {
  if (progress.state === 'replicate') sendAhead(state, progress, batches);
  if (progress.state === 'probe') sendProbe(state, progress, batches);
  if (progress.state === 'snapshot') sendSnapshotPiece(state, progress);
  if (progress.heartbeatDue || announcesCommit(state, progress)) {
    sendEntries(state, progress, NO_ENTRIES);
  }
}

/** Pipelining (section 10.2.1): sends without waiting for answers, as far as the window allows. */
function sendAhead(state: RaftState, progress: Progress, batches: EntryBatches): void {
  while (progress.nextIndex <= state.log.lastIndex && !progress.inflight.full) {
    const { entries, bytes } = batches.at(progress.nextIndex);
    if (!sendEntries(state, progress, entries)) return;
    progress.nextIndex += entries.length;
    progress.inflight.add(progress.nextIndex - 1, bytes);
  }
}

/** Sends one message with entries and waits for its answer. Heartbeats repeat it without entries. */
function sendProbe(state: RaftState, progress: Progress, batches: EntryBatches): void {
  if (progress.probeSent) return;
  const { entries } = batches.at(progress.nextIndex);
  if (sendEntries(state, progress, entries)) progress.probeSent = true;
}

/**
 * Returns false if a snapshot has replaced the preceding entry; the follower then needs the snapshot. While
 * it is receiving one, its heartbeats refer to index 0, where all logs agree.
 */
function sendEntries(state: RaftState, progress: Progress, entries: readonly LogEntry[]): boolean {
  const prevLogIndex = progress.state === 'snapshot' ? 0 : progress.nextIndex - 1;
  const prevLogTerm = prevLogIndex === 0 ? 0 : state.log.termAt(prevLogIndex);
  const isGone = progress.state !== 'snapshot' && prevLogIndex < state.log.baseIndex;
  if (prevLogTerm === null || isGone) {
    startSnapshot(state, progress);
    sendSnapshotPiece(state, progress);
    return false;
  }
  progress.heartbeatDue = false;
  progress.awaitsCommit = false;
  progress.announcedCommit = Math.min(state.commitIndex, prevLogIndex + entries.length);
  const message: Writable<AppendEntries> = {
    groupId: state.options.groupId,
    from: state.id,
    to: progress.id,
    term: state.currentTerm,
    type: 'appendEntries',
    prevLogIndex,
    prevLogTerm,
    entries,
    leaderCommit: state.commitIndex,
    readRound: state.reads.round,
    wholeIncarnation: wholeIncarnation(state, progress),
    announcesSilence: announcesSilence(state),
  };
  if (state.lease?.isAgreed) message.usesLeases = true;
  const { adaptive } = state;
  if (adaptive?.isAgreed) message.idleTicks = adaptive.isIdle ? adaptive.idleTicks : 0;
  state.send(message);
  return true;
}

/**
 * Whether to send the commit index in a message of its own, so that followers can apply entries without
 * waiting for a heartbeat. If entries are in flight to the follower or about to be proposed, the commit index
 * goes with the next message instead: under load, a separate message for each commit would cost more than the
 * entries.
 */
function announcesCommit(state: RaftState, progress: Progress): boolean {
  if (progress.state !== 'replicate' || progress.inflight.messages > 0) return false;
  if (state.proposalsExpected && !progress.awaitsCommit) return false;
  return Math.min(state.commitIndex, progress.nextIndex - 1) > progress.announcedCommit;
}
