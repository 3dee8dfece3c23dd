/**
 * A message between replicas, reduced to what `contracts/trace/peer-message.ts` shows of it. Unlike `traced-message.ts` it reads no
 * contents, since it runs for every message while someone watches the cluster.
 */

import { shownBallot } from '../../../contracts/members/proxy-name.js';
import { type ShardId, shardOfGroup } from '../../../contracts/shards/slots.js';
import type { PeerMessage } from '../../../contracts/trace/peer-message.js';
import type { PaxosMessage } from '../../../protocols/paxos/messages.js';
import type { RaftMessage } from '../../../protocols/raft/messages.js';
import type { ReplicaMessage } from './replica-message.js';

/** Null for messages that are not worth showing. */
export function peerMessage(message: ReplicaMessage): PeerMessage | null {
  switch (message.type) {
    case 'raft':
      return raftMessage(message.message);
    case 'paxos':
      return paxosMessage(message.message);
    case 'forward':
    case 'forwardReply':
      return { type: message.type };
    default:
      return null;
  }
}

/** The messages in a frame, each with its shard; null for the metadata group. */
export function partsOf(frame: ReplicaMessage): readonly (readonly [ShardId | null, ReplicaMessage])[] {
  switch (frame.type) {
    case 'heartbeats':
      return frame.messages.flatMap((message) => partsOf({ type: 'raft', message }));
    case 'raft':
      return [[shardOfGroup(frame.message.groupId), frame]];
    case 'shard':
      return [[frame.shard, frame.message]];
    default:
      return [[null, frame]];
  }
}

function raftMessage(message: RaftMessage): PeerMessage {
  switch (message.type) {
    case 'requestVote': {
      const { preVote, term, type } = message;
      return { type, term, preVote };
    }
    case 'requestVoteResponse': {
      const { granted, preVote, term, type } = message;
      return { type, term, preVote, granted };
    }
    case 'appendEntries': {
      const { entries, prevLogIndex, term, type } = message;
      return { type, term, firstIndex: prevLogIndex + 1, lastIndex: prevLogIndex + entries.length };
    }
    case 'appendEntriesResponse': {
      const { matchIndex, success, term, type, wakes } = message;
      return { type, term, success, matchIndex, ...(wakes && { wakes }) };
    }
    case 'installSnapshot':
      return { type: message.type, lastIndex: message.metadata.index };
    case 'installSnapshotResponse':
      return { type: message.type, isComplete: message.matchIndex > 0 };
    case 'timeoutNow':
      return { type: message.type, term: message.term };
    case 'readIndex':
      return { type: message.type };
    case 'readIndexResponse':
      return { type: message.type, granted: message.refused === null };
  }
}

function paxosMessage(message: PaxosMessage): PeerMessage | null {
  switch (message.type) {
    case 'prepare':
    case 'promise':
    case 'accept':
    case 'accepted':
    case 'rejected':
      return { type: message.type, ballot: shownBallot(message.ballot) };
    case 'chosen':
      return { type: message.type };
    default:
      return null;
  }
}
