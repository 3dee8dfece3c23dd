/**
 * A part of the screen to draw on. Dots are four times as fine as characters: a cell holds two columns and four rows of
 * them, as Braille characters have. Text covers dots.
 */

import { type Line, merged, type Span } from '../../base/text/span.js';
import { textWidth } from '../../base/text/text-width.js';
import type { Glyphs } from './glyphs.js';

export const DOTS_WIDE = 2;
export const DOTS_HIGH = 4;

const BRAILLE_BLANK = 0x2800;
/** The bit of each dot in a Braille character, by row and column. */
const BRAILLE_BITS = [
  [0x01, 0x08],
  [0x02, 0x10],
  [0x04, 0x20],
  [0x40, 0x80],
] as const;

type Look = Omit<Span, 'text'>;

interface Cell {
  dots: number;
  /** Of the text, or else of the dots that were drawn last. */
  look: Look;
  /** Null: none. Empty: the cell is covered by the wide character before it. */
  text: string | null;
  /** Part of an outline, which text should not cover. */
  isOutline: boolean;
}

export class Canvas {
  private readonly cells: Cell[][];

  /** In columns and rows of characters. */
  constructor(
    readonly width: number,
    readonly height: number,
  ) {
    this.cells = Array.from({ length: height }, () =>
      Array.from({ length: width }, (): Cell => ({ dots: 0, look: {}, text: null, isOutline: false })),
    );
  }

  /** In dots from the upper left corner. Outside of the canvas nothing is drawn. */
  dot(x: number, y: number, look: Look, isOutline = false): void {
    const column = Math.floor(x / DOTS_WIDE);
    const row = Math.floor(y / DOTS_HIGH);
    const cell = this.cells[row]?.[column];
    const bit = BRAILLE_BITS[Math.floor(y) % DOTS_HIGH]?.[Math.floor(x) % DOTS_WIDE];
    if (cell === undefined || bit === undefined) return;
    cell.dots |= bit;
    cell.isOutline ||= isOutline;
    cell.look = look;
  }

  /** Whether text of this width fits there without covering other text or an outline. */
  isFree(column: number, row: number, width: number): boolean {
    if (column < 0 || column + width > this.width) return false;
    const cells = this.cells[row]?.slice(column, column + width) ?? [];
    return cells.length === width && cells.every(({ isOutline, text }) => text === null && !isOutline);
  }

  hasText(column: number, row: number): boolean {
    return typeof this.cells[row]?.[column]?.text === 'string';
  }

  /** What does not fit into the row is cut off. */
  write(column: number, row: number, { text, ...look }: Span): void {
    let at = column;
    for (const character of text) {
      const width = textWidth(character);
      if (width === 0) continue;
      const cell = this.cells[row]?.[at];
      if (cell !== undefined && at + width <= this.width) {
        Object.assign(cell, { text: character, look });
        if (width === 2) Object.assign(this.cells[row]?.[at + 1] ?? {}, { text: '', look });
      }
      at += width;
    }
  }

  lines(glyphs: Glyphs): readonly Line[] {
    return this.cells.map((row) => merged(row.map((cell) => spanOf(cell, glyphs))));
  }
}

function spanOf({ dots, look, text }: Cell, { hasBraille, point }: Glyphs): Span {
  if (text !== null) return { ...look, text };
  if (dots === 0) return { text: ' ' };
  return { ...look, text: hasBraille ? String.fromCharCode(BRAILLE_BLANK + dots) : coarse(dots, point) };
}

/** Without Braille, a few dots are a point, and many are a thick one. */
function coarse(dots: number, point: string): string {
  const count = dots.toString(2).replaceAll('0', '').length;
  return count > 2 ? point : '.';
}
