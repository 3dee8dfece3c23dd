/**
 * A follower whose connection from the leader has closed does not wait for its election timeout. It forgets the leader, as it would at
 * that timeout, and soon starts a PreVote. The closed connection is only a hint: if the leader is well, it and the other followers
 * ignore the PreVote (section 4.2.3), and no term changes.
 *
 * All followers learn of a crash at once, so they take turns in the order of the configuration, which avoids a split vote. The turns
 * begin when the promise for a lease has ended, since no one would answer before. Proof of the leader's death ends it at once.
 */
import { votersOf } from '../../consensus/quorum.js';
import type { NodeId } from '../../consensus/types.js';
import { campaign, isUpToDate } from '../election.js';
import type { RequestVote } from '../messages.js';
import { isBoundByPromise } from '../reads/lease.js';
import { setLeader } from '../roles.js';
import type { RaftState } from '../state.js';

export function handleDisconnected(state: RaftState, peer: NodeId, successor?: NodeId): void {
  loseLeader(state, peer, 'the connection to the leader closed', successor);
}

/** See `RaftCore.leaderSteppedDown`. */
export function handleSteppedDown(state: RaftState): void {
  if (state.leader !== null) loseLeader(state, state.leader, 'the leader has stepped down');
}

function loseLeader(state: RaftState, peer: NodeId, reason: string, successor?: NodeId): void {
  const { adaptive, configuration, currentTerm: term, id, options } = state;
  if (adaptive?.isAgreed !== true || peer !== state.leader || peer === id) return;
  if (options.usesPreVote?.() === false) return;
  setLeader(state, null);
  const place = votersOf(configuration)
    .filter((voter) => voter !== peer)
    .sort((one, other) => Number(other === successor) - Number(one === successor))
    .indexOf(id);
  adaptive.lostLeader = { term, waitTicks: Math.max(0, place) * turnTicksOf(state), reason };
  awaitTurn(state);
}

/** Called at each tick of a node that does not lead. */
export function awaitTurn(state: RaftState): void {
  const lost = state.adaptive?.lostLeader;
  if (lost?.term !== state.currentTerm || lost.waitTicks === null || isBoundByPromise(state)) return;
  if (lost.waitTicks > 0) lost.waitTicks -= 1;
  else takeTurn(state);
}

/**
 * A rival whose log is behind cannot win. Its request shows that it would answer now, which it may not have at this node's turn.
 * Any other rival gets a whole turn from now on, since a starved node may handle its request just before its own turn.
 */
export function adjustTurn(state: RaftState, request: RequestVote): void {
  const lost = state.adaptive?.lostLeader;
  if (lost?.term !== state.currentTerm || !request.preVote) return;
  if (!isUpToDate(state, request)) takeTurn(state);
  else if (lost.waitTicks !== null && request.from !== state.leaderOfTerm)
    lost.waitTicks = Math.max(lost.waitTicks, turnTicksOf(state));
}

function turnTicksOf({ options }: RaftState): number {
  return Math.ceil(options.heartbeatTicks / 2);
}

function takeTurn(state: RaftState): void {
  const lost = state.adaptive?.lostLeader;
  if (!lost) return;
  lost.waitTicks = null;
  campaign(state, true, false, lost.reason);
}
