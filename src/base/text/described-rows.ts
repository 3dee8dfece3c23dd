/** Lays out names with their descriptions, as lists in help pages have them. */
import { textWidth, wrapWords } from './text-width.js';

export type DescribedRow = readonly [name: string, description: string];

/** Help pages are wrapped for the usual terminal if the real one is not known. */
const HELP_COLUMNS = 80;
const MARGIN = '  ';

/** Each line is indented, and a long description continues in its own column. `nameColumns` aligns several lists. */
export function formatDescribedRows(
  rows: readonly DescribedRow[],
  columns = HELP_COLUMNS,
  nameColumns = widestName(rows),
): readonly string[] {
  const room = columns - nameColumns - 2 * MARGIN.length;
  return rows.flatMap(([name, description]) =>
    wrapWords(description, room).map((line, at) =>
      `${MARGIN}${(at === 0 ? name : '').padEnd(nameColumns)}${MARGIN}${line}`.trimEnd(),
    ),
  );
}

export function widestName(rows: readonly DescribedRow[]): number {
  return Math.max(...rows.map(([name]) => textWidth(name)));
}
