/** All messages between replicas. */

import { itemsOf } from '../../../base/bytes/runs.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import type { Configuration, LogIndex, Term } from '../../../protocols/consensus/types.js';
import type { Ballot } from '../../../protocols/paxos/ballot.js';
import type { PaxosMessage } from '../../../protocols/paxos/messages.js';
import type { RaftMessage } from '../../../protocols/raft/messages.js';
import type { InspectedRegister } from './engine.js';
import type { Notice } from './notice.js';

/** Writes that a follower forwards to the leader. */
export interface Forward {
  readonly type: 'forward';
  /** Chosen by the follower; the answer repeats it. Further writes have the following numbers. */
  readonly requestId: number;
  /**
   * The term in which the follower considers the receiver the leader: the writes are proposed in that term or
   * not at all.
   */
  readonly term: Term;
  /** Encoded by `encodeCommand`. With `count`, it is a run of that many commands. */
  readonly payload: Uint8Array;
  readonly count?: number;
  readonly order: ForwardOrder;
  /** See `Requester`. */
  readonly generation?: number;
}

/** What the leader needs to restore the order of forwarded writes: see `engines/raft/writes/reorder-buffer.ts`. */
export interface ForwardOrder {
  /** Differs for each start of the sender. */
  readonly incarnation: number;
  /** The sender waits for no write with a lower number. */
  readonly firstOpen: number;
  /** The leader puts the incarnation and the number of each write into its entry, as its id. */
  readonly wantsIds?: true;
}

/** The sender has waited long for the writes before `requestId`. The leader of `term` asks for those that it lacks, and repeats its answers. */
export interface ForwardReminder {
  readonly type: 'forwardReminder';
  readonly requestId: number;
  readonly term: Term;
  readonly order: ForwardOrder;
}

/** The leader lacks `count` forwarded writes from `requestId` on, and has a later one. */
export interface ForwardGap {
  readonly type: 'forwardGap';
  readonly requestId: number;
  readonly count: number;
}

export interface ForwardReply {
  readonly type: 'forwardReply';
  readonly requestId: number;
  readonly reply: ForwardOutcome;
  /** The outcomes of the writes with the following numbers. */
  readonly following?: readonly ForwardOutcome[];
}

/** The answer to a forwarded write; null if the receiver is not the leader and did nothing. */
export type ForwardOutcome = { readonly value: Reply } | null;

/**
 * With this request number, which no other question has, it is a follower that is asked. The `commitIndex` of the answer is then the
 * last entry that the follower has applied.
 */
export const APPLIED_QUESTION = -1;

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

/** A read that a node without a replica of the shard passes to one with a replica. */
export interface RelayedRead {
  readonly type: 'read';
  /** Chosen by the requesting node; the answer repeats it. */
  readonly requestId: number;
  readonly isStale: boolean;
  /** Encoded by `encodeCommand`. */
  readonly payload: Uint8Array;
}

export interface ReadReply {
  readonly type: 'readReply';
  readonly requestId: number;
  /** Null if the receiver has no replica that could answer. */
  readonly reply: ForwardOutcome;
}

/** The numbers are on the wire: never reorder. The reader sends the first three, and the source the others. */
export const STREAM_STEPS = ['open', 'confirm', 'close', 'items', 'lost'] as const;

/** Between the ends of a stream: see `contract/stream.ts`. */
export interface StreamMessage {
  readonly type: 'stream';
  readonly step: (typeof STREAM_STEPS)[number];
  /** Chosen by the reader, anew for each opening. */
  readonly streamId: number;
  /** Counts the messages with items, from 1. */
  readonly sequence: number;
  /** The size of all items so far, or of those that the reader has passed on. */
  readonly bytes: number;
  /** The request, if the step is `open`. */
  readonly items: readonly Reply[];
}

/** A message about one shard. Those of Raft name their group themselves. */
interface ShardMessage {
  readonly type: 'shard';
  readonly shard: ShardId;
  readonly message: GroupMessage;
}

