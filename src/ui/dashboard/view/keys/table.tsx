/** A table with titles and one selected row. */
import { Box } from 'ink';
import type { ReactElement } from 'react';
import type { Span } from '../../../../base/text/span.js';
import { Cell, Row } from '../coordination/cell.js';
import { useTheme } from '../theme.js';

/** The width of the mark before the selected row. */
export const MARK_COLUMNS = 2;

export interface Column {
  readonly title: string;
  readonly width: number;
}

interface TableProps {
  readonly columns: readonly Column[];
  readonly rows: readonly (readonly Span[])[];
  /** A position in `rows`. */
  readonly selected: number;
}

export function Table({ columns, rows, selected }: TableProps): ReactElement {
  const { glyphs } = useTheme();
  const titles = columns.map(({ title }): Span => ({ text: title, dim: true }));
  const lines = [titles, ...rows].map((cells, at) => ({ cells, row: at - 1 }));
  return (
    <Box flexDirection="column" flexShrink={0}>
      {lines.map(({ cells, row }) => (
        <Row key={row}>
          <Cell text={row === selected ? glyphs.selected : ''} bold width={MARK_COLUMNS} />
          {columns.map(({ title, width }, at) => (
            <Cell key={title} text="" {...cells[at]} bold={row === selected} width={width} />
          ))}
        </Row>
      ))}
    </Box>
  );
}
