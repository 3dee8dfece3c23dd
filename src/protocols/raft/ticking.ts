/** What happens on each tick: elections, heartbeats, CheckQuorum and timeouts. */
import { isQuorum } from '../consensus/quorum.js';
import {
  heartbeatTicksOf,
  isResting,
  passSilence,
  quietFollowerTicks,
  sendHeartbeats,
} from './adaptive/idling.js';
import { awaitTurn } from './adaptive/lost-leader.js';
import { campaign } from './election.js';
import { quorumTimeoutTicks } from './long-work.js';
import { mayAwaitProxy } from './reads/proxy-lease.js';
import { tickForwardedReads } from './reads/reads.js';
import { advanceLeaderCommit } from './replication/commit.js';
import type { Progress } from './replication/progress.js';
import { becomeFollower, setLeader } from './roles.js';
import { awaitOwnDisk, timeoutTicksOf } from './slow-elections.js';
import type { RaftState } from './state.js';
import { tickTransfer } from './transfer.js';

export function tick(state: RaftState, passed: number): void {
  state.nowTick += 1;
  tickForwardedReads(state);
  tickTransfer(state);
  if (mayAwaitProxy(state)) advanceLeaderCommit(state);
  if (state.role === 'leader') tickLeader(state, passed);
  else tickElection(state);
}

/** See `RaftCore.skipSilence`. */
export function skipSilence(state: RaftState, ticksMax: number): number {
  const { adaptive, configuration, role } = state;
  if (adaptive === null) return 0;
  let ticks = Math.min(ticksMax, quietTicks(state));
  if (role === 'leader') {
    if (!isResting(state) || configuration.learners.length > 0) return 0;
    state.heartbeatElapsedTicks += ticks;
  } else {
    ticks = Math.min(ticks, adaptive.silenceLeftTicks);
    adaptive.silenceLeftTicks -= ticks;
    state.patience.tick(ticks);
  }
  state.nowTick += ticks;
  return ticks;
}

/** See `RaftCore.quietTicks`. */
export function quietTicks(state: RaftState): number {
  const { electionElapsedTicks } = state;
  if (state.leader === null || state.transfer !== null || state.reads.forwarded.size > 0) return 0;
  // A follower that sleeps cannot tell a silence of the leader from a stall of its own, so it stays awake for one that counts.
  if (state.role !== 'leader')
    return quietFollowerTicks(state, Math.max(0, state.patience.harmlessTicks - electionElapsedTicks));
  if (state.longWorkTicks > 0 || mayAwaitProxy(state)) return 0;
  if (state.progress.size === 0) return Number.POSITIVE_INFINITY;
  for (const progress of state.progress.values()) {
    if (progress.snapshot !== null || lacksCommit(state, progress)) return 0;
  }
  const untilHeartbeat = heartbeatTicksOf(state) - state.heartbeatElapsedTicks;
  const untilCheck = isResting(state) ? untilHeartbeat : quorumTimeoutTicks(state) - electionElapsedTicks;
  return Math.max(0, Math.min(untilHeartbeat, untilCheck) - 1);
}

/** A driver may hold back the news of a commit until the next tick: see `expectProposals`. */
function lacksCommit({ commitIndex }: RaftState, progress: Progress): boolean {
  return (
    progress.state === 'replicate' && progress.announcedCommit < Math.min(commitIndex, progress.nextIndex - 1)
  );
}

/** "If election timeout elapses without receiving AppendEntries or granting vote: convert to candidate". */
function tickElection(state: RaftState): void {
  state.patience.tick();
  awaitTurn(state);
  if (awaitOwnDisk(state) || passSilence(state)) return;
  state.electionElapsedTicks += 1;
  if (state.electionElapsedTicks < timeoutTicksOf(state)) return;
  setLeader(state, null);
  campaign(state, state.options.usesPreVote?.() ?? true, false);
}

/** "Repeat during idle periods to prevent election timeouts". */
function tickLeader(state: RaftState, passed: number): void {
  state.heartbeatElapsedTicks += passed;
  for (const { snapshot } of state.progress.values()) {
    if (snapshot !== null && snapshot.waitedTicks !== null) snapshot.waitedTicks += 1;
  }
  for (const learner of state.configuration.learners) {
    const progress = state.progress.get(learner);
    progress?.catchingUp.tick(progress.matchIndex, state.log.lastIndex);
  }
  if (state.heartbeatElapsedTicks >= heartbeatTicksOf(state)) sendHeartbeats(state, true);
  state.longWorkTicks = Math.max(0, state.longWorkTicks - 1);
  if (isResting(state)) return;
  state.electionElapsedTicks += 1;
  if (state.electionElapsedTicks >= quorumTimeoutTicks(state)) checkQuorum(state);
}

/** "A leader steps down if an election timeout elapses without a successful round" (section 6.2). */
function checkQuorum(state: RaftState): void {
  const { configuration, progress, id } = state;
  state.electionElapsedTicks = 0;
  const isActive = (each?: Progress): boolean => each?.countsInQuorum === true && each.recentlyActive;
  const hasQuorum = isQuorum(configuration, (voter) => voter === id || isActive(progress.get(voter)));
  if (!hasQuorum && state.nowTick < state.firstAnswersDueTick) return;
  state.firstAnswersDueTick = 0;
  for (const each of progress.values()) each.beginPeriod();
  if (!hasQuorum && state.options.usesCheckQuorum?.() !== false)
    becomeFollower(state, state.currentTerm, null, 'lost quorum');
}
