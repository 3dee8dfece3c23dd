/** The calls that a tool makes to the process that computes the past, and the messages that carry them. */
import type { BinaryString } from '../../base/resp/reply.js';
import type { ArchivedKey } from '../archive/record.js';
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

/** A part of the work that turns the later keys of a comparison into the earlier ones. Times are those of the past. */
export interface Reversal {
  readonly surplus: readonly KeyName[];
  /** A collection may continue in the next part. */
  readonly records: readonly ArchivedKey[];
  /** These have the right value already. */
  readonly expiries: readonly (KeyName & { readonly expiresAtMs: number | null })[];
}

/** The keys that other commands than the expected ones have changed. */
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
  /** `expected` has a `commandChecksum` for each command that does not count. */
  otherWrites(sinceRevision: number, scope: KeyScope, expected: readonly number[]): Promise<OtherWrites>;

  /** Chooses the keys for the next two methods. */
  open(point: Point): Promise<Moment & { readonly keyCount: number }>;
  /** The reply to a read, in RESP3. */
  read(database: number, words: readonly BinaryString[]): Promise<Uint8Array>;
  /** The next records of a backup of the keys; null after the last ones. */
  copy(): Promise<Uint8Array | null>;

  /** Chooses the keys for the next two methods. */
  compare(query: ComparisonQuery): Promise<Comparison>;
  /** The next of the keys that differ, in sorted order; none after the last one. */
  differences(keysMax: number, elementsMax: number): Promise<readonly KeyDifference[]>;
  /** Null after the last part. */
  reverse(): Promise<Reversal | null>;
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
  | { readonly kind: 'too old'; readonly oldest: Moment; readonly after?: PastBeginning['after'] | undefined }
  | { readonly kind: 'too new'; readonly newest: number }
  | { readonly kind: 'reversed'; readonly since: number; readonly until: number }
  | { readonly kind: 'damaged'; readonly reason: string; readonly oldest: Moment | null };

/** FNV-1a of a command, by which a tool recognizes its own writes in the log. */
export function commandChecksum(words: readonly BinaryString[]): number {
  let hash = 0x811c9dc5;
  for (const word of words) {
    for (let at = 0; at < word.length; at += 1) hash = Math.imul(hash ^ word.charCodeAt(at), 0x01000193);
    hash = Math.imul(hash ^ word.length, 0x01000193);
  }
  return hash;
}
