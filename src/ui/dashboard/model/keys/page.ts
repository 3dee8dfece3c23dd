/** One page of a value, which may be too large to hold at once. */

import type { BinaryString } from '../../../../base/resp/reply.js';
import type { Line } from '../../../../base/text/span.js';
import type { FieldTtls } from '../../../../cluster/api/field-ttls.js';
import type { Element } from '../../../../contracts/archive/elements.js';
import type { Moment, Revision } from '../../../../contracts/past/past.js';
import type { KeyDetails } from './key-details.js';

export interface StreamGroup {
  readonly name: BinaryString;
  readonly consumers: number;
  /** Entries that were delivered, but not acknowledged. */
  readonly pending: number;
  /** Entries that were not delivered yet; null if deletions have made that unknown. */
  readonly lag: number | null;
}

export interface Page {
  /** An element of a collection, or a line of text. */
  readonly rows: readonly Element[];
  /** The same rows with their colours, if they are JSON. */
  readonly lines?: readonly Line[];
  /** Where the next page begins; null on the last one. */
  readonly next: string | null;
  /** Only if pages are not found by their number: where the one before begins, or null on the first. */
  readonly previous?: string | null;
  /** Where the last page begins, if it can be read without those before it and has no number. */
  readonly last?: string;
  /** The times to live of the rows of a hash. */
  readonly ttls?: FieldTtls;
  /** The consumer groups of a stream. */
  readonly groups?: readonly StreamGroup[];
  /** What the rows stand for, in a list of revisions. A mere moment is the oldest one within reach. */
  readonly moments?: readonly (Moment | Revision)[];
  /** The number of pages, if each can be read by its number alone. */
  readonly count?: number;
  /** Whether the first word of a row identifies it. Otherwise its position does. */
  readonly isNamed?: boolean;
  /** Of the key whose value this is. */
  readonly details?: KeyDetails;
}

interface PageRequest {
  /** From 0. */
  readonly number: number;
  /** `next` of the page before, or '0'. */
  readonly cursor: string;
  /** Aborted when nobody waits for the page any more. */
  readonly signal?: AbortSignal;
}

export type PageReader = (request: PageRequest) => Promise<Page>;
