/** What Tab does with several candidates: completes their common prefix and lists them. */
import { padText, textWidth } from '../../../base/text/text-width.js';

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
export function formatCandidates(candidates: readonly string[], width: number): string {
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
  const left = candidates.length - shown.length;
  return `${[...lines, ...(left > 0 ? [`… and ${left} more`] : [])].join('\n')}\n`;
}
