/** The names by which a scenario picks messages. Most are the first word of the label. */
import type { OwnEngineName } from '../../../../contracts/report/engines.js';
import { isHeartbeat, type PeerMessage } from '../../../../contracts/trace/peer-message.js';

export const ELECTION_KINDS = ['pre-vote', 'vote', 'yes', 'no'] as const;

export const MESSAGE_KINDS = {
  raft: [
    ...ELECTION_KINDS,
    'append',
    'heartbeat',
    'ack',
    'no-match',
    'snapshot',
    'read-index',
    'forward',
    'reply',
    'other',
  ],
  paxos: ['prepare', 'promise', 'accept', 'accepted', 'rejected', 'chosen', 'other'],
} as const satisfies Record<OwnEngineName, readonly string[]>;

export type MessageKind = (typeof MESSAGE_KINDS)[OwnEngineName][number];

export function kindOf(message: PeerMessage | null): MessageKind {
  switch (message?.type) {
    case 'requestVote':
      return message.preVote ? 'pre-vote' : 'vote';
    case 'requestVoteResponse':
      return message.granted ? 'yes' : 'no';
    case 'appendEntries':
      return isHeartbeat(message) ? 'heartbeat' : 'append';
    case 'appendEntriesResponse':
      return message.success ? 'ack' : 'no-match';
    case 'readIndex':
    case 'readIndexResponse':
      return 'read-index';
    case 'forwardReply':
      return 'reply';
    case 'installSnapshot':
    case 'installSnapshotResponse':
      return 'snapshot';
    case 'timeoutNow':
    case undefined:
      return 'other';
    default:
      return message?.type ?? 'other';
  }
}
