/** One page of something too large to hold at once: the keys of a database, or a value. */
import type { Element } from '../../../../contracts/archive/elements.js';
import type { KeyDetails } from './key-details.js';

export interface Page {
  /** A key, an element of a collection, or a line of text. */
  readonly rows: readonly Element[];
  /** Where the next page begins; null on the last one. */
  readonly next: string | null;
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
  readonly signal: AbortSignal;
  /** Reports what a search has found so far, and about how many keys it has looked at. */
  readonly onProgress: (page: Page, searched: number) => void;
}

export type PageReader = (request: PageRequest) => Promise<Page>;
