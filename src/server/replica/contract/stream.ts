/**
 * A stream brings what a replica of a shard reports to a reader on any node. It outlives its source: if that fails, loses the
 * shard, or a message is lost, the stream opens again on another replica.
 *
 * Its messages are numbered and confirmed, so a loss shows. After the stream has opened again, blocked clients and locks read
 * their keys again, and watchers and keyspace notifications continue at their next revision.
 */
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import type { WatchRequest } from './watch-request.js';

/** A reader confirms this often that it still wants a stream, and its source answers. */
export const CONFIRM_MS = 500;
/** A source pauses, or gives up, while its reader has not confirmed this much. */
export const WINDOW_BYTES = 4 * 1024 * 1024;

export interface StreamReader {
  /** What to report, from where the reader is now: one of the requests below. Called for each opening. */
  request(): readonly Reply[];
  /** Whether the only source on another node is the leader. A follower may be behind for any time without saying so. */
  readonly needsLeader?: boolean;
  /** A source has begun. Nothing says what happened between the end of the former one and now. */
  opened?(): void;
  /** The source was left, or could not be opened. */
  interrupted?(): void;
  /** From one opening to the next, items come in order and without a gap. */
  item(item: Reply): void;
  isFull?(): boolean;
}

export interface Stream {
  /** Leaves the source for a replica that was not rejected before. Returns false if there is none. */
  rejectSource(): boolean;
  /** All replicas may be sources again. */
  forgetRejections(): void;
  close(): void;
}

/** Where a source reports to. */
export interface Sink {
  item(item: Reply): void;
  isFull(): boolean;
  /** Makes the reader open the stream again. */
  giveUp(): void;
}

/** Each item lists the keys that an entry has changed, or is null if any key may have changed. */
export const KEYS_REQUEST = ['keys'] as const;
export type KeyItem = readonly [database: number, key: BinaryString];

/**
 * Each item is a `KeyNotice`, null if some were missed, or the revision up to which all were reported. That revision may follow in
 * the request, to continue after it.
 */
export const NOTICES_REQUEST = ['notices'] as const;

/** Each item is a `LockItem`, or null if any lock may have changed. */
export const LOCKS_REQUEST = ['locks'] as const;
/** The text has only the holder, since no wait depends on the queue behind it. */
export type LockItem = readonly [name: BinaryString, text: BinaryString];

export type WatchWords = readonly [
  'watch',
  database: number,
  text: BinaryString,
  isPrefix: boolean,
  from: number | null,
  isInitial: boolean,
];

/** The items are the pushes of a watcher, or the error that refuses it. */
export function watchWords({ from, isInitial, scope }: Omit<WatchRequest, 'history'>): WatchWords {
  return ['watch', scope.database, scope.text, scope.isPrefix, from, isInitial];
}
