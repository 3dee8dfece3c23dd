/** How much an event stands out in a timeline or a diagram. */
import type { Tone } from '../../base/text/tones.js';
import type { ReplicaEvent } from './events.js';

type EventTone = Exclude<Tone, 'client' | 'leader'>;

const TONES: Readonly<Partial<Record<ReplicaEvent['type'], EventTone>>> = {
  nodeStarted: 'good',
  commitAdvanced: 'good',
  snapshotInstalled: 'good',
  recoveryEnded: 'good',
  entriesDiscarded: 'bad',
  recoveryStarted: 'bad',
  electionStarted: 'change',
  transferStarted: 'change',
  transferEnded: 'change',
  configurationChanged: 'change',
  ballotConflict: 'change',
  snapshotTaken: 'plain',
  snapshotSendStarted: 'plain',
  collectionStarted: 'plain',
};

/** `quiet` if another event or a message shows the same. */
export function eventTone(event: ReplicaEvent): EventTone {
  switch (event.type) {
    case 'roleChanged':
      if (event.to === 'leader') return 'good';
      return event.from === 'leader' ? 'bad' : 'quiet';
    case 'voteAnswered':
      if (!event.granted) return 'plain';
      return event.preVote ? 'quiet' : 'change';
    case 'collectionEnded':
      return event.succeeded ? 'good' : 'bad';
    default:
      return TONES[event.type] ?? 'quiet';
  }
}
