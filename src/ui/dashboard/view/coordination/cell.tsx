/** The parts of a table: a row, and a cell that is safe for any text. */
import { Box, Text } from 'ink';
import type { ReactElement, ReactNode } from 'react';
import { cut, plainText, type Span } from '../../../../base/text/span.js';
import { useTheme } from '../theme.js';

export function Row({ children }: { readonly children: ReactNode }): ReactElement {
  return (
    <Box height={1} flexShrink={0}>
      {children}
    </Box>
  );
}

/** `width` includes the space before the next cell. Ink's own truncation has no ellipsis for ASCII. */
export function Cell({
  bold = false,
  colour,
  dim = false,
  text,
  width,
}: Span & { readonly width: number }): ReactElement {
  const { glyphs, hasColours } = useTheme();
  const coloured = hasColours && colour !== undefined ? { color: colour } : {};
  return (
    <Box width={Math.max(0, width)} flexShrink={0}>
      <Text {...coloured} bold={bold} dimColor={dim} wrap="truncate">
        {cut(plainText(text), Math.max(0, width - 1), glyphs.ellipsis)}
      </Text>
    </Box>
  );
}
