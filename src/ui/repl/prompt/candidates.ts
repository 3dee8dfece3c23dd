/** What Tab does with several candidates: completes their common prefix and lists them. */

import { formatNumber } from '../../../base/text/count.js';
import { padText, textWidth } from '../../../base/text/text-width.js';

export interface Completion {
  /** Where the word starts that a candidate replaces; it ends at the cursor. */
  readonly start: number;
  /** Sorted, and quoted where necessary. */
  readonly candidates: readonly string[];
  /** How many more there are. */
  readonly omitted?: number;
  /** What all of them begin with, if quotes or omissions hide that. Empty if it is already typed. */
  readonly shared?: string;
  /** Why candidates are missing. */
  readonly notice?: string | undefined;
}

/** What replaces the typed word; null if Tab has nothing to add. */
export function completedWord(typed: string, { candidates, notice, shared }: Completion): string | null {
  if (candidates.length === 1 && notice === undefined) return `${candidates[0]} `;
  const word = shared ?? commonPrefix(candidates);
  return word.length > typed.length ? word : null;
}

/** The longest common prefix; empty if there are no candidates. */
export function commonPrefix(candidates: readonly string[]): string {
  const [first = '', ...others] = candidates;
  let length = first.length;
  for (const other of others) {
    while (!other.startsWith(first.slice(0, length))) length -= 1;
  }
  return first.slice(0, length);
}

const GAP = 2;
const ROWS_MAX = 20;

/**
 * The candidates in columns, ordered top to bottom, with a line break at the end. Only counts those that
 * exceed 20 rows.
 */
export function formatCandidates(candidates: readonly string[], width: number, omitted = 0): string {
  const columnWidth = Math.max(...candidates.map(textWidth)) + GAP;
  const columns = Math.max(1, Math.floor(width / columnWidth));
  const shown = candidates.slice(0, columns * ROWS_MAX);
  const rows = Math.ceil(shown.length / columns);
  const lines = Array.from({ length: rows }, (_, row) =>
    shown
      .filter((_, position) => position % rows === row)
      .map((candidate) => padText(candidate, columnWidth))
      .join('')
      .trimEnd(),
  );
  const left = candidates.length - shown.length + omitted;
  return `${[...lines, ...(left > 0 ? [`… and ${formatNumber(left)} more`] : [])].join('\n')}\n`;
}
