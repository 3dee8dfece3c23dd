/**
 * Computes figures from the operations that clients recorded. Times are in milliseconds since the start of
 * the measurement.
 */
import type { Outcome } from '../workload/operation-log.js';

/** One operation of one client, with its outcome. */
export interface Completion {
  readonly client: number;
  readonly startedMs: number;
  readonly endedMs: number;
  readonly outcome: Outcome;
}

export interface LocatedCompletion extends Completion {
  /** The node that the client asked. */
  readonly node: string;
  readonly isRead: boolean;
}

export interface Window {
  readonly fromMs: number;
  readonly toMs: number;
}

/** A `fraction` of 0.5 gives the median. Null if there are no numbers. */
export function quantile(numbers: readonly number[], fraction: number): number | null {
  const sorted = [...numbers].sort((one, other) => one - other);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * fraction))] ?? null;
}

export interface Pace {
  readonly operationsPerSecond: number;
  /** For acknowledged operations; null if there were none. */
  readonly medianMs: number | null;
  readonly p99Ms: number | null;
}

/** For the operations acknowledged within the window. */
export function paceOf(completions: readonly Completion[], window: Window): Pace {
  const latencies = acknowledgedIn(completions, window).map(({ startedMs, endedMs }) => endedMs - startedMs);
  return {
    operationsPerSecond: (1000 * latencies.length) / (window.toMs - window.fromMs),
    medianMs: quantile(latencies, 0.5),
    p99Ms: quantile(latencies, 0.99),
  };
}

/** Sorted by the time of their acknowledgement. */
export function acknowledgedIn(
  completions: readonly Completion[],
  { fromMs, toMs }: Window,
): readonly Completion[] {
  return completions
    .filter(({ outcome, endedMs }) => outcome === 'acknowledged' && endedMs >= fromMs && endedMs < toMs)
    .sort((one, other) => one.endedMs - other.endedMs);
}

/**
 * The longest time between two acknowledgements, of any clients, that ends within the window. The time from
 * the last acknowledgement to the end of the window counts too. `completions` may start before the window.
 */
export function longestGapMs(completions: readonly Completion[], { fromMs, toMs }: Window): number {
  let longest = 0;
  let last = fromMs;
  for (const { endedMs } of acknowledgedIn(completions, { fromMs: Number.NEGATIVE_INFINITY, toMs })) {
    if (endedMs >= fromMs) longest = Math.max(longest, endedMs - last);
    last = endedMs;
  }
  return Math.max(longest, toMs - last);
}

/** The longest gap of any single client; null if there are no clients. */
export function longestGapOfAClientMs(
  completions: readonly Completion[],
  clients: readonly number[],
  window: Window,
): number | null {
  const gaps = clients.map((client) =>
    longestGapMs(
      completions.filter((each) => each.client === client),
      window,
    ),
  );
  return gaps.length === 0 ? null : Math.max(...gaps);
}

/**
 * The time after `sinceMs` until every client had an acknowledgement for an operation sent since; null if
 * that never happened.
 */
export function allServedAfterMs(
  completions: readonly Completion[],
  clients: readonly number[],
  sinceMs: number,
): number | null {
  const firsts = new Map<number, number>();
  // There may be millions of records, more than a call can have arguments.
  for (const { client, endedMs, outcome, startedMs } of completions) {
    if (outcome !== 'acknowledged' || startedMs < sinceMs) continue;
    firsts.set(client, Math.min(endedMs, firsts.get(client) ?? endedMs));
  }
  const last = Math.max(...clients.map((client) => firsts.get(client) ?? Number.POSITIVE_INFINITY));
  return Number.isFinite(last) ? last - sinceMs : null;
}
