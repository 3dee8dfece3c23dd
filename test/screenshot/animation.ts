/**
 * Draws a recorded terminal as an SVG that plays in a loop, without scripts. A mark is written once for each time that
 * it appears, however many frames it stays for. CSS shows and hides it.
 */
import type { ScreenCell } from '../ui/terminal/screen-cell.js';
import { drawn, type Group, type Mark, marksOf, usedRows } from './marks.js';
import { type Caption, windowOf } from './window.js';

export interface Frame {
  readonly cells: readonly (readonly ScreenCell[])[];
  readonly durationMs: number;
}

/**
 * Frames change so long before full multiples of their duration. Displays draw at those, and there rounding could show
 * two frames at once, or none.
 */
const LEAD_MS = 3.5;

interface Appearance {
  readonly mark: Mark;
  readonly fromMs: number;
  readonly untilMs: number;
}

function durationMsOf(frames: readonly Frame[]): number {
  return frames.reduce((sum, { durationMs }) => sum + durationMs, 0);
}

/** Without animations, and for readers who prefer reduced motion, the picture is the first frame. */
export function animationOf(frames: readonly Frame[], caption: Caption): string {
  const totalMs = durationMsOf(frames);
  const rows = Math.max(0, ...frames.map(({ cells }) => usedRows(cells)));
  const columns = Math.max(0, ...frames.flatMap(({ cells }) => cells.map((row) => row.length)));
  const appearances = appearancesIn(frames);
  const groups = groupsOf(appearances, totalMs);
  const lengths = new Set(appearances.map(({ fromMs, untilMs }) => untilMs - fromMs));
  return windowOf({ rows, columns }, caption, drawn(groups), styleOf([...lengths], totalMs));
}

function appearancesIn(frames: readonly Frame[]): readonly Appearance[] {
  const done: Appearance[] = [];
  let visible = new Map<string, { readonly mark: Mark; readonly fromMs: number }>();
  let timeMs = 0;
  const hideAllBut = (marks: ReadonlyMap<string, unknown>): void => {
    for (const [key, shown] of visible) if (!marks.has(key)) done.push({ ...shown, untilMs: timeMs });
  };
  for (const { cells, durationMs } of frames) {
    const marks = cells.flatMap(marksOf);
    const next = new Map(
      marks.map((mark) => {
        const key = `${mark.style} ${mark.svg}`;
        return [key, visible.get(key) ?? { mark, fromMs: timeMs }];
      }),
    );
    hideAllBut(next);
    visible = next;
    timeMs += durationMs;
  }
  hideAllBut(new Map());
  return done;
}

function groupsOf(appearances: readonly Appearance[], totalMs: number): readonly Group[] {
  const groups = new Map<string, Mark[]>();
  for (const { fromMs, mark, untilMs } of appearances) {
    const attributes = attributesOf(fromMs, untilMs - fromMs, totalMs);
    const marks = groups.get(attributes);
    if (marks === undefined) groups.set(attributes, [mark]);
    else marks.push(mark);
  }
  return [...groups].map(([attributes, marks]) => ({ attributes, marks }));
}

/** The delay is negative, so that each animation has been running since before the picture was opened. */
function attributesOf(fromMs: number, lengthMs: number, totalMs: number): string {
  if (lengthMs === totalMs) return '';
  const name = `class="t${lengthMs}"`;
  return fromMs === 0 ? name : `${name} style="animation-delay:${(fromMs - totalMs - LEAD_MS) / 1000}s"`;
}

function styleOf(lengthsMs: readonly number[], totalMs: number): string {
  const partial = lengthsMs.filter((lengthMs) => lengthMs < totalMs).sort((one, other) => one - other);
  return [
    // What is not in the first frame.
    'g[style]{visibility:hidden}',
    `g[class]{animation:${totalMs / 1000}s step-end ${-LEAD_MS / 1000}s infinite}`,
    '@media(prefers-reduced-motion:reduce){g[class]{animation-play-state:paused}}',
    ...partial.map((lengthMs) => {
      const end = Number(((100 * lengthMs) / totalMs).toFixed(6));
      return `@keyframes t${lengthMs}{0%{visibility:visible}${end}%,to{visibility:hidden}}g.t${lengthMs}{animation-name:t${lengthMs}}`;
    }),
  ].join('');
}
