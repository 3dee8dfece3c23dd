/**
 * A stream brings what a replica of a shard reports to a reader on any node. It outlives its source: if that fails, loses the
 * shard, or a message is lost, the stream opens again on another replica.
 *
 * Its messages are numbered and confirmed, so a loss shows. After the stream has opened again, blocked clients and locks read
 * their keys again, and a watcher continues at its next revision.
 */
import type { Reply } from '../../../base/resp/reply.js';

/** A reader confirms this often that it still wants a stream, and its source answers. */
export const CONFIRM_MS = 500;
/** A source pauses, or gives up, while its reader has not confirmed this much. */
export const WINDOW_BYTES = 4 * 1024 * 1024;

export interface StreamReader {
  /** What to report, from where the reader is now: see `sources.ts`. Called for each opening. */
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
