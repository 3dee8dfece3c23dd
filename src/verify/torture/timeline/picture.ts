/**
 * What the page draws, as JSON that is embedded in it. Written by Node, read by the script in `page/`. All times are in
 * milliseconds since the start of the run.
 */

/** Numbered, to keep the file small. */
export const OUTCOMES = ['acknowledged', 'refused', 'unknown'] as const;

/**
 * An operation that is drawn by itself. `lane` and `node` are positions in the lists of the picture. The client is left out
 * if the lane is named after it.
 */
export type DrawnOperation = readonly [
  lane: number,
  node: number,
  invokedMs: number,
  tookMs: number,
  outcome: number,
  command: string,
  response: string,
  client?: string,
];

/** How many operations of a lane ended in a slice and are not drawn by themselves, by outcome. */
export type Remainder = readonly [lane: number, slice: number, ...counts: readonly number[]];

/** The operations that ended in a slice of time. */
export interface Slice {
  /** By outcome. */
  readonly counts: readonly number[];
  /** Of acknowledged operations: median, 99th percentile and maximum. Null if there were none. */
  readonly latencyMs: readonly [median: number, high: number, max: number] | null;
}

export interface Period {
  readonly text: string;
  readonly fromMs: number;
  readonly untilMs: number;
  /** Left out if any row will do. */
  readonly row?: number;
}

/** Where a cluster broke a promise. */
interface IncidentPlace {
  /** The moment from which on the responses contradict each other. */
  readonly atMs: number;
  /** The part of the run to show. */
  readonly fromMs: number;
  readonly untilMs: number;
  /** Positions in `operations`: those that contradict the others, and earlier ones on the same keys. */
  readonly contradicting: readonly number[];
  readonly related: readonly number[];
  /** The position of the change that the contradicting response misses. */
  readonly missed: number | null;
}

export interface Picture {
  /** Milliseconds since the epoch. */
  readonly startedAt: number;
  readonly endedMs: number;
  readonly nodes: readonly string[];
  /** From top to bottom, named after clients. */
  readonly lanes: readonly string[];
  /** Sorted by `invokedMs`. */
  readonly operations: readonly DrawnOperation[];
  /** Sorted by lane, then by slice. */
  readonly remainders: readonly Remainder[];
  readonly sliceMs: number;
  readonly slices: readonly Slice[];
  readonly faults: readonly Period[];
  readonly leaders: readonly Period[];
  readonly incidents: readonly IncidentPlace[];
}
