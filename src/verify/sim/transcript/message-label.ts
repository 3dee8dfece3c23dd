/** The label of a message's arrow: its name as in a trace or the dashboard, then details that set it apart in a whole run. */

import { itemsOf } from '../../../base/bytes/runs.js';
import { type ShardId, shardOfGroup } from '../../../contracts/shards/slots.js';
import { messageText } from '../../../contracts/trace/command/item-text.js';
import { peerMessageLabel } from '../../../contracts/trace/peer-message.js';
import { registerText } from '../../../contracts/trace/register-text.js';
import { membersOf } from '../../../protocols/consensus/quorum.js';
import { ballotText } from '../../../protocols/paxos/ballot.js';
import type { PaxosMessage } from '../../../protocols/paxos/messages.js';
import type { RaftMessage } from '../../../protocols/raft/messages.js';
import type { Notice } from '../../../server/replica/contract/notice.js';
import { peerMessage } from '../../../server/replica/contract/peer-message.js';
import { type ReplicaMessage, unbatched } from '../../../server/replica/contract/replica-message.js';
import { tracedMessage } from '../../../server/replica/contract/traced-message.js';
import { payloadText } from './command-text.js';

/** `isDelivered`: the message arrives, so the label includes details that matter only to the receiver. */
export function messageLabel(message: ReplicaMessage, isDelivered = true): string {
  switch (message.type) {
    case 'heartbeats':
      return message.messages
        .map((each) => messageLabel({ type: 'raft', message: each }, isDelivered))
        .join('; ');
    case 'news':
      return message.shards
        .map(
          ({ configuration, shard, term }) =>
            `leads shard ${shard} t${term} on ${membersOf(configuration).join(' ')}`,
        )
        .join('; ');
    case 'shard':
      return inShard(message.shard, plainLabel(message.message, isDelivered));
    case 'raft':
      return inShard(shardOfGroup(message.message.groupId), plainLabel(message, isDelivered));
    default:
      return plainLabel(message, isDelivered);
  }
}

export function inShard(shard: ShardId | null, label: string): string {
  return shard === null ? label : `shard ${shard}: ${label}`;
}

function plainLabel(message: ReplicaMessage, isDelivered: boolean): string {
  const [traced, peer] = [tracedMessage(message), peerMessage(message)];
  const text = traced && messageText(traced);
  const name = text?.label ?? (peer === null ? '' : peerMessageLabel(peer));
  switch (message.type) {
    case 'raft':
      return name + raftDetails(message.message, isDelivered);
    case 'paxos':
      return paxosLabel(message.message, name) + (isDelivered && text?.detail ? ` (${text.detail})` : '');
    case 'forward':
      return `${name} ${(message.count === undefined ? [message.payload] : itemsOf(message.payload)).map(payloadText).join('; ')}`;
    case 'forwardGap':
      return 'forwarded writes are missing';
    case 'forwardReminder':
      return 'forwarded writes are unanswered';
    case 'forwardReply':
      return unbatched(message).length === 1
        ? name
        : unbatched(message)
            .map((each) => plainLabel(each, isDelivered))
            .join('; ');
    case 'notice':
      return noticeLabel(message.message);
    case 'read':
      return `read ${payloadText(message.payload)}`;
    case 'stream':
      return `stream: ${message.step}`;
    case 'readReply':
      return message.reply === null ? 'no replica here' : 'result of the read';
    case 'progressQuestion':
      return 'follower progress?';
    case 'progressAnswer':
      return `committed ${message.commitIndex}, followers at ${message.matchIndexes.join(', ')}`;
    default:
      return name;
  }
}

function noticeLabel(notice: Notice): string {
  switch (notice.type) {
    case 'figures':
      return `holds ${notice.dataBytes} bytes`;
    case 'listExpired':
      return 'expired keys?';
    case 'expiredListed':
      return `expired keys: ${notice.registers.length}`;
    case 'lockChanged':
      return 'a lock has changed';
  }
}

function raftDetails(message: RaftMessage, isDelivered: boolean): string {
  const term = ` t${message.term}`;
  switch (message.type) {
    case 'requestVote':
      if (!isDelivered) return '';
      return message.lastLogIndex === 0
        ? ' (empty log)'
        : ` (last entry ${message.lastLogIndex} t${message.lastLogTerm})`;
    case 'requestVoteResponse':
      return ` (${message.preVote ? 'pre-vote' : 'vote'}${term})`;
    case 'appendEntries': {
      const [first] = message.entries;
      if (first === undefined) return `${term}, commit ${message.leaderCommit}`;
      // The sender's term would otherwise be taken for that of the entry.
      const isOlder = isDelivered && first.term < message.term;
      return isOlder
        ? `${term} (${message.entries.length === 1 ? 'entry' : 'first entry'} of term ${first.term})`
        : term;
    }
    case 'appendEntriesResponse':
      if (message.wakes) return term;
      // No entry precedes the first, so only a later term can be the reason for such a refusal.
      if (!message.success && message.rejectedIndex === 0) return ` (the term is ${message.term})`;
      return message.success ? term : ` at ${message.rejectedIndex}${term}`;
    case 'installSnapshot': {
      const { metadata, offset, data, done } = message;
      return ` ${metadata.index}: bytes ${offset}-${offset + data.length}${done ? ', last piece' : ''}`;
    }
    case 'installSnapshotResponse':
      return message.matchIndex > 0 ? ` ${message.matchIndex}` : ` from byte ${message.receivedBytes}`;
    case 'timeoutNow':
      return term;
    default:
      return '';
  }
}

/** Only transcripts show the messages of garbage collection, recovery and membership, so those are named here. */
function paxosLabel(message: PaxosMessage, name: string): string {
  switch (message.type) {
    case 'chosen':
      return `${name} ${message.registers.map(({ key, ballot }) => `${ballotText(ballot)} ${registerText(key)}`).join(', ')}`;
    case 'invalidate':
      return `invalidate ${message.registers.map(({ key }) => registerText(key)).join(', ')}`;
    case 'invalidated':
      return `invalidated, age ${message.age}`;
    case 'raiseAges':
      return `ages ${message.ages.map(({ nodeId, age }) => `${nodeId}:${age}`).join(' ')}`;
    case 'agesRaised':
      return 'ages raised';
    case 'remove':
      return `remove ${message.registers.map(({ key }) => registerText(key)).join(', ')}`;
    case 'removed':
      return 'removed';
    case 'recall':
      return 'which counters are used?';
    case 'recalled':
      return `counters through ${message.counter}`;
    case 'raiseFloor':
      return `reject ballots below ${ballotText(message.floor)}`;
    case 'floorRaised':
      return 'floor raised';
    case 'configured':
      return `configuration ${message.membership.version}`;
    case 'scan':
      return 'list registers';
    case 'scanned':
      return `${message.registers.length} registers`;
    default:
      return `${name} ${registerText(message.key)}`;
  }
}
