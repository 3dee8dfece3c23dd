/**
 * The data model of a history: the operations that clients requested, when each began and ended, and its
 * response. Left out on purpose: keys that expire, databases other than the first, and operations that had no
 * effect, which must not be recorded.
 */
import type { BinaryString, Reply } from '../../base/resp/reply.js';

/** The command name in upper case, followed by the arguments. */
export type CommandWords = readonly BinaryString[];

/** The request of a client: a single command, or several that are applied atomically (MULTI … EXEC). */
export type HistoryCommand =
  | { readonly kind: 'single'; readonly words: CommandWords }
  | { readonly kind: 'transaction'; readonly commands: readonly CommandWords[] };

/**
 * Invariant: `invoked <= completed`. All times come from the same clock, in any unit. If one operation
 * completes at the same time as another is invoked, they count as concurrent.
 */
export interface Operation {
  readonly client: string;
  readonly command: HistoryCommand;
  readonly invoked: number;
  /** Null: the outcome is unknown. The operation may take effect once after `invoked`, or never. */
  readonly completed: number | null;
  /** The response of the store, which is an array for a transaction. Ignored if the outcome is unknown. */
  readonly response: Reply;
}

/** A history that cannot be checked because it was not recorded correctly. */
export class HistoryError extends Error {
  override readonly name = 'HistoryError';

  constructor(
    message: string,
    /** What to do next, as a full sentence. */
    readonly hint: string,
    /** The content of the line, if it is JSON. */
    readonly event?: unknown,
  ) {
    super(message);
  }
}
