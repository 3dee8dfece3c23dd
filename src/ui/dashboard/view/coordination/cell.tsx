/** The parts of a table: a row, and a cell that is safe for any text. */
import { Box } from 'ink';
import type { ReactElement, ReactNode } from 'react';
import { cut, plainText, type Span } from '../../../../base/text/span.js';
import { Lines } from '../lines.js';
import { useTheme } from '../theme.js';

export function Row({ children }: { readonly children: ReactNode }): ReactElement {
  return (
    <Box height={1} flexShrink={0}>
      {children}
    </Box>
  );
}

/** `width` includes the space before the next cell. Ink's own text has no ellipsis for ASCII, and no styles with `CI` in the environment. */
export function Cell({ text, width, ...style }: Span & { readonly width: number }): ReactElement {
  const shown = cut(plainText(text), Math.max(0, width - 1), useTheme().glyphs.ellipsis);
  return <Lines lines={[[{ ...style, text: shown }]]} width={Math.max(0, width)} />;
}
