/**
 * Reads without a round of messages: the read lease (dissertation, section 6.4.1).
 *
 * A follower that takes an AppendEntries _promises_ to vote for no one, itself included, for `durationMs`. The leader counts
 * the same time from when it began the round that the follower answered. It has a _lease_ while a quorum of such promises lasts,
 * and then takes its commit index as the read index of any read that has arrived.
 *
 * The proof assumes that `nowMs` never goes back, that it advances equally on all nodes, also while a process is paused, and that
 * all nodes have the same `durationMs`. Ticks play no part in it, so they may come late, early or in bursts.
 *
 * Let the leader of term T find its lease valid after a read has arrived. It has committed an entry of its term, so its commit index
 * covers all earlier terms. The read can then only be stale if a later term has a leader already. Consider the first such leader.
 * - Its voters include a member of the quorum behind the lease. That is so for any quorum of the newest configuration in the log,
 *   as for ReadIndex, which is why the lease is counted again whenever the configuration changes.
 * - That voter is not the leader of T, which would have stepped down. So it is a follower that answered a round in term T, and
 *   voted in the later term afterwards. It took the round after the leader began it, so its promise outlasts the lease.
 * - A restart does not free it: a node begins with a promise, in case its previous process gave one. It may skip that in term 0,
 *   in which it has answered no leader.
 * - A promise has two exceptions. One is the election that a TimeoutNow starts, which for the first later leader comes from the
 *   leader of T. That message may arrive at any time, so a leader that has sent one has no lease for the rest of its term. The other
 *   is a node that is the only voter, so a leader that is not a voter itself has no lease.
 * - A follower is also freed if the process that got its newest promise has ended. If that was the leader of T, it answers no read
 *   afterwards, and a later process of its node can only lead a later term. If not, it led a later term before this vote, so the
 *   candidate is not the first later leader. Each voter needs the proof itself: it takes no candidate's word for it.
 *
 * So there is no such voter, and no such leader. Nodes that do not promise are never counted.
 * Beyond what the proof needs, leases begin only once every member has promised, and end as soon as one answers without doing so.
 */
import { isQuorum, isVoter, quorumValue } from '../../consensus/quorum.js';
import type { NodeId, Term } from '../../consensus/types.js';
import type { AppendEntries, AppendEntriesResponse, RequestVote } from '../messages.js';
import type { Progress } from '../replication/progress.js';
import type { RaftState } from '../state.js';
import { NEVER } from './lease-state.js';

/** A follower takes an AppendEntries of its leader. */
export function givePromise({ lease }: RaftState, message: AppendEntries): void {
  if (lease === null) return;
  lease.promisedUntilMs = lease.options.nowMs() + lease.options.durationMs;
  lease.promisedTerm = message.term;
  lease.unanswered = null;
  lease.isAgreed = message.usesLeases === true;
}

/** The process that led `term` has ended. Returns whether that ends the newest promise of this process. */
export function releasePromise({ lease }: RaftState, term: Term): boolean {
  if (lease === null || term === 0 || lease.promisedTerm !== term) return false;
  lease.promisedUntilMs = lease.inheritedUntilMs;
  return true;
}

/** Whether a promise keeps this node from answering. The candidate may only have been the first to see the leader's end, so its request is kept. */
export function withholdsAnswer(state: RaftState, request: RequestVote): boolean {
  if (state.lease === null || request.leadershipTransfer) return false;
  const isBound = isBoundByPromise(state);
  state.lease.unanswered = isBound ? request : null;
  return isBound;
}

/** Whether a promise keeps this node from voting, unless its leader has asked for the election. */
export function isBoundByPromise({ configuration, id, lease }: RaftState): boolean {
  if (lease === null || lease.options.nowMs() >= lease.promisedUntilMs) return false;
  return !isQuorum(configuration, (voter) => voter === id);
}

/** The leader has begun the round `reads.round`, and has sent no message of it yet. */
export function noteRound({ lease, reads }: RaftState): void {
  if (lease === null) return;
  const { options, rounds } = lease;
  const nowMs = options.nowMs();
  while (rounds[0] !== undefined && rounds[0].endsMs <= nowMs) rounds.shift();
  rounds.push({ round: reads.round, endsMs: nowMs + options.durationMs });
}

/** A follower has answered this leader. */
export function notePromise(state: RaftState, progress: Progress, message: AppendEntriesResponse): void {
  const { lease } = state;
  if (lease === null) return;
  const promises = message.promises === true;
  if (promises === progress.promises && message.readRound <= progress.readRound) return;
  progress.promises = promises;
  const answered = lease.rounds.findLast(({ round }) => round <= message.readRound);
  if (promises && answered !== undefined) progress.promisedUntilMs = answered.endsMs;
  countPromises(state);
}

/** Works out when the lease of a leader ends. Call it whenever a promise or the configuration has changed. */
export function countPromises(state: RaftState): void {
  const { configuration, id, lease, progress } = state;
  if (lease === null) return;
  const followers = [...progress.values()];
  lease.isAgreed = followers.every(({ promises }) => promises ?? lease.isAgreed);
  lease.endsMs = NEVER;
  if (!lease.isAgreed || !isVoter(configuration, id)) return;
  lease.endsMs = quorumValue(configuration, (voter) => {
    if (voter === id) return Number.POSITIVE_INFINITY;
    const follower = progress.get(voter);
    return follower?.countsInQuorum ? follower.promisedUntilMs : NEVER;
  });
}

/** A follower's connection has closed. Its promise still holds, but whoever has just killed a majority expects the next read to fail. */
export function forgetPromise(state: RaftState, follower: NodeId): void {
  const progress = state.progress.get(follower);
  if (state.role !== 'leader' || progress === undefined) return;
  progress.promisedUntilMs = NEVER;
  countPromises(state);
}

/** The leader is about to send a TimeoutNow. */
export function waiveLease({ currentTerm, lease }: RaftState): void {
  if (lease !== null) lease.waivedTerm = currentTerm;
}

/** Whether this node may answer the reads that have arrived by now from its commit index. */
export function hasLease(state: RaftState): boolean {
  const { lease } = state;
  return (
    lease !== null &&
    state.role === 'leader' &&
    lease.waivedTerm !== state.currentTerm &&
    state.commitIndex >= state.firstIndexOfTerm &&
    lease.options.nowMs() < lease.endsMs
  );
}
