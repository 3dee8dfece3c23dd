/** Messages of publish/subscribe. They are ordered with the writes, but are no part of the data. */
import type { BinaryString } from '../../base/resp/reply.js';

export interface Publication {
  /** From SPUBLISH. Sharded channels have names of their own, and patterns do not match them. */
  readonly isSharded: boolean;
  readonly channel: BinaryString;
  readonly payload: BinaryString;
}

/** Gets the committed messages, each once, in the same order on every node. */
export interface Audience {
  /** While this is true, an engine may stop fetching messages, until it is asked to catch up. */
  readonly isEmpty?: boolean;
  deliver(publication: Publication): void;
  /** This node has skipped messages, and will never get them. */
  missed(): void;
}