/** The heartbeats of all groups, or the answers to them, that one turn has for a peer. */
interface Heartbeats {
  readonly type: 'heartbeats';
  readonly messages: readonly RaftMessage[];
}

/** What the leader of a shard tells all nodes, once it has committed an entry of its term. */
export interface RoutingUpdate {
  readonly shard: ShardId;
  readonly term: Term;
  readonly commitIndex: LogIndex;
  /** At `commitIndex`. */
  readonly configuration: Configuration;
}

/** About the shards that the sender leads. */
interface News {
  readonly type: 'news';
  readonly shards: readonly RoutingUpdate[];
}

export type GroupMessage =
  | Forward
  | ForwardGap
  | ForwardReminder
  | ForwardReply
  | ProgressQuestion
  | ProgressAnswer
  | RelayedRead
  | StreamMessage
  | ReadReply;
export type ReplicaMessage =
  | { readonly type: 'raft'; readonly message: RaftMessage }
  | { readonly type: 'paxos'; readonly message: PaxosMessage }
  | { readonly type: 'survey'; readonly message: SurveyMessage }
  | { readonly type: 'notice'; readonly message: Notice }
  | GroupMessage
  | ShardMessage
  | Heartbeats
  | News;

/**
 * Whether a faulty link may deliver the message twice. Only protocol messages can be repeated: the transport
 * is a connection, so a client's write arrives once or never.
 */
export function mayRepeat({ type }: ReplicaMessage): boolean {
  return type === 'raft' || type === 'paxos' || type === 'heartbeats' || type === 'news';
}

/** A message for each write of a forwarded batch or of its answer; any other message stays as it is. */
export function unbatched(message: ReplicaMessage): readonly ReplicaMessage[] {
  if (message.type === 'shard')
    return unbatched(message.message).map((each) => ({ ...message, message: each as GroupMessage }));
  if (message.type === 'forward' && message.count !== undefined) {
    const { order, requestId, term, type } = message;
    return itemsOf(message.payload).map((payload, at) => ({
      type,
      requestId: requestId + at,
      term,
      payload,
      order,
    }));
  }
  if (message.type !== 'forwardReply') return [message];
  const { requestId, type } = message;
  return outcomesIn(message).map((reply, at) => ({ type, requestId: requestId + at, reply }));
}

export function outcomesIn({ following = [], reply }: ForwardReply): readonly ForwardOutcome[] {
  return [reply, ...following];
}

/** Requests a page of a database's keys, sorted by hash, from an acceptor. */
export interface ListKeys {
  readonly type: 'listKeys';
  /** Chosen by the requesting node; the answer repeats it. */
  readonly request: number;
  /** The version of the configuration whose majority is asked. A node with another one does not answer. */
  readonly version: number;
  readonly database: number;
  /** Only keys with at least this hash. */
  readonly fromHash: number;
  /** The page ends after the hash of this many keys, or earlier if the keys are long. */
  readonly countMax: number;
}

/** A key for which an acceptor has accepted a value. */
export interface ListedKey {
  readonly key: BinaryString;
  readonly ballot: Ballot;
  /** Milliseconds since the epoch; `TOMBSTONE` if the key is deleted, Infinity if it does not expire. */
  readonly expiresAtMs: number;
}

/** Expiry time of a deleted key: always in the past. */
export const TOMBSTONE = -1;

export interface KeyPage {
  readonly keys: readonly ListedKey[];
  /** `keys` contains every key whose hash is at least the requested one and less than this. */
  readonly nextHash: number;
}

export interface KeysListed extends KeyPage {
  readonly type: 'keysListed';
  readonly request: number;
  /** The acceptor may have lost keys and does not count towards a majority. */
  readonly isRecovering: boolean;
}

interface InspectRegister {
  readonly type: 'inspectRegister';
  readonly request: number;
  /** Name of the register, which includes the database. */
  readonly key: string;
}

interface RegisterInspected {
  readonly type: 'registerInspected';
  readonly request: number;
  /** Null if the acceptor has no such register. */
  readonly register: InspectedRegister | null;
}

export type SurveyMessage = ListKeys | KeysListed | InspectRegister | RegisterInspected;
