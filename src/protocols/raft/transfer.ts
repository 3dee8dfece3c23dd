/** Leadership transfer (dissertation, section 3.10). */
import { isVoter } from '../consensus/quorum.js';
import type { NodeId } from '../consensus/types.js';
import { campaign } from './election.js';
import type { TimeoutNow } from './messages.js';
import { waiveLease } from './reads/lease.js';
import { endTransfer } from './roles.js';
import type { RaftState } from './state.js';

/**
 * Starts a transfer of leadership to `target`: refuses proposals from now on, and sends TimeoutNow once the
 * target has the whole log. Returns null if the transfer has started, otherwise why not. The event
 * `transferEnded` reports its outcome.
 */
export function transferLeadership(state: RaftState, target: NodeId, isChoice: boolean): string | null {
  if (state.role !== 'leader') return 'this node is not the leader';
  if (state.transfer !== null) return `a transfer to ${state.transfer.target} is already in progress`;
  if (target === state.id) {
    state.isChosen ||= isChoice;
    return `${target} is already the leader`;
  }
  if (!isVoter(state.configuration, target)) return `${target} is not a voter of this cluster`;
  if (state.progress.get(target)?.recovery != null) return `${target} is recovering and cannot vote yet`;
  state.transfer = { target, isChoice, waitedTicks: 0 };
  state.events.push({ type: 'transferStarted', term: state.currentTerm, target });
  hurryTransfer(state);
  return null;
}

/** "When the target's log matches, the leader sends TimeoutNow" (step 3). */
export function hurryTransfer(state: RaftState): void {
  if (state.role !== 'leader' || state.transfer === null) return;
  const progress = state.progress.get(state.transfer.target);
  if (progress === undefined || progress.matchIndex !== state.log.lastIndex) return;
  waiveLease(state);
  state.send({
    ...state.addressed(progress.id),
    type: 'timeoutNow',
    ...(state.transfer.isChoice && { isChoice: true }),
  });
}

/** "If the transfer does not complete after about an election timeout, the prior leader aborts" it. */
export function tickTransfer(state: RaftState): void {
  if (state.transfer === null) return;
  state.transfer.waitedTicks += 1;
  if (state.transfer.waitedTicks >= state.options.electionTimeoutTicksMax) endTransfer(state, false);
}

/** "Equivalent to the target's election timer firing", but without PreVote, because the leader agrees. */
export function handleTimeoutNow(state: RaftState, message: TimeoutNow): void {
  if (state.role === 'leader' || state.lost !== null || message.from !== state.leader) return;
  state.isChosen = message.isChoice === true;
  campaign(state, false, true);
}
