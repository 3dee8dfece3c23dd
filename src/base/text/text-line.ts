/** A line of text that is written in pieces, each with its own column and tone. */
import { charactersOf, textWidth } from './text-width.js';
import type { PaintTone } from './tones.js';

type LineTone = Parameters<PaintTone>[0];

export class TextLine {
  private readonly characters: string[];
  private readonly tones: LineTone[];

  /** `width`: in columns; the line grows if a text needs more. */
  constructor(width: number) {
    this.characters = Array.from({ length: width }, () => ' ');
    this.tones = Array.from({ length: width }, () => 'plain' as const);
  }

  write(column: number, text: string, tone: LineTone): void {
    let at = column;
    for (const character of charactersOf(text)) {
      const width = textWidth(character);
      // A character of width 0 joins the one before it; a wide one leaves its other columns empty.
      const place = width === 0 ? Math.max(column, at - 1) : at;
      this.characters[place] = width === 0 && at > column ? `${this.at(place)}${character}` : character;
      this.tones[place] = tone;
      for (let more = 1; more < width; more += 1) {
        this.characters[at + more] = '';
        this.tones[at + more] = tone;
      }
      at += width;
    }
  }

  /** Like `write`, but first clears every word that the text would cover or touch. */
  writeOver(column: number, text: string, tone: LineTone): void {
    let from = column;
    while (from > 0 && this.at(from - 1) !== ' ') from -= 1;
    let end = column + textWidth(text);
    while (end < this.characters.length && this.at(end) !== ' ') end += 1;
    this.write(from, ' '.repeat(end - from), 'plain');
    this.write(column, text, tone);
  }

  toString(paint: PaintTone): string {
    const length = this.characters.findLastIndex((character) => character !== ' ' && character !== '') + 1;
    let text = '';
    for (let from = 0; from < length; ) {
      const tone = this.tones[from] ?? 'plain';
      let end = from + 1;
      while (end < length && this.tones[end] === tone) end += 1;
      const piece = this.characters.slice(from, end).join('');
      text += tone === 'plain' ? piece : paint(tone, piece);
      from = end;
    }
    return text;
  }

  private at(column: number): string {
    return this.characters[column] ?? ' ';
  }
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
