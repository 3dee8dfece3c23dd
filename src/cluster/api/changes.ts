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
  /** Only for a prefix whose keys are in several shards. Revision, order, `last`, `flush` and `swap` are then about this shard. */
  readonly shard?: number;
  /** With `shard`: the `from` that continues after this change, or repeats its revision unless it is `last`. Of the initial keys, only the final one has it. */
  readonly position?: readonly number[];
}

export type WatchState =
  /** All changes after `revision` will come. The initial keys come after this state. Across shards, `revisions` has one for each. */
  | {
      readonly kind: 'live';
      readonly node: string;
      readonly revision: number;
      readonly revisions?: readonly number[];
    }
  /** The node was left, and another is being looked for. */
  | { readonly kind: 'lost'; readonly reason: string };

/** Nodes send the changes of a key or a prefix. Of the latter, the client keeps those that match `pattern`, if there is one. */
export type WatchScope =
  { readonly key: BinaryString } | { readonly prefix: BinaryString; readonly pattern?: BinaryString };

export type ChangesRequest = WatchScope & {
  /** By default, that of the keys. */
  readonly database?: number | undefined;
  /** The first revision that is wanted. By default, the next one. Across shards, one for each: see `KeyChange.position`. */
  readonly from?: number | readonly number[] | undefined;
  /** Begins with the keys that exist, sorted. Not together with `from`. */
  readonly initial?: boolean | undefined;
  /** Ends the iteration without an error. */
  readonly signal?: AbortSignal | undefined;
  readonly onState?: ((state: WatchState) => void) | undefined;
};

/** For one shard, or a cluster without shards. */
export type GroupRequest = ChangesRequest & { readonly from?: number | undefined };

/** The revision for people: `120`, or `3:120` in shard 3. */
export function revisionText({ revision, shard }: KeyChange): string {
  return shard === undefined ? String(revision) : `${shard}:${revision}`;
}
