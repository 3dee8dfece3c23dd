/** Draws lines below one another, each cut to the width. */
import { Box, Text } from 'ink';
import { createElement, type ReactElement } from 'react';
import { fitted, type Line, paintLine } from '../../../base/text/span.js';
import { useTheme } from './theme.js';

interface LinesProps {
  readonly lines: readonly Line[];
  /** In columns. */
  readonly width: number;
  /** In rows; by default the number of lines. */
  readonly height?: number;
}

export function Lines({ lines, width, height = lines.length }: LinesProps): ReactElement {
  const { glyphs, hasColours } = useTheme();
  const rows = lines.slice(0, height).map((line) => {
    const text = paintLine(fitted(line, width, glyphs.ellipsis), hasColours);
    return createElement(Text, { wrap: 'truncate' }, text);
  });
  // Passed as separate children: in an array, React would require a key for each row.
  return createElement(Box, { flexDirection: 'column', flexShrink: 0, width, height }, ...rows);
}
