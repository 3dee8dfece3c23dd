/**
 * What `TRACE BALLOTS` reports of Paxos, one JSON object for each fact. Unlike the messages between nodes, the facts include those that a
 * proposer exchanges with its own acceptor. Ballots are texts such as `17.n2`, and values are short and printable.
 */
import type { Acceptor } from './acceptor.js';

export type Phase = 'prepare' | 'accept';

/** Why a request could not reach an acceptor when it was sent. `no link`: there was no connection, for an unknown reason. */
export type Obstacle = 'cut off' | 'down' | 'no link';

export interface Vote {
  readonly ballot: string;
  readonly value: string | null;
}

/**
 * Why a proposer runs a ballot. `proposal` is the write of classic Paxos, which keeps any value that it finds. `upkeep` is the cleanup of a
 * deleted key, or the copying of a key when the members change.
 */
export type Purpose = 'read' | 'write' | 'proposal' | 'expiry' | 'upkeep';

/** The optional fields are missing if the proposer had left the ballot by the time of the report. */
export interface BallotRequest {
  /** Null in a prepare. */
  readonly value: string | null;
  /** The acceptance on which the proposer has built its value; null if it has found none. */
  readonly adopted: Vote | null;
  /** The ballot whose prepare rides along with an accept. */
  readonly next: string | null;
  /** It needs a majority of each of these. */
  readonly electorates: readonly (readonly string[])[];
  readonly obstacles: Readonly<Record<string, Obstacle>>;
  readonly purpose?: Purpose | undefined;
  /** Whether an accept sends exactly the value that its proposer has found. */
  readonly isUnchanged?: boolean | undefined;
  /** Whether the ballot was promised in advance, with the accept before it. */
  readonly skipsPrepare?: boolean | undefined;
}

export type BallotAnswer =
  | { readonly type: 'promise'; readonly carried: Vote | null }
  | { readonly type: 'accepted'; readonly isNextPromised: boolean }
  /** `promised` is null if the reason was not a ballot, but the collection of a tombstone. */
  | { readonly type: 'refusal'; readonly promised: string | null };

interface AboutKey {
  /** One character for the database number, then the key. */
  readonly key: string;
  /** Milliseconds since the epoch, or of virtual time. */
  readonly timeMs: number;
  /** The node is under load, and leaves out most ballots. */
  readonly isSample?: true;
  /** The reporting node refuses all ballots below this one, for every key, because the node that it names has restarted. */
  readonly floor?: string | undefined;
}

export interface RequestFact extends AboutKey, BallotRequest {
  readonly type: 'request';
  readonly ballot: string;
  readonly phase: Phase;
  /** No client has asked for it, so it is no use of the key. */
  readonly isBackground: boolean;
}

/** An acceptor reports its answer when it sends it, and the proposer does so again when it arrives. */
export interface AnswerFact extends AboutKey {
  readonly type: 'answer';
  readonly ballot: string;
  /** Null for a refusal that the proposer reports, because the message does not say what was refused. */
  readonly phase: Phase | null;
  readonly node: string;
  readonly answer: BallotAnswer;
}

/** What an acceptor holds at this time. */
export interface HeldFact extends AboutKey, Acceptor {
  readonly type: 'held';
  readonly node: string;
  /** Whether it knows that its value is chosen. */
  readonly isChosen: boolean;
  /** It has seen no later use of another key. */
  readonly isLastUsed: boolean;
}

export type BallotFact = RequestFact | AnswerFact | HeldFact;

/** Longer keys lose their middle in a fact. */
export const KEY_LENGTH_MAX = 256;
