/** What the load generator needs of a protocol. */
import type { Batch } from './batch.js';

/** One side of one connection. The next batch is sent only once every request of the last one is answered. */
export interface Conversation {
  /** Called once the socket is connected. */
  open(): void;
  send(batch: Batch): void;
  /** The bytes are valid only during the call. */
  receive(bytes: Buffer, length: number): void;
}

export interface ConversationEvents {
  write(bytes: Uint8Array): void;
  /** Requests can be sent. */
  ready(): void;
  /** `position`: of the request in its batch. `error`: its kind; null if the request succeeded. */
  answered(position: number, error: string | null): void;
  /** The connection cannot be used any longer. */
  broken(reason: string): void;
}

export interface ConversationOptions {
  /** Requests in a batch at most. */
  readonly pipeline: number;
  readonly valueBytes: number;
  /** One character per byte; null: none. */
  readonly password: string | null;
  readonly isConclave?: boolean;
  readonly hasShards?: boolean;
}
