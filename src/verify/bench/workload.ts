/** The work of a benchmark, which is the same for every system that is measured. */

export interface Workload {
  /** Connections. */
  readonly clients: number;
  /** Requests that a client sends before it waits for the replies. */
  readonly pipeline: number;
  readonly valueBytes: number;
  readonly keys: number;
  /** The share of requests that are puts, 0 to 1; all others are gets. */
  readonly putShare: number;
  /** Null: until `requests` are done. */
  readonly durationMs: number | null;
  /** Null: until the time is up. */
  readonly requests: number | null;
  /**
   * Requests are due at this rate, whether or not earlier ones were answered. Null: each client sends as soon
   * as it has its replies.
   */
  readonly ratePerSecond: number | null;
}
