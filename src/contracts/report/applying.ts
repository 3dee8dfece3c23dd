/** A node that has committed entries left to apply, as after a restart with a long log. Its reads wait until it is done. */

/** Tools recognize the errors of such a node by these words. */
export const APPLYING = 'applying its log';

export interface Applying {
  /** The last entry that the node has applied. */
  readonly applied: number;
  /** The last entry that it has to apply. */
  readonly committed: number;
}

/** For example `applying its log (entry 120 of 1000)`. */
export function describeApplying({ applied, committed }: Applying): string {
  return `${APPLYING} (entry ${applied} of ${committed})`;
}
