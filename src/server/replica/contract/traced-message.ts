/** A message between replicas as shown in the trace of a command, without its bulk data. */

import { replyText } from '../../../base/resp/reply-text.js';
import { shownBallot } from '../../../contracts/members/proxy-name.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import { shortText, type TracedMessage, type TracedRegister } from '../../../contracts/trace/steps.js';
import type { PaxosMessage } from '../../../protocols/paxos/messages.js';
import type { RegisterBallot, RegisterValue } from '../../../protocols/paxos/register.js';
import type { RaftMessage } from '../../../protocols/raft/messages.js';
import { shownContent } from '../../store/single-key.js';
import { partsOf } from './peer-message.js';
import { type ReplicaMessage, unbatched } from './replica-message.js';

interface GroupsMessage {
  /** Null without shards, and for the metadata group. */
  readonly shard: ShardId | null;
  readonly traced: TracedMessage;
}

/** The messages in a frame, each with its shard. */
export function tracedMessages(message: ReplicaMessage): readonly GroupsMessage[] {
  return unbatched(message)
    .flatMap(partsOf)
    .flatMap(([shard, part]) => {
      const traced = tracedMessage(part);
      return traced === null ? [] : [{ shard, traced }];
    });
}

/** Null for messages that no command caused. */
export function tracedMessage(message: ReplicaMessage): TracedMessage | null {
  switch (message.type) {
    case 'raft':
      return tracedRaft(message.message);
    case 'paxos':
      return tracedPaxos(message.message);
    case 'survey':
      return { type: message.message.type, request: message.message.request };
    case 'forward':
    case 'read':
      return { type: message.type, requestId: message.requestId };
    case 'forwardReply':
    case 'readReply': {
      const { reply, requestId, type } = message;
      return {
        type,
        requestId,
        reply: reply === null ? null : shortText(replyText(reply.value)),
      };
    }
    default:
      return null;
  }
}

function tracedRaft(message: RaftMessage): TracedMessage | null {
  switch (message.type) {
    case 'appendEntries': {
      const { entries, leaderCommit, prevLogIndex, readRound, term, type } = message;
      const indexes = { firstIndex: prevLogIndex + 1, lastIndex: prevLogIndex + entries.length };
      return { type, term, ...indexes, commitIndex: leaderCommit, readRound };
    }
    case 'appendEntriesResponse': {
      const { matchIndex, readRound, success, term, wakes } = message;
      return wakes ? null : { type: 'appendEntriesResponse', term, success, matchIndex, readRound };
    }
    case 'readIndex':
      return { type: 'readIndex', question: questionOf(message) };
    case 'readIndexResponse': {
      const { index, refused } = message;
      return { type: 'readIndexResponse', question: questionOf(message), index, refused };
    }
    default:
      return null;
  }
}

/** Contexts restart when the follower's process does, so the incarnation is part of the name. */
export function questionOf(message: { readonly incarnation: number; readonly context: number }): string {
  return `${message.incarnation}:${message.context}`;
}

function tracedPaxos(message: PaxosMessage): TracedMessage | null {
  switch (message.type) {
    case 'prepare':
      return { type: 'prepare', ...tracedRegister(message) };
    case 'promise': {
      const { accepted } = message;
      const shown = accepted && { ballot: shownBallot(accepted.ballot), value: shownValue(accepted.value) };
      return { type: 'promise', ...tracedRegister(message), accepted: shown };
    }
    case 'accept': {
      const { next, value } = message;
      const shown = { value: shownValue(value), next: next && shownBallot(next) };
      return { type: 'accept', ...tracedRegister(message), ...shown };
    }
    case 'accepted':
      return { type: 'accepted', ...tracedRegister(message), nextPromised: message.nextPromised };
    case 'rejected': {
      const { promised } = message;
      return { type: 'rejected', ...tracedRegister(message), promised: promised && shownBallot(promised) };
    }
    case 'chosen':
      return { type: 'chosen', registers: message.registers.map(tracedRegister) };
    default:
      return null;
  }
}

export function tracedRegister({ ballot, key }: RegisterBallot): TracedRegister {
  return { key, ballot: shownBallot(ballot) };
}

export function shownValue({ state }: RegisterValue): string | null {
  return state === null ? null : shortText(shownContent(state));
}
