/** The calls that a tool makes to the process that computes the past, and the messages that carry them. */
import type { BinaryString } from '../../base/resp/reply.js';
import type {
  Comparison,
  ComparisonQuery,
  KeyDifference,
  KeyScope,
  Moment,
  PastBeginning,
  Point,
  Revisions,
  RevisionsQuery,
} from './past.js';

/** Where the past is, and where it ends. */
export interface PastSource {
  /** The data folders of the nodes. The first is that of the node that has reported the commit index. */
  readonly folders: readonly string[];
  /** The commit index of a node, and its term at that moment. */
  readonly commitIndex: number;
  readonly term: number;
  readonly beginning?: PastBeginning | undefined;
}

export interface KeyName {
  readonly database: number;
  readonly key: BinaryString;
}

/** The beginning of the plan that turns the later keys of a comparison into the earlier ones. Only the store reads its bytes. */
export interface RewindPlan {
  readonly header: BinaryString;
  /** How much more memory the keys will take; negative if they will take less. */
  readonly growthBytes: number;
  readonly isOfOneDatabase: boolean;
}

/** The keys that commands have changed between two revisions. */
export interface OtherWrites {
  readonly count: number;
  /** Some of them. */
  readonly keys: readonly BinaryString[];
}

/** Make one call at a time. */
export interface PastService {
  /** Comes first, and again whenever the present should move. */
  locate(source: PastSource): Promise<void>;
  /** Throws unless the point is within reach. */
  check(point: Point): Promise<void>;
  revisions(query: RevisionsQuery): Promise<Revisions>;
  otherWrites(sinceRevision: number, untilRevision: number, scope: KeyScope): Promise<OtherWrites>;
  /** Keeps a revision within reach, however much is written and even if the tool is killed. Returns why it could not, or null. */
  pin(revision: number): Promise<string | null>;
  /** Call it once the rewind to the pinned revision has succeeded. */
  unpin(isOfAllKeys: boolean): Promise<void>;

  /** Chooses the keys for the next two methods. */
  open(point: Point): Promise<Moment & { readonly keyCount: number }>;
  /** The reply to a read, in RESP3. */
  read(database: number, words: readonly BinaryString[]): Promise<Uint8Array>;
  /** The next records of a backup of the keys; null after the last ones. */
  copy(): Promise<Uint8Array | null>;

  /** Chooses the keys for the remaining methods. */
  compare(query: ComparisonQuery): Promise<Comparison>;
  /** The next of the keys that differ, in sorted order; none after the last one. */
  differences(keysMax: number, elementsMax: number): Promise<readonly KeyDifference[]>;
  planRewind(): Promise<RewindPlan>;
  /** The next part of that plan; null after the last one. */
  nextPart(): Promise<BinaryString | null>;
  /** Adds parts that resolve the conflicts with which the cluster has refused the plan. */
  addSpares(conflicts: readonly number[]): Promise<void>;
}

export interface PastCall {
  readonly method: keyof PastService;
  readonly arguments: readonly unknown[];
}

/** Any number of `progress` messages precede the answer to a call. */
export type PastMessage =
  { readonly progress: string } | { readonly result: unknown } | { readonly refusal: PastRefusal };

/** Tools word these, because they know how their user writes a point. */
export type PastRefusal =
  | {
      readonly kind: 'too old';
      readonly oldest: Moment;
      readonly after?: PastBeginning['after'] | undefined;
      /** The end of an older stretch of the history, which an unfinished rewind has kept. */
      readonly pinnedUntil?: number;
    }
  | { readonly kind: 'too new'; readonly newest: number }
  | { readonly kind: 'ambiguous'; readonly earliest: number; readonly latest: number }
  | { readonly kind: 'reversed'; readonly since: number; readonly until: number }
  | { readonly kind: 'damaged'; readonly reason: string; readonly oldest: Moment | null };
