/**
 * Gives the reasons in an election. An event has only a short one, such as "its log is behind". A scenario also knows the message that
 * caused the event, so it can say whose log that is. Each text fits one node and several.
 */
import type { ReplicaEvent } from '../../../contracts/trace/events.js';
import type { RaftCore } from '../../../protocols/raft/core.js';
import type { RaftMessage, RequestVote } from '../../../protocols/raft/messages.js';

/** Null if the usual words for the event say enough. */
export function electionPredicate(event: ReplicaEvent, cause: RaftMessage, core: RaftCore): string | null {
  if (event.type === 'electionStarted' && cause.type === 'timeoutNow')
    return `started an election for term ${event.term}, because ${cause.from} handed over its leadership`;
  if (event.type !== 'voteAnswered' || cause.type !== 'requestVote') return null;
  const { from, preVote, term } = cause;
  if (event.granted) return preVote ? `granted ${from} a pre-vote` : null;
  const refused = preVote ? `refused ${from} a pre-vote` : `refused to vote for ${from} in term ${term}`;
  if (term < event.term) return `${refused}: term ${event.term} has already begun`;
  if (event.reason === 'its log is behind')
    return `${refused}: ${from}'s log (${endOf(cause)}) is behind the voter's (${endOf(core)})`;
  if (core.votedFor !== null) return `${refused}, having voted for ${core.votedFor}`;
  return core.leader === null ? null : `${refused}: ${core.leader} already leads this term`;
}

export function ignoredPredicate({ from, preVote }: RequestVote, { leader }: RaftCore): string {
  return `ignored the ${preVote ? 'pre-vote' : 'vote'} request of ${from}, still taking ${leader} for the leader`;
}

function endOf({ lastLogIndex, lastLogTerm }: Pick<RequestVote, 'lastLogIndex' | 'lastLogTerm'>): string {
  return lastLogIndex === 0 ? 'empty' : `last term ${lastLogTerm}, index ${lastLogIndex}`;
}
