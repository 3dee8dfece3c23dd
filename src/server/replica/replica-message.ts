/** All messages between replicas. */

import type { Reply } from '../../base/resp/reply.js';
import type { LogIndex, Term } from '../../protocols/consensus/types.js';
import type { PaxosMessage } from '../../protocols/paxos/messages.js';
import type { RaftMessage } from '../../protocols/raft/messages.js';
import type { SurveyMessage } from './paxos/survey-messages.js';

/** A write that a follower forwards to the leader. */
interface Forward {
  readonly type: 'forward';
  /** Chosen by the follower; the answer repeats it. */
  readonly requestId: number;
  /**
   * The term in which the follower considers the receiver the leader: the write is proposed in that term or
   * not at all.
   */
  readonly term: Term;
  /** Encoded by `encodeCommand`. */
  readonly payload: Uint8Array;
}

export interface ForwardReply {
  readonly type: 'forwardReply';
  readonly requestId: number;
  readonly reply: ForwardOutcome;
}

/** The answer to a forwarded write; null if the receiver is not the leader and did nothing. */
export type ForwardOutcome = { readonly value: Reply } | null;

/** Asks the leader of `term` for its followers' progress. Any other node does not answer. */
interface ProgressQuestion {
  readonly type: 'progressQuestion';
  /** Chosen by the requesting node; the answer repeats it. */
  readonly requestId: number;
  readonly term: Term;
}

export interface ProgressAnswer extends FollowersProgress {
  readonly type: 'progressAnswer';
  readonly requestId: number;
  readonly term: Term;
}

/** The progress of a leader's followers. */
export interface FollowersProgress {
  /**
   * Includes every write answered before the leader received the request, because it is committed in the
   * leader's term.
   */
  readonly commitIndex: LogIndex;
  /** Up to where each follower's log is known to be durable and equal to the leader's. */
  readonly matchIndexes: readonly LogIndex[];
}

interface RaftProtocol {
  readonly type: 'raft';
  readonly message: RaftMessage;
}

interface PaxosProtocol {
  readonly type: 'paxos';
  readonly message: PaxosMessage;
}

interface Survey {
  readonly type: 'survey';
  readonly message: SurveyMessage;
}

type RaftReplicaMessage = RaftProtocol | Forward | ForwardReply | ProgressQuestion | ProgressAnswer;
type PaxosReplicaMessage = PaxosProtocol | Survey;
export type ReplicaMessage = RaftReplicaMessage | PaxosReplicaMessage;

/**
 * Whether a faulty link may deliver the message twice. Only protocol messages can be repeated: the transport
 * is a connection, so a client's write arrives once or never.
 */
export function mayRepeat({ type }: ReplicaMessage): boolean {
  return type === 'raft' || type === 'paxos';
}
