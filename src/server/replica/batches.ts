/** How a leader collects writes before it proposes them: on its own, or together with the other groups of its node. */

export interface BatchingGroup {
  /** How many entries of its newest batch are not committed. */
  undecided(): number;
  /** Schedules a turn of the group. */
  wake(): void;
}

/** See `Gathering`. */
export interface Batches<Write> {
  readonly isWaiting: boolean;
  /** Also schedules the turn in which the write may be due. */
  add(write: Write, bytes: number): void;
  takeDue(): readonly Write[];
  takeAll(): readonly Write[];
  started(size: number): void;
}
