/** Plots one engine over time: throughput and latency on the same axis, with the fault marked. */

import type { Paint } from '../../../base/text/paint.js';
import type { EngineRun } from '../../../verify/compare/engine-run.js';
import type { Series } from '../../../verify/compare/series.js';
import type { Glyphs } from '../../terminal/glyphs.js';
import {
  columnPlot,
  type Label,
  type LogScale,
  labelLine,
  logLabels,
  reachPlot,
  tickLabels,
  timeLabel,
  withAxes,
} from '../../terminal/plot.js';

const THROUGHPUT_ROWS = 5;
const LATENCY_ROWS = 6;
/** Width of the label before each row, with a space. */
export const LABEL_CHARACTERS = 8;
const TICKS_MAX = 10;

/** Shared by all engines, so their plots can be compared. */
export interface PlotScales {
  readonly operationsPerSecondMax: number;
  readonly latencyMs: LogScale;
}

export function scalesOf(all: readonly Series[]): PlotScales {
  const rates = all.flatMap(({ operationsPerSecond }) => operationsPerSecond);
  const highs = all.flatMap(({ maxMs }) => maxMs.filter((ms) => ms !== null));
  const lows = all.flatMap(({ medianMs }) => medianMs.filter((ms) => ms !== null));
  const min = Math.max(0.1, Math.min(...lows, 1));
  return {
    operationsPerSecondMax: Math.max(1, ...rates),
    latencyMs: { min, max: Math.max(10 * min, 1.01 * Math.max(0, ...highs)) },
  };
}

export function formatEnginePlot(
  run: EngineRun,
  series: Series,
  scales: PlotScales,
  glyphs: Glyphs,
  paint: Paint,
): string {
  const { operationsPerSecondMax, latencyMs } = scales;
  const width = series.operationsPerSecond.length;
  const throughput = columnPlot(series.operationsPerSecond, THROUGHPUT_ROWS, operationsPerSecondMax, glyphs);
  const reaches = series.medianMs.map((point, at) =>
    point === null ? null : { point, top: series.maxMs[at] ?? point },
  );
  const latency = reachPlot(reaches, LATENCY_ROWS, latencyMs, glyphs);
  const axes = { indent: LABEL_CHARACTERS, width, tickColumns: tickColumns(series, width), glyphs, paint };
  const latencyLabels = logLabels(LATENCY_ROWS, latencyMs).map(shortMs);
  return [
    `  ${paint('dim', 'operations per second')}\n`,
    withAxes(throughput, operationsPerSecondMax.toFixed(0), 'green', axes),
    `  ${paint('dim', `latency in ms, logarithmic: ${glyphs.point} median, ${glyphs.stem} up to the maximum`)}\n`,
    withAxes(latency, latencyLabels, 'cyan', axes),
    tickLabels(axes, (column) => timeLabel(column * series.bucketMs)),
    faultLine(run, series, width, glyphs, paint),
  ].join('');
}

/** Marks below the axis when the fault began and ended. */
function faultLine(
  { fault }: EngineRun,
  { bucketMs }: Series,
  width: number,
  glyphs: Glyphs,
  paint: Paint,
): string {
  if (fault === null) return '';
  const at = (ms: number, text: string): Label => ({
    column: Math.floor(ms / bucketMs),
    text: `${glyphs.pointer} ${text}`,
  });
  const labels = [at(fault.beganAtMs, `fault on ${fault.victim}`)];
  if (fault.liftedAtMs !== null) labels.push(at(fault.liftedAtMs, 'lifted'));
  return `${' '.repeat(LABEL_CHARACTERS)}${paint('red', labelLine(labels, width))}\n`;
}

/** A round number of columns. */
function tickColumns({ bucketMs }: Series, width: number): number {
  const steps = [1, 2, 5, 10, 20, 50, 100].map((factor) =>
    Math.max(1, Math.round((factor * 1000) / bucketMs)),
  );
  return steps.find((columns) => columns >= 6 && width / columns <= TICKS_MAX) ?? width;
}

function shortMs(ms: number): string {
  return ms < 10 ? ms.toFixed(1) : String(Math.round(ms));
}
