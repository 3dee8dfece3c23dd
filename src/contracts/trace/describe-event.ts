/** Describes an event in one sentence, in the standard terms of Raft and Paxos, for every log, timeline and diagram. */

import { formatCount, listed } from '../../base/text/count.js';
import type { LogEnd } from '../../protocols/consensus/events.js';
import type { Configuration } from '../../protocols/consensus/types.js';
import { newRoleName } from '../report/role-name.js';
import type { ClusterEvent } from './events.js';
import { registerText } from './register-text.js';

/** Programs may compare the `reason` of an event, so those that would be misread in a sentence are reworded here. */
const REWORDED_REASONS: ReadonlyMap<string, string> = new Map([
  ['is no longer a voter', 'lost the right to vote'],
  ['voted for no one in this term', 'this term already has a leader'],
  ['this node lost data it had acknowledged', 'the voter has lost data that it had acknowledged'],
]);

/**
 * Has no full stop: `n3 started an election for term 4`. `nodes`: all that reported the same leader, connection or faults.
 */
export function describeEvent(event: ClusterEvent, nodes: readonly string[] = [event.node]): string {
  const place = event.shard === undefined ? '' : `shard ${event.shard}: `;
  return `${place}${listed(nodes)} ${eventPredicate(event, nodes.length > 1)}`;
}

/** The sentence without its subject, for a place that already names the node. */
export function eventPredicate(event: ClusterEvent, isPlural = false): string {
  switch (event.type) {
    case 'roleChanged':
      return `became ${newRoleName(event)} in term ${event.term}: ${REWORDED_REASONS.get(event.reason) ?? event.reason}`;
    case 'termAdvanced':
      return `advanced from term ${event.from} to term ${event.term}`;
    case 'leaderChanged':
      return describeLeader(event, isPlural);
    case 'electionStarted':
      return event.preVote
        ? `started a pre-vote for term ${event.term + 1}`
        : `started an election for term ${event.term}`;
    case 'voteAnswered':
      return describeVoteAnswered(event);
    case 'voteReceived':
      return describeVoteReceived(event);
    case 'entriesDiscarded':
      return describeDiscarded(event);
    case 'configurationChanged':
    case 'configurationCommitted':
      return describeMembers(event);
    case 'snapshotSendStarted':
      return `started sending ${event.to} a snapshot through entry ${event.index}`;
    case 'snapshotInstalled':
      return `installed a snapshot through entry ${event.index}`;
    case 'transferStarted':
      return `started transferring leadership to ${event.target} in term ${event.term}`;
    case 'transferEnded':
      return event.succeeded
        ? `transferred leadership to ${event.target}`
        : `failed to transfer leadership to ${event.target}`;
    case 'nodeStarted':
      return describeStart(event);
    case 'operationsChosen':
      return describeChosen(event);
    case 'ballotConflict':
      return describeConflict(event);
    case 'collectionStarted':
    case 'collectionEnded':
      return describeCollection(event);
    case 'recoveryStarted':
    case 'recoveryEnded':
      return describeRecovery(event);
    case 'nodeStopping':
      return 'is stopping';
    case 'commitAdvanced':
      return `committed through entry ${event.commitIndex}`;
    case 'snapshotTaken':
      return `took a snapshot through entry ${event.index} (${event.bytes} bytes)`;
    case 'peerUp':
      return `connected to ${event.peer}`;
    case 'peerDown':
      return `lost ${isPlural ? 'their' : 'its'} connection to ${event.peer}`;
    case 'faultsChanged':
      return `${isPlural ? 'have' : 'has'} ${describeFaults(event.faults)}`;
    default:
      return describeUnknown(event);
  }
}

/** As in `an injected fault: isolated`. */
export function describeFaults(faults: readonly string[]): string {
  if (faults.length === 0) return 'no injected faults';
  return `${faults.length === 1 ? 'an injected fault' : 'injected faults'}: ${faults.join(', ')}`;
}

type EventOf<Type extends ClusterEvent['type']> = Extract<ClusterEvent, { readonly type: Type }>;

function describeRecovery(event: EventOf<'recoveryStarted' | 'recoveryEnded'>): string {
  return event.type === 'recoveryEnded'
    ? 'recovered: it has all acknowledged data and counts toward quorums again'
    : `may have lost acknowledged data and counts toward no quorum until it recovers: ${event.reason}`;
}

