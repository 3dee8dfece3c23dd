/**
 * Reports followers that cannot catch up because the leader lacks an option. Only a follower that answers counts: a program needs
 * neither option while its followers keep up, or while one is down.
 */
import { DEFAULTS } from '../../protocols/raft/defaults.js';
import type { AppendEntriesResponse } from '../../protocols/raft/messages.js';
import type { Progress } from '../../protocols/raft/replication/progress.js';
import type { RaftState } from '../../protocols/raft/state.js';
import { MissingOptionError } from './errors.js';

const PAGE = 'docs/reference/raft-library.md';

/** The tick of a follower's first answer since it needs a snapshot, or since the last error about it. */
const waitingSince = new WeakMap<Progress, number>();

/** Throws `MissingOptionError`. Call it after the core has handled `answer`, so that the error interrupts nothing. */
export function checkFollower(state: RaftState, answer: AppendEntriesResponse): void {
  const progress = state.progress.get(answer.from);
  if (progress === undefined) return;
  const { readEntries, readSnapshotChunk } = state.options;
  if (readSnapshotChunk === DEFAULTS.readSnapshotChunk) checkSnapshot(state, progress);
  if (readEntries === DEFAULTS.readEntries) checkEntries(state, progress);
}

function checkSnapshot({ id, log, nowTick, options }: RaftState, progress: Progress): void {
  const since = waitingSince.get(progress) ?? nowTick;
  waitingSince.delete(progress);
  if (progress.state !== 'snapshot') return;
  // Acknowledgements that are still on their way can make the snapshot unnecessary.
  if (nowTick - since < options.electionTimeoutTicksMin) {
    waitingSince.set(progress, since);
    return;
  }
  throw new MissingOptionError(
    `${progress.id} cannot catch up: a snapshot has replaced the log of ${id} up to entry ${log.baseIndex}, and ${id} cannot read it. ` +
      `Pass the option readSnapshotChunk to createRaftCore. See ${PAGE}.`,
  );
}

/** This check cannot wait for ticks, because the two nodes would exchange empty messages without a pause. */
function checkEntries({ id, log }: RaftState, progress: Progress): void {
  const { matchIndex, nextIndex } = progress;
  if (progress.state !== 'replicate' || nextIndex !== matchIndex + 1) return;
  if (nextIndex <= log.baseIndex || nextIndex > log.lastIndex || log.at(nextIndex) !== null) return;
  throw new MissingOptionError(
    `${progress.id} cannot catch up: entry ${nextIndex} is no longer in the memory of ${id}. ` +
      `Pass the option readEntries to createRaftCore, or leave out logMemoryBytesMax. See ${PAGE}.`,
  );
}
