/**
 * The steps that a command causes on the nodes, as `TRACE FOLLOW` reports them: messages received and sent,
 * data synced, values decided. Plain data, one JSON object per step. Messages of elections and snapshots are
 * left out on purpose: no command causes them.
 */

import type { LogIndex, NodeId, Term } from '../../protocols/consensus/types.js';
import type { ShardId } from '../shards/slots.js';

/** For example `17.n2`: the counter, then the node that owns the ballot. */
type BallotText = string;

export interface TracedRegister {
  /** One character for the database number, then the key. */
  readonly key: string;
  readonly ballot: BallotText;
}

export type TracedMessage = TracedRaftMessage | TracedPaxosMessage | TracedSurveyMessage;

type TracedRaftMessage =
  | {
      readonly type: 'appendEntries';
      readonly term: Term;
      readonly firstIndex: LogIndex;
      /** `firstIndex - 1` if there are no entries. */
      readonly lastIndex: LogIndex;
      readonly commitIndex: LogIndex;
      readonly readRound: number;
    }
  | {
      readonly type: 'appendEntriesResponse';
      readonly term: Term;
      readonly success: boolean;
      readonly matchIndex: LogIndex;
      readonly readRound: number;
    }
  /** `question` is unique among the questions of that follower; the answer repeats it. */
  | { readonly type: 'readIndex'; readonly question: string }
  | {
      readonly type: 'readIndexResponse';
      readonly question: string;
      readonly index: LogIndex;
      readonly refused: string | null;
    }
  | { readonly type: 'forward'; readonly requestId: number }
  | { readonly type: 'forwardReply'; readonly requestId: number; readonly reply: string | null }
  /** A node without a replica of the shard passes a read to one that has it. */
  | { readonly type: 'read'; readonly requestId: number }
  | { readonly type: 'readReply'; readonly requestId: number; readonly reply: string | null };

type TracedPaxosMessage =
  | (TracedRegister & { readonly type: 'prepare' })
  | (TracedRegister & {
      readonly type: 'promise';
      /** What the acceptor has accepted so far; a value of null is a tombstone. */
      readonly accepted: { readonly ballot: BallotText; readonly value: string | null } | null;
    })
  | (TracedRegister & {
      readonly type: 'accept';
      readonly value: string | null;
      /** Ballot of the prepare that is sent along with the accept. */
      readonly next: BallotText | null;
    })
  | (TracedRegister & { readonly type: 'accepted'; readonly nextPromised: boolean })
  | (TracedRegister & { readonly type: 'rejected'; readonly promised: BallotText | null })
  | { readonly type: 'chosen'; readonly registers: readonly TracedRegister[] };

/** Requests for the list of keys, or for the state of one register. */
interface TracedSurveyMessage {
  readonly type: 'listKeys' | 'keysListed' | 'inspectRegister' | 'registerInspected';
  readonly request: number;
}

/** `origin` identifies a client's request on one node, through every step that it causes there. */
export type Step =
  | {
      readonly type: 'requestReceived';
      readonly origin: string;
      /** `host:port` of the client's side of the connection. */
      readonly client: string;
      /** Shortened by `shortCommand`. */
      readonly command: readonly string[];
    }
  | { readonly type: 'replySent'; readonly origin: string; readonly reply: string }
  | {
      readonly type: 'messageSent';
      readonly to: NodeId;
      readonly message: TracedMessage;
      /** False: the message was dropped, because there is no connection to that node or it is too slow. */
      readonly left: boolean;
    }
  | { readonly type: 'messageReceived'; readonly from: NodeId; readonly message: TracedMessage }
  /** Raft: a follower forwards the write to its leader, or a node the read to a replica, where the steps have another origin. */
  | { readonly type: 'forwarded'; readonly origin: string; readonly requestId: number }
  /** Raft: the leader was lost or deposed before it answered. A later term shows that the write was done, or that it never will be. */
  | {
      readonly type: 'writeSettled';
      readonly origin: string;
      readonly formerLeader: NodeId;
      readonly isDone: boolean;
    }
  | {
      readonly type: 'proposed';
      readonly origin: string;
      readonly index: LogIndex;
      readonly term: Term;
      /** If the entry changes the members: from then on, each decision needs a majority of each of these sets. */
      readonly majoritiesOf?: readonly (readonly NodeId[])[];
    }
  /**
   * Raft: the first ReadIndex round after `afterRound` confirms these reads, or the leader is asked to do so.
   */
  | {
      readonly type: 'readAsked';
      readonly origins: readonly string[];
      readonly context: number;
      readonly afterRound: number;
      /** The leader's lease confirms them, and no round is needed. */
      readonly isLeased?: true;
    }
  | {
      readonly type: 'readQueued';
      readonly question: string;
      readonly afterRound: number;
      readonly isLeased?: true;
    }
  | { readonly type: 'readConfirmed'; readonly context: number; readonly index: LogIndex }
  | { readonly type: 'entriesDurable'; readonly firstIndex: LogIndex; readonly lastIndex: LogIndex }
  | { readonly type: 'committed'; readonly firstIndex: LogIndex; readonly lastIndex: LogIndex }
  | { readonly type: 'applied'; readonly firstIndex: LogIndex; readonly lastIndex: LogIndex }
  /** Paxos: the proposer takes the request and numbers it. */
  | {
      readonly type: 'requestStarted';
      readonly origin: string;
      readonly key: string;
      readonly request: number;
    }
  /** Paxos: the proposer sends a message with this ballot on behalf of the request. */
  | (TracedRegister & { readonly type: 'roundSent'; readonly request: number })
  | { readonly type: 'registersDurable'; readonly records: readonly DurableRecord[] }
  | { readonly type: 'chosen'; readonly registers: readonly TracedRegister[] };

export interface DurableRecord extends TracedRegister {
  readonly type: 'promised' | 'accepted';
}

/** A step with its node and time. */
export type PlacedStep = Step & {
  readonly node: NodeId;
  /** Left out for requests and replies, for the metadata group, and without shards. */
  readonly shard?: ShardId;
  /** Milliseconds on the machine's monotonic clock, which all its processes share. */
  readonly timeMs: number;
  /** Counts up from the start of the node's process, to order its steps. */
  readonly sequence: number;
};

/**
 * The monotonic clock behind these nanoseconds is shared by all processes of a machine, so times from all
 * nodes and the client can be compared.
 */
export function millisecondsOf(nanoseconds: bigint): number {
  return Number(nanoseconds) / NANOSECONDS_PER_MILLISECOND;
}

const NANOSECONDS_PER_MILLISECOND = 1e6;
const WORDS_MAX = 8;
const CHARACTERS_MAX = 64;

/** Enough of a command to recognize and display it. */
export function shortCommand(words: readonly string[]): readonly string[] {
  const short = words.slice(0, WORDS_MAX).map(shortText);
  return words.length > WORDS_MAX ? [...short, '...'] : short;
}

/** `text` has one character per byte, and so does the result. */
export function shortText(text: string): string {
  return text.length > CHARACTERS_MAX ? `${text.slice(0, CHARACTERS_MAX - 3)}...` : text;
}
