/** The result of a benchmark, and the medians of its rounds. */
import type { LoadResult } from '../load/load-task.js';
import type { Costs } from './costs.js';

export interface Round {
  readonly load: LoadResult;
  readonly costs: Costs;
}

export interface SystemResult {
  readonly name: string;
  readonly description: string;
  /** What the load generator reaches with a server that only answers. */
  readonly generatorPerSecond: number;
  readonly rounds: readonly Round[];
}

/** Each figure is the median of all rounds; null if no round has it. */
export interface Medians {
  readonly requestsPerSecond: number | null;
  readonly p50Ms: number | null;
  readonly p90Ms: number | null;
  readonly p99Ms: number | null;
  readonly p999Ms: number | null;
  readonly maxMs: number | null;
  readonly cpuMicrosecondsPerRequest: number | null;
}

export function mediansOf({ rounds }: Pick<SystemResult, 'rounds'>): Medians {
  const of = (figure: (round: Round) => number | null | undefined): number | null =>
    median(rounds.map(figure).filter((value) => typeof value === 'number'));
  return {
    requestsPerSecond: of(({ load }) => load.requestsPerSecond),
    p50Ms: of(({ load }) => load.latency?.p50Ms),
    p90Ms: of(({ load }) => load.latency?.p90Ms),
    p99Ms: of(({ load }) => load.latency?.p99Ms),
    p999Ms: of(({ load }) => load.latency?.p999Ms),
    maxMs: of(({ load }) => load.latency?.maxMs),
    cpuMicrosecondsPerRequest: of(({ costs }) => costs.cpuMicrosecondsPerRequest),
  };
}

/** The round in the middle, by its rate. Its details are shown. */
export function typicalRound({ rounds }: SystemResult): Round | undefined {
  const sorted = [...rounds].sort((one, other) => one.load.requestsPerSecond - other.load.requestsPerSecond);
  return sorted[Math.floor((sorted.length - 1) / 2)];
}

/** Above this share of what it can send, the load generator may be what limits the rate. */
const GENERATOR_SHARE_MAX = 0.7;

export function isLimitedByGenerator(result: SystemResult): boolean {
  return (mediansOf(result).requestsPerSecond ?? 0) > GENERATOR_SHARE_MAX * result.generatorPerSecond;
}

/** Unlike a quantile by rank, it is not the higher one of two rounds. */
function median(numbers: readonly number[]): number | null {
  const sorted = [...numbers].sort((one, other) => one - other);
  const [lower, upper] = [sorted[Math.ceil(sorted.length / 2) - 1], sorted[Math.floor(sorted.length / 2)]];
  return lower === undefined || upper === undefined ? null : (lower + upper) / 2;
}
