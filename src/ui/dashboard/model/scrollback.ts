/** The lines that the prompt of the dashboard has printed, and which of their rows are in sight. */
import { stripVTControlCharacters } from 'node:util';
import { formatCount } from '../../../base/text/count.js';
import { plainText } from '../../../base/text/span.js';
import { textWidth, wrapText } from '../../../base/text/text-width.js';

export interface ConsoleLine {
  readonly kind: 'typed' | 'answer' | 'message';
  readonly text: string;
}

/** The rows in sight, and how many others there are. */
export interface Page {
  readonly rows: readonly ConsoleLine[];
  readonly above: number;
  readonly below: number;
}

const LINES_MAX = 2000;
const CHARACTERS_MAX = 400_000;
/** A longer line is kept in pieces, which end at a space if there is one. That bounds the cost of wrapping it. */
const PIECES = /.{1,2000}$|.{1000,2000} |.{1,2000}/gsu;

/** An indented name with its description, as in help pages. A field of JSON begins with a quote. */
const DESCRIBED_ROW = /^( {2}[^ "].{0,40}?) {2,}([^ ].*)/;
const HANGING_INDENT = '    ';

export class Scrollback {
  /** Oldest first. */
  readonly lines: ConsoleLine[] = [];
  private characters = 0;
  /** The position of the first line of the latest answer. The typed line counts as a part of its answer. */
  private answerAt = 0;
  /** The beginning of the latest answer is kept however long it gets, so lines are dropped from its middle. */
  private head = { lines: 0, characters: 0 };
  private omittedLines = 0;
  /** The first row in sight; null to follow the end. */
  private top: { readonly line: ConsoleLine; readonly row: number } | null = null;
  private wrapped = { columns: 0, rows: new WeakMap<ConsoleLine, readonly ConsoleLine[]>() };

  /** The lines from now on are a new answer. */
  beginAnswer(): void {
    this.answerAt = this.lines.length;
    this.head = { lines: 0, characters: 0 };
    this.omittedLines = 0;
    this.top = null;
  }

  add({ kind, text }: ConsoleLine): void {
    const { head } = this;
    for (const piece of stripVTControlCharacters(text).match(PIECES) ?? ['']) {
      this.lines.push({ kind, text: piece });
      this.characters += piece.length;
      if (head.lines < LINES_MAX / 2 && head.characters < CHARACTERS_MAX / 2) {
        head.lines += 1;
        head.characters += piece.length;
      }
      while (this.lines.length > LINES_MAX || this.characters > CHARACTERS_MAX) this.dropLine();
    }
  }

  /** Scrolls to the first line of the latest answer, unless the user has scrolled since it began. */
  showAnswer(): void {
    const line = this.lines[this.answerAt];
    if (line !== undefined) this.top ??= { line, row: 0 };
  }

  showEnd(): void {
    this.top = null;
  }

  /** How many rows the latest answer has, and how many there are in all. */
  measure(columns: number): { readonly answer: number; readonly all: number } {
    const all = this.rowsBefore(this.lines.length, columns);
    return { answer: all - this.rowsBefore(this.answerAt, columns), all };
  }

  page(columns: number, height: number): Page {
    const rows = this.lines.flatMap((line) => this.rowsOf(line, columns));
    const { top } = this;
    const last = Math.max(0, rows.length - height);
    const wanted = top === null ? last : this.rowsBefore(this.lines.indexOf(top.line), columns) + top.row;
    const above = Math.min(last, wanted);
    return { rows: rows.slice(above, above + height), above, below: last - above };
  }

  turnPage(direction: 1 | -1, columns: number, height: number): void {
    const { above, below } = this.page(columns, height);
    this.top = null;
    if (direction * height >= below) return;
    let row = Math.max(0, above + direction * height);
    for (const line of this.lines) {
      this.top = { line, row };
      row -= this.rowsOf(line, columns).length;
      if (row < 0) return;
    }
  }

  private dropLine(): void {
    if (this.answerAt > 0) {
      this.answerAt -= 1;
      this.characters -= this.lines.shift()?.text.length ?? 0;
      return;
    }
    this.omittedLines += 1;
    const text = `(${formatCount(this.omittedLines, 'line')} left out here; conclave repl shows whole answers)`;
    // The note replaces the next line, and the earlier note if there is one.
    const dropped = this.lines.splice(this.head.lines, Math.min(2, this.omittedLines), {
      kind: 'message',
      text,
    });
    this.characters += dropped.reduce((growth, line) => growth - line.text.length, text.length);
  }

  private rowsBefore(position: number, columns: number): number {
    const lines = this.lines.slice(0, Math.max(0, position));
    return lines.reduce((count, line) => count + this.rowsOf(line, columns).length, 0);
  }

  private rowsOf(line: ConsoleLine, columns: number): readonly ConsoleLine[] {
    if (columns !== this.wrapped.columns) this.wrapped = { columns, rows: new WeakMap() };
    const known = this.wrapped.rows.get(line);
    if (known !== undefined) return known;
    const { kind } = line;
    const whole = plainText((kind === 'typed' ? `: ${line.text}` : line.text).replaceAll('\t', '    '));
    const rows = wrap(whole, columns).map((text) => ({ kind, text }));
    this.wrapped.rows.set(line, rows);
    return rows;
  }
}

/** An indented line continues with an indent, and a description that does not fit beside its name goes below it. */
function wrap(text: string, columns: number): readonly string[] {
  if (textWidth(text) <= columns) return [text];
  const room = columns - HANGING_INDENT.length;
  if (!text.startsWith(' ') || text.split(' ').some((word) => textWidth(word) > room))
    return breakLine(text, columns);
  const [, name = text, description] = DESCRIBED_ROW.exec(text) ?? [];
  const rows = [...breakLine(name, room), ...(description === undefined ? [] : breakLine(description, room))];
  return rows.map((row, at) => (at === 0 ? row : HANGING_INDENT + row));
}

/** Breaks between words, and keeps the spaces that align tables. Only a word that is wider than a row is split. */
function breakLine(text: string, columns: number): readonly string[] {
  const rows: string[] = [];
  let [row, used] = ['', 0];
  for (const word of text.trimEnd().match(/ *[^ ]+/g) ?? []) {
    used += textWidth(word);
    if (used <= columns) row += word;
    else {
      const pieces = wrapText(word.trimStart(), columns);
      rows.push(...(row === '' ? [] : [row]), ...pieces.slice(0, -1));
      row = pieces.at(-1) ?? '';
      used = textWidth(row);
    }
  }
  return [...rows, row];
}
