/** Rows of a terminal, for tests of pictures. */
import type { ScreenCell } from '../ui/terminal/screen-cell.js';

const PLAIN: Omit<ScreenCell, 'text'> = {
  colour: null,
  background: null,
  isBold: false,
  isDim: false,
  isInverse: false,
  isUnderlined: false,
};

export function row(text: string, look: Partial<ScreenCell> = {}): readonly ScreenCell[] {
  return [...text].map((character) => ({ ...PLAIN, ...look, text: character }));
}
