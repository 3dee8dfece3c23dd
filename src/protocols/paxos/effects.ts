/** The inputs of a Paxos core, and the effects that it requests from its driver. */
import type { SharedEffects } from '../consensus/effects.js';
import type { PaxosEvent } from '../consensus/events.js';
import type { PaxosMessage } from './messages.js';
import type { PaxosRecord } from './records.js';
import type { RegisterBallot, RegisterState } from './register.js';

export interface Changed<Reply> {
  /** The identical string means that nothing changed. Null deletes the key. */
  readonly state: RegisterState | null;
  readonly reply: Reply;
}

/**
 * What a request does to a register (CASPaxos, section 2.2): a pure function of its state, which is null if
 * the key does not exist. It may be called several times until a result is chosen. Only the reply that
 * belongs to the chosen result counts. A read returns the state unchanged.
 */
export type Change<Reply> = (state: RegisterState | null) => Changed<Reply>;

/**
 * - `removed`: this node is no longer a member.
 * - `noQuorum`: no majority answered in time.
 * - `contended`: lost too many rounds to other proposers.
 * - `overloaded`: too many requests are already waiting.
 */
export type FailureReason = 'removed' | 'noQuorum' | 'contended' | 'overloaded';

/**
 * - `chosen`: the change was applied exactly once. If it changed nothing, the state was read at that point.
 * - `refused`: nothing was changed, and nothing will be.
 * - `unknown`: the change may have been applied, or may still be.
 */
export type Outcome<Reply> =
  | { readonly type: 'chosen'; readonly reply: Reply }
  | { readonly type: 'refused'; readonly reason: FailureReason }
  | { readonly type: 'unknown'; readonly reason: FailureReason };

/** The result of a request. Each request has exactly one. */
export interface Answer<Reply> {
  /** The driver's name for the request. */
  readonly request: number;
  readonly outcome: Outcome<Reply>;
}

/**
 * The result of a change of the members. `done` means that it is complete, and `unknown` that it may have been made, or
 * may still be. Otherwise, nothing was changed: `impossible` until the members are others, `refused` for now. Reasons
 * complete an error message.
 */
export type ChangeOutcome =
  | { readonly type: 'done' | 'noQuorum' | 'unknown' }
  | { readonly type: 'impossible' | 'notSupported' | 'refused'; readonly reason: string };

/** Each request for a change of the members has exactly one. */
export interface MembersAnswer {
  /** The driver's name for the request. */
  readonly request: number;
  readonly outcome: ChangeOutcome;
}

/**
 * Records to make durable as one unit, in the order of `sequence`. The driver then calls
 * `core.persisted(sequence)`.
 */
export interface PersistRecords {
  readonly sequence: number;
  /** Never empty. */
  readonly records: readonly PaxosRecord[];
}

export interface PaxosEffects<Reply> extends SharedEffects<PaxosMessage, PersistRecords, PaxosEvent> {
  readonly answers: readonly Answer<Reply>[];
  readonly membersAnswers: readonly MembersAnswer[];
  /** The ballots for which this node, as a proposer, counted a majority, in that order. */
  readonly chosen: readonly RegisterBallot[];
}
