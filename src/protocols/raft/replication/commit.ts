/** When an entry is committed (section 3.6.2; Figure 2, last rule for leaders; Figure 8). */
import { invariant } from '../../consensus/invariant.js';
import { quorumValue } from '../../consensus/quorum.js';
import { EntryKind, type LogEntry, type LogIndex } from '../../consensus/types.js';
import { stepDownIfRemoved } from '../membership/leaving.js';
import { commitLimit } from '../reads/proxy-lease.js';
import type { RaftState } from '../state.js';

/**
 * "If there exists an N such that N > commitIndex, a majority of matchIndex[i] >= N, and log[N].term ==
 * currentTerm: set commitIndex = N". Entries of earlier terms are committed only indirectly, by a later entry
 * of the current term. The leader counts itself only up to what is on its own disk. A proxy with a lease must have the entry too.
 */
export function advanceLeaderCommit(state: RaftState): void {
  const index = Math.min(quorumIndex(state), commitLimit(state));
  if (index <= state.commitIndex || state.log.termAt(index) !== state.currentTerm) return;
  commitTo(state, index);
  state.sendsDue = true;
  stepDownIfRemoved(state);
}

export function commitTo(state: RaftState, index: LogIndex): void {
  if (index <= state.commitIndex) return;
  invariant(
    index <= state.log.lastIndex,
    () => `cannot commit ${index}: the log ends at ${state.log.lastIndex}`,
  );
  if (state.role === 'leader') releaseUncommittedBytes(state, index);
  const changesMembers = state.configurations.hasBetween(state.commitIndex, index);
  state.commitIndex = index;
  if (changesMembers) reportMembers(state);
}

/** The configuration at the commit index is final. */
export function reportMembers({ commitIndex, configurations, currentTerm: term, events }: RaftState): void {
  const configuration = configurations.at(commitIndex);
  events.push({ type: 'configurationCommitted', term, index: commitIndex, configuration });
}

/** The bytes that an entry counts towards the limit on uncommitted bytes. A leader's own no-op is free. */
export function uncommittedSize(entry: LogEntry): number {
  return entry.kind === EntryKind.Noop ? 0 : entry.dataBytes;
}

function quorumIndex(state: RaftState): LogIndex {
  if (state.configuration.voters.length === 0) return 0;
  return quorumValue(state.configuration, (voter) => {
    if (voter === state.id) return state.durability.durableIndex;
    const progress = state.progress.get(voter);
    return progress?.countsInQuorum ? progress.matchIndex : 0;
  });
}

function releaseUncommittedBytes(state: RaftState, upTo: LogIndex): void {
  const from = Math.max(state.commitIndex + 1, state.firstIndexOfTerm);
  for (let index = from; index <= upTo; index += 1) {
    const entry = state.log.at(index);
    if (entry !== null) state.uncommittedBytes -= uncommittedSize(entry);
  }
  invariant(state.uncommittedBytes >= 0, 'committed more bytes than were proposed');
}
