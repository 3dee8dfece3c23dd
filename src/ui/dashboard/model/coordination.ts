/** What is known of the locks of a cluster and of the latest changes of its keys. */
import type { KeyChange } from '../../../cluster/api/changes.js';
import type { LockClaim, LockState } from '../../../cluster/api/locks.js';
import type { Revision } from '../../../contracts/past/past.js';

/** More than any terminal shows. */
export const CHANGES_KEPT = 200;
const BYTES_KEPT = 256;
/** Locks that were read longer ago than this are shown as outdated. */
const FRESH_MS = 1500;

/** A gap stands for changes that were not seen. */
export type RecentChange = { readonly timeMs: number } & (
  | KeyChange
  | (Revision & { readonly type: 'revision' })
  | { readonly type: 'gap'; readonly reason: string }
);

export interface Coordination {
  readonly nowMs: number;
  /** Null before the first answer. */
  readonly locks: readonly LockState[] | null;
  readonly readMs: number;
  /** Why the last attempt to read the locks failed; null if it did not. */
  readonly failure: string | null;
  /** Oldest first. */
  readonly changes: readonly RecentChange[];
  /** The node that sends changes, or how far the past has been read, or why none come; null at the start. */
  readonly watch:
    | { readonly node: string }
    | { readonly revision: number }
    | { readonly progress: string }
    | { readonly failure: string }
    | null;
}

export const NOTHING_KNOWN: Coordination = {
  nowMs: 0,
  locks: null,
  readMs: 0,
  failure: null,
  changes: [],
  watch: null,
};

export function isOutdated({ failure, nowMs, readMs }: Coordination): boolean {
  return failure !== null || nowMs - readMs > FRESH_MS;
}

/** A lease runs down between two answers. Without answers it stands still, since it may have been renewed. */
export function leftMsOf({ remainingMs }: LockClaim, known: Coordination): number {
  return Math.max(0, remainingMs - (isOutdated(known) ? 0 : Math.max(0, known.nowMs - known.readMs)));
}

/** Keeps the newest changes, with the beginnings of their keys and values. */
export class RecentChanges {
  private kept: RecentChange[] = [];

  get newest(): readonly RecentChange[] {
    return this.kept.slice(-CHANGES_KEPT);
  }

  add(change: KeyChange, timeMs: number): void {
    const { key, value } = change;
    const short = value === undefined ? {} : { value: beginningOf(value) };
    this.keep({ ...change, ...short, key: key && beginningOf(key), timeMs });
  }

  addRevisions(revisions: readonly Revision[]): void {
    for (const revision of revisions) this.keep({ ...revision, type: 'revision' });
  }

  clear(): void {
    this.kept = [];
  }

  /** There is no gap before the first change, or directly after another gap. */
  addGap(reason: string, timeMs: number): void {
    if ((this.kept.at(-1)?.type ?? 'gap') !== 'gap') this.keep({ type: 'gap', reason, timeMs });
  }

  private keep(change: RecentChange): void {
    if (this.kept.push(change) > 2 * CHANGES_KEPT) this.kept = this.kept.slice(-CHANGES_KEPT);
  }
}

/** It ends between two characters of UTF-8, and is a copy: a slice would keep the whole text in memory. */
function beginningOf(bytes: string): string {
  if (bytes.length <= BYTES_KEPT) return bytes;
  return [...bytes.slice(0, BYTES_KEPT).replace(/[\xc0-\xff][\x80-\xbf]{0,3}$/, ''), '...'].join('');
}