function describeCollection(event: EventOf<'collectionStarted' | 'collectionEnded'>): string {
  const tombstones = formatCount(event.tombstones, 'tombstone');
  if (event.type === 'collectionStarted') return `started removing ${tombstones}`;
  return event.succeeded
    ? `removed ${tombstones} from every node`
    : 'could not remove tombstones: not every node answered';
}

function describeLeader({ node, leader, term }: EventOf<'leaderChanged'>, isPlural: boolean): string {
  if (leader === null) return `${isPlural ? 'have' : 'has'} no leader in term ${term}`;
  return leader === node
    ? `leads in term ${term}`
    : `${isPlural ? 'follow' : 'follows'} ${leader} in term ${term}`;
}

function describeStart({ term, lastLogIndex }: EventOf<'nodeStarted'>): string {
  // A Paxos node has no terms, and its log is only the way in which it stores registers.
  if (lastLogIndex === null || term === null) return 'started';
  const log = lastLogIndex === 0 ? 'its log is empty' : `its log ends at entry ${lastLogIndex}`;
  return `started in term ${term}; ${log}`;
}

function describeChosen({ chosen, rounds }: EventOf<'operationsChosen'>): string {
  return `completed ${formatCount(chosen, 'operation')} in ${formatCount(rounds, 'round')}`;
}

function describeConflict({ counter, key, phase, winner }: EventOf<'ballotConflict'>): string {
  const rejected = `had its ${phase} for ${registerText(key)} rejected (ballot ${counter})`;
  return winner === null ? rejected : `${rejected}: ${winner.nodeId} has ballot ${winner.counter}`;
}

function describeVoteAnswered(event: EventOf<'voteAnswered'>): string {
  const { candidate, granted, preVote, term } = event;
  const reason = voteReason(event);
  if (preVote) return `${granted ? 'granted' : 'refused'} ${candidate} a pre-vote: ${reason}`;
  // The reason names two terms already, and that of the election plays no part in it.
  if (event.logs !== undefined) return `refused to vote for ${candidate}: ${reason}`;
  return granted
    ? `voted for ${candidate} in term ${term}`
    : `refused to vote for ${candidate} in term ${term}: ${reason}`;
}

/** Names the candidate, because "its log" would read as that of the voter, who is the subject of the sentence. */
function voteReason({ candidate, logs, reason }: EventOf<'voteAnswered'>): string {
  if (logs !== undefined)
    return `${candidate}'s log (${describeLogEnd(logs.candidate)}) is behind the voter's (${describeLogEnd(logs.voter)})`;
  return REWORDED_REASONS.get(reason) ?? reason.replace(/^its /, () => `${candidate}'s `);
}

function describeLogEnd({ lastLogIndex, lastLogTerm }: LogEnd): string {
  return lastLogIndex === 0 ? 'empty' : `last term ${lastLogTerm}, index ${lastLogIndex}`;
}

function describeVoteReceived({ granted, node, preVote, term, voter }: EventOf<'voteReceived'>): string {
  const kind = preVote ? 'pre-vote' : 'vote';
  const place = preVote ? '' : ` in term ${term}`;
  if (voter === node) return `voted for itself${preVote ? ' (pre-vote)' : place}`;
  return granted ? `received a ${kind} from ${voter}${place}` : `was refused a ${kind} by ${voter}${place}`;
}

function describeDiscarded({ count: discarded, fromIndex, term }: EventOf<'entriesDiscarded'>): string {
  const entries =
    discarded === 1 ? `entry ${fromIndex}` : `entries ${fromIndex} to ${fromIndex + discarded - 1}`;
  return `discarded uncommitted ${entries}, which conflicted with the leader's log in term ${term}`;
}

function describeMembers(event: EventOf<'configurationChanged' | 'configurationCommitted'>): string {
  const members = describeConfiguration(event.configuration);
  if (event.type === 'configurationCommitted') return `committed a configuration: ${members}`;
  const place =
    event.term === null ? `configuration ${event.index}` : `the configuration in entry ${event.index}`;
  return `switched to ${place}: ${members}`;
}

export function describeConfiguration({ learners, voters, votersOutgoing }: Configuration): string {
  const parts =
    votersOutgoing.length === 0
      ? [`voters ${voters.join(', ')}`]
      : [`old voters ${votersOutgoing.join(', ')}`, `new voters ${voters.join(', ')}`];
  if (learners.length > 0) parts.push(`learners ${learners.join(', ')}`);
  return parts.join('; ');
}

/** The switch above is exhaustive, but a node of a later version may send a new type of event. */
function describeUnknown(event: never): string {
  return `sent an unknown type of event: ${(event as ClusterEvent).type}`;
}
