/**
 * Keeps elections short when messages or disks take longer than the election timeout. Raft assumes "broadcastTime ≪
 * electionTimeout" (section 3.9), but replication works at any latency, so elections have to as well. The rules here only
 * change when a node acts, never for whom it votes. They add no time while answers arrive within a tick.
 */
import type { RequestVote } from './messages.js';
import type { Campaign, RaftState } from './state.js';

/** An answer may take this many times as long as the delay that a node has seen. */
const SAFETY_FACTOR = 3;
/** The most that a node waits at first for a rival or for the disks of others, in election timeouts. */
const WAIT_TIMEOUTS_MAX = 8;
const DOUBLINGS_MAX = 5;

/**
 * Called at each tick. Returns true if the election timer stands still, because the node's term or vote has not reached its disk
 * and cannot be sent.
 */
export function awaitOwnDisk(state: RaftState): boolean {
  if (state.leader !== null || state.durability.hardStateIsDurable) return false;
  state.diskWaitTicks += 1;
  return true;
}

/** How long a node waits for a leader. If saving its vote took long, the disks of the other voters may be as slow. */
export function timeoutTicksOf(state: RaftState): number {
  const { diskWaitTicks, electionTimeoutTicks, patience } = state;
  return electionTimeoutTicks + patience.extraTicks + boundedWait(state, SAFETY_FACTOR * diskWaitTicks);
}

/**
 * Random timeouts prevent split votes only if they differ by more than a message takes. So a node that grants a PreVote during its
 * own lets the better of the two go first: the one with the longer log, or else the lower name. It does so once in a term, because
 * the rival may be unable to receive answers. The longer the search for a leader has taken, the longer it waits.
 *
 * The leader of this term comes last, whatever its log. It may have stepped down because it receives nothing.
 */
export function deferToRival(state: RaftState, request: RequestVote): void {
  const { campaign, leaderOfTerm, log, nowTick, options } = state;
  if (campaign === null || !campaign.preVote || state.deferral?.term === state.currentTerm) return;
  const hasSameLog = request.lastLogTerm === log.lastTerm && request.lastLogIndex === log.lastIndex;
  if (request.term <= state.currentTerm || request.from === leaderOfTerm) return;
  if (hasSameLog && request.from > state.id && state.id !== leaderOfTerm) return;
  const waitTicks = options.electionTimeoutTicksMax + SAFETY_FACTOR * (nowTick - state.leaderLostTick);
  state.deferral = { term: state.currentTerm, untilTick: nowTick + boundedWait(state, waitTicks) };
}

/** Whether a rival's turn lasts, in which this node does not start an election although it has won the PreVote. */
export function isDeferring({ currentTerm, deferral, nowTick }: RaftState): boolean {
  return deferral?.term === currentTerm && nowTick < deferral.untilTick;
}

/** The first answers to a new leader take about as long as its votes did. CheckQuorum has to wait for them. */
export function allowForFirstAnswers(state: RaftState, election: Campaign): void {
  state.firstAnswersDueTick = state.nowTick + SAFETY_FACTOR * (state.nowTick - election.startTick);
}

/** A delay that a node has seen may have been an outage that is over. It is trusted further with each term that finds no leader. */
function boundedWait({ options, termsWithoutLeader }: RaftState, ticks: number): number {
  const timeouts = WAIT_TIMEOUTS_MAX << Math.min(termsWithoutLeader, DOUBLINGS_MAX);
  return Math.min(ticks, timeouts * options.electionTimeoutTicksMax);
}
