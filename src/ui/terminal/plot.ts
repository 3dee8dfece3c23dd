/**
 * Draws plots as text: a column for each span of time, a row for each step of the scale.
 */

import type { Colour, Paint } from '../../base/text/paint.js';
import type { Glyphs } from './glyphs.js';

/**
 * Returns the rows from top to bottom, with one character per value. 0 is an empty column, `max` a full one.
 */
export function columnPlot(
  values: readonly number[],
  rows: number,
  max: number,
  { levels }: Glyphs,
): readonly string[] {
  const steps = levels.length;
  const heights = values.map((value) =>
    value <= 0 ? 0 : Math.ceil((Math.min(value, max) / max) * rows * steps),
  );
  return fromTop(rows, (row) =>
    heights.map((height) => {
      const level = Math.min(steps, height - row * steps);
      return level <= 0 ? ' ' : (levels[level - 1] ?? ' ');
    }),
  );
}

/** One row, in which the highest value fills its character and 0 is blank. */
export function sparkline(values: readonly number[], glyphs: Glyphs): string {
  return columnPlot(values, 1, Math.max(...values, 1), glyphs).join('');
}

/** A point and the top of its stem. */
export interface Reach {
  readonly point: number;
  readonly top: number;
}

/** A logarithmic scale. */
export interface LogScale {
  readonly min: number;
  readonly max: number;
}

/**
 * Draws a point per column, with a stem up to its top, on a logarithmic scale. Null leaves a column blank.
 */
export function reachPlot(
  values: readonly (Reach | null)[],
  rows: number,
  scale: LogScale,
  { point, stem }: Glyphs,
): readonly string[] {
  return fromTop(rows, (row) =>
    values.map((value) => {
      if (value === null) return ' ';
      const low = rowOf(value.point, rows, scale);
      if (row === low) return point;
      return row > low && row <= rowOf(value.top, rows, scale) ? stem : ' ';
    }),
  );
}

/** The lowest value of each row of a logarithmic scale, from top to bottom. */
export function logLabels(rows: number, { min, max }: LogScale): readonly number[] {
  return Array.from({ length: rows }, (_, index) => min * (max / min) ** ((rows - 1 - index) / rows));
}

/** Counted from the bottom, starting at 0. */
function rowOf(value: number, rows: number, { min, max }: LogScale): number {
  const place = Math.log(Math.max(value, min) / min) / Math.log(max / min);
  return Math.min(rows - 1, Math.floor(place * rows));
}

function fromTop(rows: number, cells: (row: number) => readonly string[]): readonly string[] {
  return Array.from({ length: rows }, (_, index) => cells(rows - 1 - index).join(''));
}

export interface Axes {
  /** The columns before the first value: the scale, a space and the vertical axis. */
  readonly indent: number;
  readonly width: number;
  readonly tickColumns: number;
  readonly glyphs: Glyphs;
  readonly paint: Paint;
}

/** The rows of a plot between their axes. `scale`: a label for each row, or only the highest value of a scale from 0. */
export function withAxes(
  rows: readonly string[],
  scale: string | readonly string[],
  colour: Colour,
  axes: Axes,
): string {
  const { glyphs, indent, paint, tickColumns, width } = axes;
  const labels = typeof scale === 'string' ? [scale, ...rows.slice(2).fill(''), '0'] : scale;
  const lines = rows.map(
    (row, at) => paint('dim', `${labels[at]} ${glyphs.axis}`.padStart(indent)) + paint(colour, row),
  );
  const floor = Array.from({ length: width }, (_, at) =>
    at % tickColumns === 0 ? glyphs.tick : glyphs.rule,
  );
  return `${lines.join('\n')}\n${paint('dim', glyphs.corner.padStart(indent) + floor.join(''))}\n`;
}

/** The line below the horizontal axis. */
export function tickLabels(
  { indent, tickColumns, width }: Axes,
  labelOf: (column: number) => string,
): string {
  const labels: Label[] = [];
  for (let column = 0; column < width; column += tickColumns) labels.push({ column, text: labelOf(column) });
  return `${' '.repeat(indent)}${labelLine(labels, width + indent)}\n`;
}

export function timeLabel(ms: number): string {
  return `${Number((ms / 1000).toFixed(1))}s`;
}

export interface Label {
  readonly column: number;
  readonly text: string;
}

/**
 * Writes each text at its column. A text that would cross the end moves left; one that would touch another is
 * left out.
 */
export function labelLine(labels: readonly Label[], width: number): string {
  let line = '';
  for (const { column, text } of labels) {
    const start = Math.min(column, width - text.length);
    if (start < 0 || start < line.length + (line === '' ? 0 : 1)) continue;
    line = line.padEnd(start) + text;
  }
  return line;
}
