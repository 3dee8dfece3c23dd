/** Arranges labelled periods in rows. */
import type { Period } from '../../picture.js';

/** The width of a character of any label, or slightly more. */
export const CHARACTER_PX = 7.3;
const GAP_PX = 10;

/** Where a period is drawn. */
export interface Slot {
  readonly row: number;
  /** Where its label must end: before the next period of the row. In pixels from the start of the run. */
  readonly endPx: number;
}

/**
 * Unless it has its own, each period gets the first row in which it touches neither a period nor a label. Without a free row, it gets the one that
 * is free soonest, and the label before it is shortened. Depends on the zoom, but not on what is visible, so that labels
 * stay in their rows while the chart moves.
 */
export function arrange(periods: readonly Period[], rowCount: number, pixelsPerMs: number): readonly Slot[] {
  const ends = Array.from({ length: rowCount }, () => Number.NEGATIVE_INFINITY);
  const rows = periods.map(({ fromMs, row: ownRow, text, untilMs }) => {
    if (ownRow !== undefined) return ownRow;
    const start = fromMs * pixelsPerMs;
    const free = ends.findIndex((end) => end + GAP_PX <= start);
    const row = free === -1 ? ends.indexOf(Math.min(...ends)) : free;
    ends[row] = Math.max(untilMs * pixelsPerMs, start + text.length * CHARACTER_PX);
    return row;
  });
  const next = ends.map(() => Number.POSITIVE_INFINITY);
  return rows
    .map((row, place) => ({ row, start: (periods[place]?.fromMs ?? 0) * pixelsPerMs }))
    .reverse()
    .map(({ row, start }) => {
      const endPx = (next[row] ?? Number.POSITIVE_INFINITY) - GAP_PX;
      next[row] = start;
      return { row, endPx };
    })
    .reverse();
}

/** As many words of the label as fit. `room` is a number of characters, and negative if the label would begin after its end. */
export function fittingLabel(text: string, room: number): string {
  const words = text.split(' ');
  let fitting = text;
  while (fitting.length > Math.max(0, room)) {
    words.pop();
    fitting = words.join(' ').replace(/,$/, '');
  }
  return fitting;
}
