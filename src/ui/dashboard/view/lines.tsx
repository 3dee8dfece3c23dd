/** Draws lines below one another, each cut to the width. */
import { Box, Transform } from 'ink';
import { createElement, type ReactElement } from 'react';
import { fitted, type Line, paintLine, widthOf } from '../../../base/text/span.js';
import { useTheme } from './theme.js';

interface LinesProps {
  readonly lines: readonly Line[];
  /** In columns. */
  readonly width: number;
  /** In rows; by default the number of lines. */
  readonly height?: number;
}

export function Lines({ lines, width, height: rowsLeft = lines.length }: LinesProps): ReactElement {
  // On a small screen, what is left for a panel can be negative, and `slice` would count that from the end.
  const height = Math.max(0, rowsLeft);
  const { glyphs, hasColours } = useTheme();
  const rows = lines.slice(0, height).map((line) => {
    const shown = fitted(line, width, glyphs.ellipsis);
    const text = paintLine(shown, hasColours);
    // Ink keeps every text that it has measured for good. So it lays out blanks of the same width, and the text replaces them.
    return createElement(
      Transform,
      { transform: () => text, accessibilityLabel: text },
      ' '.repeat(widthOf(shown)),
    );
  });
  // Passed as separate children: in an array, React would require a key for each row.
  return createElement(Box, { flexDirection: 'column', flexShrink: 0, width, height }, ...rows);
}
