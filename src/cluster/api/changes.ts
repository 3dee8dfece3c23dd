/** Watching keys: every change once, in commit order, through failovers. */
import type { ChangeType } from '../../base/resp/changes.js';
import type { BinaryString } from '../../base/resp/reply.js';

export interface KeyChange {
  /** The same for all changes of a transaction or script, and on every node. It rises, but not by one. */
  readonly revision: number;
  /** `flush`: all keys of the database are gone. `swap`: they were exchanged for those of another. */
  readonly type: ChangeType;
  /** Null for `flush` and `swap`. */
  readonly key: BinaryString | null;
  /** Only for a `put` of a string. */
  readonly value?: BinaryString;
  /** No change, but a key that existed at the start. */
  readonly initial?: true;
  /** Whether it is the last change of its revision. */
  readonly last: boolean;
}

export type WatchState =
  /** All changes after `revision` will come. The initial keys come after this state. */
  | { readonly kind: 'live'; readonly node: string; readonly revision: number }
  /** The node was left, and another is being looked for. */
  | { readonly kind: 'lost'; readonly reason: string };

export type ChangesRequest = ({ readonly key: BinaryString } | { readonly prefix: BinaryString }) & {
  /** 0 by default. */
  readonly database?: number | undefined;
  /** The first revision that is wanted. By default, the next one. */
  readonly from?: number | undefined;
  /** Begins with the keys that exist, sorted. Not together with `from`. */
  readonly initial?: boolean | undefined;
  /** Ends the iteration without an error. */
  readonly signal?: AbortSignal | undefined;
  readonly onState?: ((state: WatchState) => void) | undefined;
};
