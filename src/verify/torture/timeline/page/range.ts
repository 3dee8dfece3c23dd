/** The part of the run that the page shows, and how it moves. Pure, so that it can be tested without a browser. */

/** In milliseconds since the start of the run. */
export interface Range {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Enough to see the shortest operations. */
const SHORTEST_MS = 0.5;

export function lengthOf({ fromMs, untilMs }: Range): number {
  return untilMs - fromMs;
}

/** Changes the length by `factor`. The moment `aroundMs` keeps its place on the screen, if the limits allow it. */
export function zoomed(range: Range, factor: number, aroundMs: number, whole: Range): Range {
  const lengthMs = Math.min(Math.max(lengthOf(range) * factor, SHORTEST_MS), lengthOf(whole));
  const share = (aroundMs - range.fromMs) / lengthOf(range);
  const fromMs = aroundMs - share * lengthMs;
  return within({ fromMs, untilMs: fromMs + lengthMs }, whole);
}

export function moved({ fromMs, untilMs }: Range, byMs: number, whole: Range): Range {
  return within({ fromMs: fromMs + byMs, untilMs: untilMs + byMs }, whole);
}

/** Moves the range into `whole`, and shortens it only if it is longer. */
export function within(range: Range, whole: Range): Range {
  const lengthMs = Math.min(lengthOf(range), lengthOf(whole));
  const fromMs = Math.min(Math.max(range.fromMs, whole.fromMs), whole.untilMs - lengthMs);
  return { fromMs, untilMs: fromMs + lengthMs };
}

/** A range on the way from one to another; `progress` goes from 0 to 1. Lengths change by equal factors, not amounts. */
export function between(from: Range, to: Range, progress: number): Range {
  const lengthMs = lengthOf(from) * (lengthOf(to) / lengthOf(from)) ** progress;
  const change = lengthOf(to) - lengthOf(from);
  const share = change === 0 ? progress : (lengthMs - lengthOf(from)) / change;
  const fromMs = from.fromMs + share * (to.fromMs - from.fromMs);
  return { fromMs, untilMs: fromMs + lengthMs };
}
