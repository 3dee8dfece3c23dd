/**
 * Draws a sequence diagram as text, row by row: times at the left, then one lane per participant. A label stands inside its
 * arrow, else next to it, else on lines of its own.
 */
import { charactersOf, textWidth, wrapText, wrapWords } from './text-width.js';
import type { PaintTone, Tone } from './tones.js';

export type SequenceRow = { readonly label: string; readonly tone: Tone } & (
  | Arrow
  | { readonly type: 'note'; readonly lane: string }
  /** Text across all lanes. */
  | { readonly type: 'divider' }
);

interface Arrow {
  readonly type: 'arrow';
  readonly from: string;
  readonly to: string;
  readonly arrival: 'received' | 'notSent' | 'lost' | 'unknown';
}

export interface TonedText {
  readonly text: string;
  readonly tone: Tone;
}

export interface DiagramStyle {
  /** In columns. */
  readonly width: number;
  readonly isUnicode: boolean;
  readonly paint: PaintTone;
}

interface Layout {
  readonly lanes: readonly string[];
  /** The column of the first lane. */
  readonly indent: number;
  /** Room for text next to the last lane. */
  readonly margin: number;
  /** Shown in place of the lifeline. */
  readonly stateOf?: (lane: string) => TonedText;
}

const UNICODE = { shaft: '─', right: '▶', left: '◀', lost: '✗', lifeline: '│', note: '●' };
const ASCII = { shaft: '-', right: '>', left: '<', lost: 'x', lifeline: '|', note: '*' };
const LANE_WIDTH_MIN = 8;
const LANE_WIDTH_MAX = 26;

export class SequenceDiagram {
  readonly laneWidth: number;
  private readonly width: number;
  private readonly glyphs: typeof UNICODE;

  constructor(
    private readonly layout: Layout,
    private readonly style: DiagramStyle,
  ) {
    const gaps = layout.lanes.length - 1;
    const share = Math.floor((style.width - layout.indent - layout.margin) / Math.max(1, gaps));
    this.laneWidth = Math.max(LANE_WIDTH_MIN, Math.min(LANE_WIDTH_MAX, share));
    this.width = Math.max(style.width, layout.indent + gaps * this.laneWidth + LANE_WIDTH_MIN);
    this.glyphs = style.isUnicode ? UNICODE : ASCII;
  }

  header(timeTitle: string, titles: readonly string[] = this.layout.lanes): string {
    const cells: Cells = [];
    write(cells, 0, timeTitle, 'quiet');
    for (const [at, title] of titles.entries()) {
      write(cells, this.layout.indent + at * this.laneWidth, title, 'plain');
    }
    return painted(cells, this.style.paint);
  }

  /** Usually one line; more if the label does not fit. */
  draw(time: string, row: SequenceRow): readonly string[] {
    const { indent, lanes } = this.layout;
    const { paint } = this.style;
    const cells: Cells = [];
    write(cells, 0, time, 'quiet');
    if (row.type !== 'divider') {
      for (const lane of lanes) {
        const { text, tone } = this.lifelineOf(lane);
        write(cells, this.startOf(lane), text, tone);
      }
      const fits = row.type === 'arrow' ? this.drawArrow(cells, row) : this.drawNote(cells, row, row.lane);
      if (fits) return [painted(cells, paint)];
    }
    const room = this.width - indent;
    const rest = wrapWords(row.label, room).flatMap((text) => wrapText(text, room));
    if (row.type === 'divider') write(cells, indent, rest.shift() ?? '', row.tone);
    return [painted(cells, paint), ...rest.map((text) => ' '.repeat(indent) + paint(row.tone, text))];
  }

  private drawNote(cells: Cells, row: SequenceRow, lane: string): boolean {
    if (this.layout.stateOf === undefined) write(cells, this.startOf(lane), this.glyphs.note, row.tone);
    return this.labelBeside(cells, row, lane, lane);
  }

  private drawArrow(cells: Cells, row: SequenceRow & Arrow): boolean {
    const { from, to, label, tone } = row;
    const isRight = this.startOf(from) < this.startOf(to);
    const [left, right] = isRight ? [from, to] : [to, from];
    // An arrow touches a lifeline, but not a text.
    const gap = this.layout.stateOf === undefined ? 0 : 1;
    const start = this.endOf(left) + gap;
    const shaft = this.glyphs.shaft.repeat(Math.max(0, this.startOf(right) - gap - start - 1));
    const head = this.headOf(row, isRight);
    write(cells, start, isRight ? shaft + head : head + shaft, tone);
    const text = gap > 0 || textWidth(label) + 2 < shaft.length ? ` ${label} ` : label;
    const spare = shaft.length - textWidth(text);
    if (spare < 1) return this.labelBeside(cells, row, left, right);
    write(cells, start + Math.floor(spare / 2) + (isRight ? 0 : 1), text, tone);
    return true;
  }

  private headOf({ arrival }: Arrow, isRight: boolean): string {
    if (arrival === 'received') return isRight ? this.glyphs.right : this.glyphs.left;
    return arrival === 'unknown' ? '?' : this.glyphs.lost;
  }

  /** Writes the label after the lane `right`, or else before the lane `left`. False if it fits neither way. */
  private labelBeside(cells: Cells, { label, tone }: SequenceRow, left: string, right: string): boolean {
    const width = textWidth(label);
    const after = this.endOf(right) + 1;
    const column = after + width <= this.width ? after : this.startOf(left) - 1 - width;
    if (column < this.layout.indent) return false;
    for (const lane of this.layout.lanes) {
      const [start, end] = [this.startOf(lane), this.endOf(lane)];
      // A lifeline that touches the label would read as part of it.
      if (end >= column && start <= column + width) cells.fill(BLANK, start, end);
    }
    write(cells, column, label, tone);
    return true;
  }

  private lifelineOf(lane: string): TonedText {
    return this.layout.stateOf?.(lane) ?? { text: this.glyphs.lifeline, tone: 'quiet' };
  }

  private startOf(lane: string): number {
    return this.layout.indent + this.layout.lanes.indexOf(lane) * this.laneWidth;
  }

  private endOf(lane: string): number {
    return this.startOf(lane) + this.lifelineOf(lane).text.length;
  }
}

/** One per column. A wide character leaves the cell after it empty. */
type Cells = TonedText[];

const BLANK: TonedText = { text: ' ', tone: 'plain' };

function write(cells: Cells, column: number, text: string, tone: Tone): void {
  while (cells.length < column) cells.push(BLANK);
  let at = column;
  for (const character of charactersOf(text)) {
    const width = textWidth(character);
    for (let part = 0; part < width; part += 1)
      cells[at + part] = { text: part === 0 ? character : '', tone };
    at += width;
  }
}

function painted(cells: Cells, paint: PaintTone): string {
  let line = '';
  let run = '';
  for (const [at, { text, tone }] of cells.entries()) {
    run += text;
    if (cells[at + 1]?.tone === tone) continue;
    line += tone === 'plain' ? run : paint(tone, run);
    run = '';
  }
  return line.trimEnd();
}
