/**
 * Linearizable reads without a log entry: ReadIndex (dissertation, section 6.4). A leader with a lease
 * skips the round of messages (`lease.ts`), and a proxy with one does not ask at all (`proxy-lease.ts`).
 */
import type { RefusalReason } from '../../consensus/effects.js';
import { quorumValue } from '../../consensus/quorum.js';
import type { LogIndex, NodeId } from '../../consensus/types.js';
import type { ReadIndex, ReadIndexResponse, Writable } from '../messages.js';
import type { RaftState } from '../state.js';
import { hasLease, noteRound } from './lease.js';
import { grantLease, takeLease } from './proxy-lease.js';
import type { ReadRequest } from './read-queue.js';

/** How many election timeouts a forwarded read waits on a slow network. */
const LATE_ANSWER_TIMEOUTS = 8;

/** A read from this node's own clients. It is refused at once if there is no leader. */
export function requestRead(state: RaftState, context: number): void {
  if (state.role === 'leader') {
    takeRead(state, { forwardedBy: null, incarnation: state.options.incarnation, context });
    return;
  }
  if (state.leader === null) state.reads.refused.push({ context, reason: 'noLeader' });
  else state.reads.toForward.push(context);
}

/** Forwards all reads of a turn in one message. `incarnation` makes its context unique across restarts. */
export function forwardReads(state: RaftState): void {
  const { reads, leader } = state;
  if (reads.toForward.length === 0) return;
  if (leader === null) {
    refuseOwn(state, reads.toForward, 'noLeader');
  } else {
    reads.forwardedCount += 1;
    const context = reads.forwardedCount;
    const askedMs = state.lease?.options.nowMs() ?? 0;
    const askedWallMs = state.lease?.options.proxies?.wallMs() ?? 0;
    reads.forwarded.set(context, { contexts: reads.toForward, askedMs, askedWallMs, waitedTicks: 0 });
    const { incarnation } = state.options;
    const { groupId, from, term } = state.addressed(leader);
    state.send({ groupId, from, to: leader, term, type: 'readIndex', incarnation, context });
  }
  reads.toForward = [];
}

/** Section 6.4: "followers issue a request to the leader that just asks for the current readIndex". */
export function handleReadIndex(state: RaftState, message: ReadIndex): void {
  const { from, incarnation, context } = message;
  const request: ReadRequest = { forwardedBy: from, incarnation, context };
  if (state.role === 'leader') takeRead(state, request);
  else answerForwarded(state, from, request, 0, 'notLeader');
}

export function handleReadIndexResponse(state: RaftState, message: ReadIndexResponse): void {
  const { reads } = state;
  if (message.incarnation !== state.options.incarnation) return;
  const forwarded = reads.forwarded.get(message.context);
  if (forwarded === undefined) {
    reads.areAnswersLate = true;
    return;
  }
  reads.forwarded.delete(message.context);
  if (message.refused !== null) {
    refuseOwn(state, forwarded.contexts, message.refused);
    return;
  }
  if (message.lease !== undefined) takeLease(state, message.lease, message.index, forwarded);
  for (const context of forwarded.contexts) reads.ready.push({ context, index: message.index });
}

/**
 * Steps 1 to 3 of section 6.4. Once an entry of its term is committed, the leader takes its commitIndex as
 * the readIndex and asks a quorum to confirm that it is still the leader. All reads since the previous round
 * share one round.
 */
export function beginReadRound(state: RaftState): void {
  const { reads } = state;
  if (reads.waiting.length === 0 || !state.committedInTerm) return;
  beginRound(state);
  reads.rounds.push({ round: reads.round, index: state.commitIndex, requests: reads.waiting });
  reads.waiting = [];
  for (const progress of state.progress.values()) progress.heartbeatDue = true;
  // An idle leader announces its silence again in this round, which saves a heartbeat.
  if (state.adaptive?.isIdle === true) state.heartbeatElapsedTicks = 0;
  answerConfirmedReads(state);
}

/** All messages from now on ask the followers to confirm a new round. */
export function beginRound(state: RaftState): void {
  state.reads.round += 1;
  noteRound(state);
}

