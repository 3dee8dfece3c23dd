/**
 * Measures, cuts and pads text in terminal columns. A visible character may consist of several code points
 * (Unicode Standard Annex 29) and be two columns wide (Annex 11). `wrap-ansi` and `cli-truncate` load the tables of
 * `string-width` at once, and the former changes the text that it wraps to Unicode's form NFC.
 */

import { createRequire } from 'node:module';
import type stringWidth from 'string-width';

/** Text with one column per code unit: Latin letters, and the arrows, lines, shapes and dots that conclave draws with. */
const NARROW = /^[ -~\u00ae-\u024f‖…←-↙≠─-◔★✓✗\u2800-\u28ff]*$/;

/** The longest emoji fit into so many code units. Splitting long texts is slow, so this bounds how much of one can be in sight. */
export const CHARACTER_LENGTH_MAX = 16;

/** Both are loaded on first use: their tables take longer than the whole start of a command. */
let segmenter: Intl.Segmenter | null = null;
let measure: typeof stringWidth | null = null;

/** Splits the text into visible characters. */
export function charactersOf(text: string): readonly string[] {
  if (NARROW.test(text)) return [...text];
  segmenter ??= new Intl.Segmenter(undefined, { granularity: 'grapheme' });
  return Array.from(segmenter.segment(text), ({ segment }) => segment);
}

/** The width in columns. Control characters have width 0. */
export function textWidth(text: string): number {
  if (NARROW.test(text)) return text.length;
  measure ??= createRequire(import.meta.url)('#string-width') as typeof stringWidth;
  return measure(text);
}

/** The longest prefix that fits into `columns`. */
export function fittingStart(text: string, columns: number): string {
  if (NARROW.test(text)) return text.slice(0, Math.max(0, columns));
  let room = columns;
  let kept = '';
  for (const character of charactersOf(text)) {
    room -= textWidth(character);
    if (room < 0) break;
    kept += character;
  }
  return kept;
}

/**
 * Splits the text into pieces of at most `columns`. Returns at least one piece, and each has at least one
 * character unless the text is empty.
 */
export function wrapText(text: string, columns: number): readonly string[] {
  const pieces: string[] = [];
  let piece = '';
  let used = 0;
  for (const character of NARROW.test(text) ? text : charactersOf(text)) {
    const width = textWidth(character);
    if (piece !== '' && used + width > columns) {
      pieces.push(piece);
      [piece, used] = ['', 0];
    }
    piece += character;
    used += width;
  }
  return [...pieces, piece];
}

/** Wraps the text into lines of at most `width` columns. A longer word gets its own line. */
export function wrapWords(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const last = lines.at(-1);
    if (last !== undefined && textWidth(last) + 1 + textWidth(word) <= width) {
      lines[lines.length - 1] = `${last} ${word}`;
    } else lines.push(word);
  }
  return lines;
}

/** Pads the text with spaces to `columns`. Wider text stays unchanged. */
export function padText(text: string, columns: number, alignRight = false): string {
  const blanks = ' '.repeat(Math.max(0, columns - textWidth(text)));
  return alignRight ? blanks + text : text + blanks;
}

/** By two columns. Empty lines stay empty. */
export function indent(text: string): string {
  return text.replace(/^(?=.)/gm, '  ');
}
