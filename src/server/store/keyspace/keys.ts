/**
 * The interface between commands and keys. Each command is written once against it, and runs on a node's own memory, on
 * a Paxos register, or on keys that a gateway has fetched from etcd.
 */

import type { BinaryString } from '../../../base/resp/reply.js';
import type { LockListener } from '../locks/lock.js';
import type { Publication } from '../publication.js';
import type { Encoding, KeyRecord } from './key-record.js';
import type { SingleRecord } from './single-record.js';

export interface Keys {
  /** Null if the key does not exist. It may have expired. Read the record before the next change. */
  find(database: number, key: BinaryString): KeyRecord | null;
  /** Null deletes the key. */
  put(database: number, key: BinaryString, record: SingleRecord | null): void;
  /** For WATCH: a number that changes with the key. */
  version(database: number, key: BinaryString, nowMs: number): number;
  /** Sends a message if the changes are committed, and only then. Left out for a run whose changes are discarded. */
  publish?(publication: Publication): void;
  /** A command claims a pending entry because it has been idle enough since this time. Left out where one clock gives all times. */
  noteIdle?(atMs: number): void;
  /** Left out unless the changes are committed ones. */
  readonly lockChanged?: LockListener;
  /** Throws if `put` would not accept the key. For those who collect changes first. */
  checkKey?(database: number, key: BinaryString): void;
  /** Left out where keys are fetched one by one. */
  readonly databases?: Databases;
}

export interface ListedKey {
  readonly key: BinaryString;
  readonly hash: number;
  readonly encoding: Encoding;
  readonly expiresAtMs: number | null;
}

/** What commands on whole databases need. */
export interface Databases {
  /** The number of keys that exist at `nowMs`. */
  count(database: number, nowMs: number): number;
  /** The keys whose hash is at least `fromHash`, ordered by hash. They may have expired. Change nothing meanwhile. */
  inOrder(database: number, fromHash: number): Iterable<ListedKey>;
  flush(database: number): void;
  swap(first: number, second: number): void;
}

export const NO_KEYS: Keys = { find: () => null, put: () => undefined, version: () => 0 };
