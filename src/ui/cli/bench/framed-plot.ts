/** A plot of columns with a scale at its left and labels below. */

import type { Colour, Paint } from '../../../base/text/paint.js';
import type { Glyphs } from '../../terminal/glyphs.js';
import { columnPlot, floorLine, type Label, labelLine } from '../../terminal/plot.js';

const ROWS = 5;
const LABEL_CHARACTERS = 10;

export interface PlotStyle {
  readonly colour: Colour;
  readonly glyphs: Glyphs;
  readonly paint: Paint;
}

/** `scale`: the text at the top, for the highest value. `labelOf`: the text below every `step`th column. */
export function framedPlot(
  values: readonly number[],
  { colour, glyphs, paint }: PlotStyle,
  scale: string,
  step: number,
  labelOf: (column: number) => string,
): string {
  const rows = columnPlot(values, ROWS, Math.max(...values, Number.MIN_VALUE), glyphs);
  const scaleAt = (row: number): string => (row === 0 ? scale : row === ROWS - 1 ? '0' : '');
  const lines = rows.map(
    (row, at) =>
      `${paint('dim', `${scaleAt(at).padStart(LABEL_CHARACTERS)} ${glyphs.axis}`)}${paint(colour, row)}\n`,
  );
  const labels: Label[] = [];
  for (let column = 0; column < values.length; column += step) labels.push({ column, text: labelOf(column) });
  const indent = ' '.repeat(LABEL_CHARACTERS + 1);
  const floor = paint('dim', `${indent}${glyphs.corner}${floorLine(values.length, step, glyphs)}`);
  const last = labelLine(labels, values.length + LABEL_CHARACTERS);
  return `${lines.join('')}${floor}\n${indent} ${last}\n`;
}
