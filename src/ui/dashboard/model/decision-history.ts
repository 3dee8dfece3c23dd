/** The throughput of a cluster: committed entries under Raft, chosen operations under Paxos, per second. */

const SECONDS_KEPT = 121;

export interface DecisionHistory {
  /** The clock time of the last count, in seconds. */
  readonly second: number;
  /** The total at the end of each second, the current second last. */
  readonly counts: readonly number[];
}

export const NO_DECISIONS: DecisionHistory = { second: 0, counts: [] };

/**
 * `decided`: the total; null before the first report. Time and totals never decrease: lower values count as
 * no change. The first total does not count as throughput, since it was reached earlier.
 */
export function recordDecisions(
  history: DecisionHistory,
  timeMs: number,
  decided: number | null,
): DecisionHistory {
  const second = Math.floor(timeMs / 1000);
  const last = history.counts.at(-1);
  if (decided === null) return history;
  if (last === undefined) return { second, counts: [decided] };
  const passed = Math.max(0, second - history.second);
  const highest = Math.max(last, decided);
  if (passed === 0 && highest === last) return history;
  const idle = Array.from({ length: Math.min(passed, SECONDS_KEPT) }, () => last);
  const counts = [...history.counts, ...idle].slice(-SECONDS_KEPT);
  counts[counts.length - 1] = highest;
  return { second: history.second + passed, counts };
}

/** Decisions per second, averaged over the last one to two seconds before `nowMs`. */
export function decisionsPerSecond({ second, counts }: DecisionHistory, nowMs: number): number {
  const now = counts.at(-1) ?? 0;
  const before = counts.at(-3) ?? counts[0] ?? now;
  const sinceMs = Math.min(counts.length - 1, 1) * 1000 + Math.max(0, nowMs - second * 1000);
  return sinceMs < 200 ? 0 : ((now - before) * 1000) / Math.max(1000, sinceMs);
}

/** Decisions in each of the last `count` whole seconds, oldest first; fewer if fewer are known. */
export function decisionsBySecond({ counts }: DecisionHistory, count: number): readonly number[] {
  const whole = counts.slice(0, -1);
  return whole
    .slice(1)
    .map((decided, position) => decided - (whole[position] ?? decided))
    .slice(-count);
}
