/** The label of a message's arrow: its content in a few words. */

import { replyText } from '../../../base/resp/reply-text.js';
import { registerText } from '../../../contracts/trace/register-text.js';
import type { LogEntry } from '../../../protocols/consensus/types.js';
import type {
  AppendEntries,
  AppendEntriesResponse,
  InstallSnapshot,
  InstallSnapshotResponse,
  RaftMessage,
  ReadIndexResponse,
  RequestVote,
  RequestVoteResponse,
} from '../../../protocols/raft/messages.js';
import type { SurveyMessage } from '../../../server/replica/paxos/survey-messages.js';
import type { ReplicaMessage } from '../../../server/replica/replica-message.js';
import { payloadText } from './command-text.js';
import { paxosLabel } from './paxos-label.js';

/** `isDelivered`: the message arrives, so the label includes details that matter only to the receiver. */
export function messageLabel(message: ReplicaMessage, isDelivered = true): string {
  switch (message.type) {
    case 'forward':
      return `forward ${payloadText(message.payload)}`;
    case 'forwardReply':
      return message.reply === null ? 'not the leader' : `reply: ${replyText(message.reply.value)}`;
    case 'progressQuestion':
      return 'follower progress?';
    case 'progressAnswer':
      return `committed ${message.commitIndex}, followers at ${message.matchIndexes.join(', ')}`;
    case 'raft':
      return raftLabel(message.message, isDelivered);
    case 'paxos':
      return paxosLabel(message.message, isDelivered);
    case 'survey':
      return surveyLabel(message.message);
  }
}

function surveyLabel(message: SurveyMessage): string {
  switch (message.type) {
    case 'listKeys':
      return `list keys from hash ${message.fromHash}`;
    case 'keysListed':
      return `${message.keys.length} keys`;
    case 'inspectRegister':
      return `inspect ${registerText(message.key)}`;
    case 'registerInspected':
      return message.register === null ? 'no register' : `promised ${message.register.promised.counter}`;
  }
}

function raftLabel(message: RaftMessage, isDelivered: boolean): string {
  switch (message.type) {
    case 'requestVote':
      return requestVoteLabel(message, isDelivered);
    case 'requestVoteResponse':
      return voteLabel(message);
    case 'appendEntries':
      return appendLabel(message);
    case 'appendEntriesResponse':
      return appendResponseLabel(message);
    case 'installSnapshot':
      return snapshotLabel(message);
    case 'installSnapshotResponse':
      return snapshotResponseLabel(message);
    case 'timeoutNow':
      return `TimeoutNow t${message.term}`;
    case 'readIndex':
      return 'ReadIndex';
    case 'readIndexResponse':
      return readIndexLabel(message);
  }
}

function requestVoteLabel(message: RequestVote, isDelivered: boolean): string {
  const { preVote, term, lastLogIndex, lastLogTerm } = message;
  const log = lastLogIndex === 0 ? 'empty log' : `last entry ${lastLogIndex} t${lastLogTerm}`;
  return `${preVote ? 'PreVote' : 'RequestVote'} t${term}${isDelivered ? ` (${log})` : ''}`;
}

function voteLabel({ preVote, granted, term }: RequestVoteResponse): string {
  return `${preVote ? 'pre-vote' : 'vote'} t${term}: ${granted ? 'yes' : 'no'}`;
}

function appendLabel({ entries, term, leaderCommit }: AppendEntries): string {
  const first = entries[0];
  const last = entries.at(-1);
  if (first === undefined || last === undefined) return `heartbeat t${term}, commit ${leaderCommit}`;
  return `AppendEntries ${rangeText(first, last)} t${term}`;
}

function rangeText(first: LogEntry, last: LogEntry): string {
  return first.index === last.index ? `${first.index}` : `${first.index}..${last.index}`;
}

function appendResponseLabel({ success, matchIndex, rejectedIndex, term }: AppendEntriesResponse): string {
  return success ? `ack ${matchIndex} t${term}` : `no match at ${rejectedIndex} t${term}`;
}

function snapshotLabel({ metadata, offset, data, done }: InstallSnapshot): string {
  const bytes = `bytes ${offset}..${offset + data.length}${done ? ', last chunk' : ''}`;
  return `InstallSnapshot ${metadata.index}: ${bytes}`;
}

function snapshotResponseLabel(message: InstallSnapshotResponse): string {
  const { matchIndex, receivedBytes } = message;
  return matchIndex > 0 ? `ack ${matchIndex} (snapshot)` : `received ${receivedBytes} bytes`;
}

function readIndexLabel({ refused, index }: ReadIndexResponse): string {
  return refused === null ? `read index ${index}` : `ReadIndex refused: ${refused}`;
}
