/**
 * Draws a terminal as a self-contained SVG with real text. The same cells always give the same picture.
 */
import type { ScreenCell } from '../ui/terminal/screen-cell.js';
import { drawn, marksOf, usedRows } from './marks.js';
import { type Caption, windowOf } from './window.js';

/** Blank rows at the end are left out. */
export function svgOf(cells: readonly (readonly ScreenCell[])[], caption: Caption): string {
  const rows = cells.slice(0, usedRows(cells));
  const columns = Math.max(0, ...rows.map((row) => row.length));
  const marks = rows.flatMap(marksOf);
  const content = drawn([{ attributes: '', marks }]);
  return windowOf({ rows: rows.length, columns }, caption, content);
}
