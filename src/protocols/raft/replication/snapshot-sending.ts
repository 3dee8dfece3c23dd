/** The leader's side of InstallSnapshot (dissertation, section 5.3). Pieces are sent one at a time. */
import { invariant } from '../../consensus/invariant.js';
import type { InstallSnapshotResponse } from '../messages.js';
import type { SnapshotChunk } from '../options.js';
import type { RaftState } from '../state.js';
import type { Progress, SnapshotSending } from './progress.js';

/** Switches to a snapshot, because the log no longer has the entries that the follower needs. */
export function startSnapshot(state: RaftState, progress: Progress): void {
  const { snapshot, log } = state;
  const reaches = snapshot !== null && snapshot.index >= log.baseIndex;
  invariant(reaches, () => `the log begins after ${log.baseIndex}, but no snapshot covers that`);
  progress.becomeSnapshot(snapshot);
  const { index } = snapshot;
  state.events.push({ type: 'snapshotSendStarted', term: state.currentTerm, to: progress.id, index });
}

/**
 * Sends the next piece, or repeats the last one if an election timeout passed without an answer. If a newer
 * snapshot has replaced this one, the newer one is sent from the beginning.
 */
export function sendSnapshotPiece(state: RaftState, progress: Progress): void {
  const sending = progress.snapshot;
  if (sending === null) return;
  if (sending.waitedTicks !== null && sending.waitedTicks < state.options.electionTimeoutTicksMin) return;
  const chunk = readChunk(state, sending);
  if (chunk !== null) {
    sendChunk(state, progress, sending, chunk);
    return;
  }
  sending.waitedTicks = 0;
  if (state.snapshot === null || state.snapshot.index <= sending.metadata.index) return;
  startSnapshot(state, progress);
  sendSnapshotPiece(state, progress);
}

/**
 * The follower reports how many bytes it has, and the leader continues from there: forward after a success,
 * backward after a loss. An answer that requests the piece in flight is a duplicate.
 */
export function followSnapshotAnswer(progress: Progress, message: InstallSnapshotResponse): void {
  const sending = progress.snapshot;
  if (sending === null || sending.metadata.index !== message.snapshotIndex) return;
  if (message.receivedBytes === sending.offset) return;
  sending.offset = message.receivedBytes;
  sending.waitedTicks = null;
}

function readChunk(state: RaftState, sending: SnapshotSending): SnapshotChunk | null {
  const { readSnapshotChunk, snapshotChunkBytesMax } = state.options;
  return readSnapshotChunk(sending.metadata.index, sending.offset, snapshotChunkBytesMax);
}

function sendChunk(
  state: RaftState,
  progress: Progress,
  sending: SnapshotSending,
  chunk: SnapshotChunk,
): void {
  const { metadata, offset } = sending;
  const { data, done, totalBytes } = chunk;
  sending.waitedTicks = 0;
  sending.totalBytes = totalBytes;
  const { groupId, from, to, term } = state.addressed(progress.id);
  state.send({ groupId, from, to, term, type: 'installSnapshot', metadata, offset, data, done });
}
