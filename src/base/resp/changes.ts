/** What nodes and clients share of `CHANGES FOLLOW`. */
import type { BinaryString } from './reply.js';

/** The position of a type is its number in the history of a node. */
export const CHANGE_TYPES = ['put', 'delete', 'expire', 'flush', 'swap'] as const;
export type ChangeType = (typeof CHANGE_TYPES)[number];

/** The keys that a watcher follows. */
export interface WatchScope {
  readonly database: number;
  /** The key, or the beginning of all keys. */
  readonly text: BinaryString;
  readonly isPrefix: boolean;
}

/** Each push is its kind, a revision, and what is noted here. A change is its type, key and value. */
export type WatchPushKind =
  /** Some of the keys that exist at the revision, as changes. */
  | 'keys'
  /** The name of the history. All changes after the revision follow. */
  | 'following'
  /** All changes of the revision. */
  | 'changes'
  /** There are no more changes up to the revision, and the node is in touch with a majority. */
  | 'progress'
  /** The text of an error. Nothing follows. */
  | 'ended';

/** A watcher gets at least one push in every two such periods. */
export const WATCH_PROGRESS_MS = 500;
export const WATCH_PREFIX_BYTES_MAX = 1024;
