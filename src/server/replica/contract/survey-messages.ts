/**
 * Requests between Paxos replicas outside the protocol itself: which keys a node has, and its state of one
 * key.
 */

import type { BinaryString } from '../../../base/resp/reply.js';
import type { Ballot } from '../../../protocols/paxos/ballot.js';
import type { InspectedRegister } from './engine.js';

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
