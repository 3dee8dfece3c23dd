/**
 * The interface between commands and keys. Each command is written once against it, and runs on a node's own memory, on
 * a Paxos register, or on keys that a gateway has fetched from etcd.
 */

import type { BinaryString } from '../../../base/resp/reply.js';
import type { Publication } from '../publication.js';
import type { KeyRecord } from './key-record.js';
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
}

export const NO_KEYS: Keys = { find: () => null, put: () => undefined, version: () => 0 };
