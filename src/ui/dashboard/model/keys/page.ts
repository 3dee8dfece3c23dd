/** One page of a value, which may be too large to hold at once. */
import type { Line } from '../../../../base/text/span.js';
import type { Element } from '../../../../contracts/archive/elements.js';
import type { KeyDetails } from './key-details.js';

export interface Page {
  /** An element of a collection, or a line of text. */
  readonly rows: readonly Element[];
  /** The same rows with their colours, if they are JSON. */
  readonly lines?: readonly Line[];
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
}

export type PageReader = (request: PageRequest) => Promise<Page>;