/** A quorum, which includes the leader, confirms a round by answering it or a later one in this term. */
export function answerConfirmedReads(state: RaftState): void {
  const { reads } = state;
  if (reads.rounds.length === 0) return;
  const confirmed = quorumValue(state.configuration, (voter) => {
    if (voter === state.id) return reads.round;
    const progress = state.progress.get(voter);
    return progress?.countsInQuorum ? progress.readRound : 0;
  });
  while (reads.rounds[0] !== undefined && reads.rounds[0].round <= confirmed) {
    const { requests, index } = reads.rounds[0];
    reads.rounds.shift();
    for (const request of requests) answer(state, request, index);
  }
}

/** The leader stepped down before these reads were confirmed, so it must not answer them. */
export function refuseLeaderReads(state: RaftState): void {
  const { reads } = state;
  const requests = [...reads.rounds.flatMap((round) => round.requests), ...reads.waiting];
  reads.rounds.length = 0;
  reads.waiting = [];
  for (const request of requests) {
    if (request.forwardedBy === null) refuseOwn(state, [request.context], 'notLeader');
    else answerForwarded(state, request.forwardedBy, request, 0, 'notLeader');
  }
}

/** The leader changed. An answer from the previous one would be out of date. */
export function refuseForwardedReads(state: RaftState): void {
  for (const { contexts } of state.reads.forwarded.values()) refuseOwn(state, contexts, 'noLeader');
  state.reads.forwarded.clear();
  state.reads.areAnswersLate = false;
}

/**
 * Messages may be lost: a forwarded read is refused if no answer arrives within an election timeout. Once an answer has arrived
 * later than that, the network is slow, and reads wait longer.
 */
export function tickForwardedReads(state: RaftState): void {
  const timeouts = state.reads.areAnswersLate ? LATE_ANSWER_TIMEOUTS : 1;
  for (const [context, forwarded] of state.reads.forwarded) {
    forwarded.waitedTicks += 1;
    if (forwarded.waitedTicks < timeouts * state.options.electionTimeoutTicksMax) continue;
    state.reads.forwarded.delete(context);
    refuseOwn(state, forwarded.contexts, 'noLeader');
  }
}

/** A lease also confirms the reads that still wait for a round. They go first, because one client may have sent them all. */
function takeRead(state: RaftState, request: ReadRequest): void {
  const { reads } = state;
  if (!hasLease(state)) {
    reads.waiting.push(request);
    return;
  }
  const earlier = [...reads.rounds.splice(0).flatMap(({ requests }) => requests), ...reads.waiting.splice(0)];
  for (const each of [...earlier, request]) answer(state, each, state.commitIndex);
  reads.leasedCount += 1;
  // A round would have told the follower of the commit that it has to apply first.
  const follower = request.forwardedBy === null ? undefined : state.progress.get(request.forwardedBy);
  if (follower === undefined || follower.announcedCommit >= state.commitIndex) return;
  follower.heartbeatDue = true;
  state.sendsDue = true;
}

function answer(state: RaftState, request: ReadRequest, index: LogIndex): void {
  if (request.forwardedBy === null) state.reads.ready.push({ context: request.context, index });
  else answerForwarded(state, request.forwardedBy, request, index, null);
}

function answerForwarded(
  state: RaftState,
  to: NodeId,
  request: ReadRequest,
  index: LogIndex,
  refused: RefusalReason | null,
): void {
  const { incarnation, context } = request;
  const { groupId, from, term } = state.addressed(to);
  const type = 'readIndexResponse';
  const response: Writable<ReadIndexResponse> = {
    groupId,
    from,
    to,
    term,
    type,
    incarnation,
    context,
    index,
    refused,
  };
  const lease = refused === null ? grantLease(state, to, index) : null;
  if (lease !== null) response.lease = lease;
  // A refusal may be the first message that reveals a new term.
  if (refused === null) state.send(response);
  else state.sendWhenDurable(response);
}

function refuseOwn(state: RaftState, contexts: readonly number[], reason: RefusalReason): void {
  for (const context of contexts) state.reads.refused.push({ context, reason });
}
