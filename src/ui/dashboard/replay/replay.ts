/** How to replay a simulated run. */

export interface Replay {
  /** The part to show, by the clock of the observations. */
  readonly fromMs: number;
  readonly toMs: number;
  /** The initial speed, in simulated seconds per second. */
  readonly speed: number;
  /** Whether it starts playing without a key press. */
  readonly isPlayedAtOnce: boolean;
  /** Resolves when the whole run has been observed; rejects if the simulation fails. */
  readonly complete: Promise<RunEnd>;
}

export interface RunEnd {
  /** The time of the violation, by the clock of the observations; null if there was none. */
  readonly violationMs: number | null;
  /** The result as a sentence. */
  readonly verdict: string;
}
