/** A table with titles and one selected row. */
import { type Line, padded, plainText, type Span } from '../../../../base/text/span.js';
import type { Glyphs } from '../../../terminal/glyphs.js';

/** The width of the mark before the selected row. */
export const MARK_COLUMNS = 2;

export interface Column {
  readonly title: string;
  /** Includes the space before the next column. */
  readonly width: number;
}

/** `selected` is a position in `rows`. The last cell of a short row also takes the columns after it. */
export function tableLines(
  columns: readonly Column[],
  rows: readonly (readonly Span[])[],
  selected: number | null,
  glyphs: Glyphs,
): readonly Line[] {
  const titles = columns.map(({ title }): Span => ({ text: title, dim: true }));
  return [titles, ...rows].map((cells, row) => {
    const line = columns.slice(0, cells.length).map((column, at): Span => {
      const width =
        at < cells.length - 1 ? column.width : columns.slice(at).reduce((sum, one) => sum + one.width, 0);
      const { text } = padded(
        { text: plainText(cells[at]?.text ?? '') },
        Math.max(0, width - 1),
        glyphs.ellipsis,
      );
      return { ...cells[at], text: `${text} ` };
    });
    return marked(line, row - 1 === selected, glyphs);
  });
}

export function marked(line: Line, isSelected: boolean, glyphs: Glyphs): Line {
  const spans = [{ text: (isSelected ? glyphs.selected : '').padEnd(MARK_COLUMNS) }, ...line];
  return isSelected ? spans.map((span) => ({ ...span, bold: true })) : spans;
}
