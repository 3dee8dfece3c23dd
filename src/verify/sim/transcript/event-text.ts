/**
 * Describes events as notes next to a node. They are shorter than the sentences of `trace`, since the lane
 * names the node.
 */
import type { Tone } from '../../../base/text/tones.js';
import { describeConfiguration } from '../../../contracts/trace/describe-event.js';
import type { ReplicaEvent } from '../../../contracts/trace/events.js';
import { registerText } from '../../../contracts/trace/register-text.js';

export interface Note {
  readonly text: string;
  readonly tone: Tone;
  /** Shown only with `--all`: another note already covers it. */
  readonly isMinor: boolean;
}

type EventOf<Type extends ReplicaEvent['type']> = Extract<ReplicaEvent, { readonly type: Type }>;

type MinorType =
  | 'termAdvanced'
  | 'leaderChanged'
  | 'voteReceived'
  | 'configurationCommitted'
  | 'peerUp'
  | 'peerDown'
  | 'nodeStopping'
  | 'faultsChanged';

export function eventNote(event: ReplicaEvent): Note {
  switch (event.type) {
    case 'roleChanged':
      return roleNote(event);
    case 'voteAnswered':
      return voteNote(event);
    case 'electionStarted':
      return note(
        event.preVote
          ? `starts pre-vote for term ${event.term + 1}`
          : `starts election for term ${event.term}`,
        'change',
      );
    case 'commitAdvanced':
      return note(`committed through ${event.commitIndex}`, 'good');
    case 'entriesDiscarded':
      return note(`discards ${rangeOf(event)}`, 'bad');
    case 'nodeStarted':
      return note(startText(event), 'good');
    case 'snapshotTaken':
      return note(`snapshot through ${event.index}`, 'plain');
    case 'snapshotInstalled':
      return note(`installed snapshot through ${event.index}`, 'good');
    case 'snapshotSendStarted':
      return note(`starts sending snapshot to ${event.to}`, 'plain');
    case 'recoveryStarted':
      return note('recovering: counts toward no quorum', 'bad');
    case 'recoveryEnded':
      return note('recovered', 'good');
    case 'transferStarted':
      return note(`transfers leadership to ${event.target}`, 'change');
    case 'transferEnded':
      return note(
        event.succeeded ? `transferred leadership to ${event.target}` : 'leadership transfer failed',
        'change',
      );
    case 'configurationChanged':
      return note(describeConfiguration(event.configuration), 'change');
    case 'operationsChosen':
      return minor(`${event.chosen} operations chosen`);
    case 'ballotConflict':
      return conflictNote(event);
    case 'collectionStarted':
      return note(`starts removing ${tombstones(event.tombstones)}`, 'plain');
    case 'collectionEnded':
      return event.succeeded
        ? note(`removed ${tombstones(event.tombstones)} everywhere`, 'good')
        : note('could not remove tombstones: not every node answered', 'bad');
    default:
      return minorNote(event);
  }
}

function minorNote(event: EventOf<MinorType>): Note {
  switch (event.type) {
    case 'termAdvanced':
      return minor(`advances from term ${event.from} to ${event.term}`);
    case 'leaderChanged':
      return minor(event.leader === null ? 'no leader' : `leader is ${event.leader}`);
    case 'voteReceived':
      return minor(`vote from ${event.voter}: ${event.granted ? 'yes' : 'no'}`);
    case 'configurationCommitted':
      return minor('configuration committed');
    case 'peerUp':
      return minor(`connected to ${event.peer}`);
    case 'peerDown':
      return minor(`disconnected from ${event.peer}`);
    case 'nodeStopping':
      return minor('stopping');
    case 'faultsChanged':
      return minor(`faults: ${event.faults.join(', ')}`);
  }
}

/** Candidates are minor: `electionStarted` already covers them. */
function roleNote({ from, to, term, reason }: EventOf<'roleChanged'>): Note {
  if (to === 'leader') return note(`LEADS term ${term}: ${reason}`, 'good');
  if (to === 'candidate') return minor(`candidate: ${reason}`);
  return from === 'leader' ? note(`steps down: ${reason}`, 'bad') : minor(`${to}: ${reason}`);
}

function voteNote({ candidate, granted, preVote, reason }: EventOf<'voteAnswered'>): Note {
  if (preVote) {
    const text = granted ? `grants ${candidate} a pre-vote` : `refuses ${candidate} a pre-vote: ${reason}`;
    return { text, tone: 'plain', isMinor: granted };
  }
  return granted
    ? note(`votes for ${candidate}`, 'change')
    : note(`refuses ${candidate} a vote: ${reason}`, 'plain');
}

function startText({ term, lastLogIndex }: EventOf<'nodeStarted'>): string {
  return `ready: ${term === null ? '' : `term ${term}, `}last entry ${lastLogIndex}`;
}

function conflictNote({ counter, key, phase, winner }: EventOf<'ballotConflict'>): Note {
  const rejected = `${phase} ${counter} for ${registerText(key)} rejected`;
  return note(
    winner === null ? rejected : `${rejected}: promised ${winner.counter}.${winner.nodeId}`,
    'change',
  );
}

function tombstones(count: number): string {
  return count === 1 ? '1 tombstone' : `${count} tombstones`;
}

function rangeOf({ fromIndex, count }: EventOf<'entriesDiscarded'>): string {
  return count === 1 ? `entry ${fromIndex}` : `entries ${fromIndex}..${fromIndex + count - 1}`;
}

function note(text: string, tone: Tone): Note {
  return { text, tone, isMinor: false };
}

function minor(text: string): Note {
  return { text, tone: 'quiet', isMinor: true };
}
