/**
 * A Paxos member without a vote stores nothing, so the acceptors tell it what it would otherwise see in its own registers. Each of these
 * messages may be lost. No reply to a command on a key is computed from them, except that a write may be refused.
 */

import type { BinaryString } from '../../../base/resp/reply.js';

export interface DatabaseFigures {
  readonly database: number;
  readonly keys: number;
  /** How many of the keys expire, and their average time to live. */
  readonly expires: number;
  readonly averageLeftMs: number;
}

/** How much an acceptor holds: see `engines/paxos/acceptor-figures.ts`. */
export interface Figures {
  readonly type: 'figures';
  readonly dataBytes: number;
  readonly isShortOfRoom: boolean;
  readonly expiredKeys: number;
  /** Infinity if no key expires. */
  readonly nextExpiryMs: number;
  readonly databases: readonly DatabaseFigures[];
}

/** Asks for registers whose key has expired by the sender's clock: see `engines/paxos/remote-sweep.ts`. */
export interface ListExpired {
  readonly type: 'listExpired';
  readonly nowMs: number;
  /** Whether to include the keys that another node wrote last. */
  readonly takesAll: boolean;
}

export interface ExpiredListed {
  readonly type: 'expiredListed';
  readonly takesAll: boolean;
  readonly registers: readonly string[];
}

/** An acceptor has accepted another state of a lock, which may never be chosen. */
export interface LockChanged {
  readonly type: 'lockChanged';
  readonly name: BinaryString;
  /** Null if the lock is free. */
  readonly text: BinaryString | null;
}

export type Notice = Figures | ListExpired | ExpiredListed | LockChanged;
