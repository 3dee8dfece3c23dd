/** A line in the scrollback of the prompt, and the rows that it takes on the screen. */
import { plainText } from '../../../base/text/span.js';
import { textWidth, wrapText, wrapWords } from '../../../base/text/text-width.js';

export interface ConsoleLine {
  readonly kind: 'typed' | 'answer' | 'message';
  readonly text: string;
}

/** Even text with accents and emoji has fewer code units on average. */
const UNITS_PER_COLUMN = 4;

/** Of a line that is far longer than `rows`, only the end is wrapped. */
export function rowsOf({ kind, text }: ConsoleLine, width: number, rows: number): readonly string[] {
  const typed = kind === 'typed' ? `: ${text}` : text;
  const whole = plainText(typed.slice(-rows * width * UNITS_PER_COLUMN).replaceAll('\t', '    '));
  const pieces = kind !== 'typed' && textWidth(whole) > width ? wrapWords(whole, width) : [whole];
  return pieces.flatMap((piece) => wrapText(piece, width));
}
