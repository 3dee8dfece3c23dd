/**
 * How a node that may have lost votes and acknowledged entries rejoins under its old name. It is *recovering*
 * until it has caught up: every answer it sends carries the incarnation of its process, and no quorum counts
 * it. This follows "Protocol-Aware Recovery for Consensus-Based Storage" (FAST '18, section 3.3) and the
 * recovery protocol of "Viewstamped Replication Revisited" (section 4.3), adapted to terms and votes.
 *
 * A leader completes the recovery with a *fence*: an entry of its own term, appended after it learned of the
 * recovery. The fence must be committed by a quorum that does not count the recovering node, and then reach
 * that node.
 * - Acknowledged entries. Every committed entry that the node ever acknowledged precedes the fence in the
 *   leader's log (leader completeness, section 3.6.3). A node that has the fence therefore has them all.
 * - Votes. A candidate that still holds a forgotten vote began its campaign before the fence was appended,
 *   so its log lacks the fence. It needs one more vote from the quorum that committed the fence, but every
 *   node there has the fence in its log and refuses (section 3.6.1). Nor can it have won earlier: one of
 *   those nodes would then have had its later term and would not have acknowledged the fence. In the term of
 *   the fence itself, the node counts its vote as given to that term's leader.
 *
 * A power failure may tear so many logs that the intact nodes are not a quorum. A candidate can then win
 * only if every voter votes for it. Its log is the best of all, and since every node has voted in its
 * term, forgotten votes no longer matter. Acknowledged entries had been synced on a majority, where a power
 * failure cannot tear them. The first entry of such a leader is its fence, and acknowledgements from the
 * nodes that elected it count.
 *
 * A node that is known to have lost data does not take part in such an election. If too few other nodes
 * remain for a quorum, an acknowledged write may be in no log at all. The nodes must not hide that: the
 * cluster has no leader until an operator restores the data or accepts the loss.
 */
import { votersOf } from '../consensus/quorum.js';
import type { AppendEntries } from './messages.js';
import type { Progress } from './replication/progress.js';
import { appendNoop } from './replication/proposals.js';
import type { Campaign, RaftState } from './state.js';

/** What this node reports about itself in its answers: its incarnation if it is recovering, otherwise 0. */
export function recoveringIncarnation(state: RaftState): number {
  return state.lost === null ? 0 : state.options.incarnation;
}

/** Whether this node is certain to have lost data that it acknowledged, rather than only possibly. */
export function hasForgotten({ lost }: RaftState): boolean {
  return lost !== null && lost !== 'torn';
}

/** Whether every voter voted for the candidate, recovering nodes included. A single voter proves nothing. */
export function isUnanimous(state: RaftState, { votesGranted }: Campaign): boolean {
  const voters = votersOf(state.configuration);
  return voters.length > 1 && voters.every((voter) => votesGranted.get(voter) === true);
}

/** An answer from `progress.id` reports that this incarnation is recovering, or 0 if it is not. */
export function noteRecovery(state: RaftState, progress: Progress, incarnation: number): void {
  if (incarnation === 0) {
    progress.recovery = null;
    return;
  }
  if (progress.recovery?.incarnation === incarnation) return;
  progress.forget();
  if (state.unanimousVotes.get(progress.id) === incarnation) {
    progress.recovery = { incarnation, fenceIndex: state.firstIndexOfTerm, counts: true };
    return;
  }
  appendNoop(state);
  progress.recovery = { incarnation, fenceIndex: state.log.lastIndex, counts: false };
}

/** The follower's incarnation if its recovery is complete, otherwise 0. */
export function wholeIncarnation(state: RaftState, { recovery, matchIndex }: Progress): number {
  if (recovery === null || matchIndex < recovery.fenceIndex) return 0;
  return recovery.counts || state.commitIndex >= recovery.fenceIndex ? recovery.incarnation : 0;
}

/** The leader may report that this node has its fence, which completes the recovery. */
export function followRecovery(state: RaftState, { wholeIncarnation: incarnation }: AppendEntries): void {
  if (state.lost !== null && incarnation === state.options.incarnation) becomeWhole(state);
}

/** A recovering leader was elected by every voter. It has recovered once its own fence is durable. */
export function leadRecovery(state: RaftState): void {
  if (state.lost === null || state.role !== 'leader') return;
  if (state.durability.durableIndex >= state.firstIndexOfTerm) becomeWhole(state);
}

/** The node may have voted in the term of the fence. Only the leader can have won, so it gets that vote. */
function becomeWhole(state: RaftState): void {
  state.lost = null;
  state.votedFor ??= state.leader;
  state.durability.markHardState();
  state.events.push({ type: 'recoveryEnded', term: state.currentTerm });
}
