/**
 * Says why a Raft node acts as it does. A scenario knows the message that the node is handling, and so can tell more than an event does.
 * Each text fits one node and several.
 */
import { describeConfiguration } from '../../../../contracts/trace/describe-event.js';
import type { ReplicaEvent } from '../../../../contracts/trace/events.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { MessageKind } from '../language/message-kinds.js';

/** Null if the usual words for the event say enough. */
export function causedPredicate(event: ReplicaEvent, cause: RaftMessage, core: RaftCore): string | null {
  if (event.type === 'electionStarted' && cause.type === 'timeoutNow')
    return `started an election for term ${event.term}, because ${cause.from} handed over its leadership`;
  if (event.type === 'configurationChanged' && cause.type === 'installSnapshot')
    return `took the configuration from the snapshot: ${describeConfiguration(event.configuration)}`;
  if (event.type !== 'voteAnswered' || cause.type !== 'requestVote' || event.logs !== undefined) return null;
  const { from, preVote, term } = cause;
  if (event.granted) return preVote ? `granted ${from} a pre-vote` : null;
  const refused = preVote ? `refused ${from} a pre-vote` : `refused to vote for ${from} in term ${term}`;
  if (term < event.term) return `${refused}: term ${event.term} has already begun`;
  if (core.votedFor !== null) return `${refused}, having voted for ${core.votedFor}`;
  return core.leader === null ? null : `${refused}: ${core.leader} already leads this term`;
}

/** Tells of a request that was turned down without an event; otherwise null. `answers`: what the node has sent since it arrived. */
export function refusalPredicate(
  request: RaftMessage,
  answers: readonly MessageKind[],
  core: RaftCore,
): string | null {
  const { from } = request;
  if (request.type === 'requestVote' && core.leader !== null && answers.length === 0) {
    const reason = core.leader === core.id ? 'being the leader' : `still following ${core.leader}`;
    return `ignored the ${request.preVote ? 'pre-vote' : 'vote'} request of ${from}, ${reason}`;
  }
  if (request.type !== 'appendEntries' || !answers.includes('no-match')) return null;
  const refused = `refused ${request.entries.length === 0 ? 'a heartbeat' : 'an append'} from ${from}`;
  return request.term < core.term
    ? `${refused}: term ${core.term} has already begun`
    : `${refused}, lacking entry ${request.prevLogIndex} of term ${request.prevLogTerm}`;
}
