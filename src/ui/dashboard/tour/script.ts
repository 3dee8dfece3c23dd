/** The script of a guided tour: how it progresses, and what it says at each step. */
import type { ClusterState } from '../model/cluster-state.js';

export interface TourScript<Progress> {
  readonly start: Progress;
  after(progress: Progress, state: ClusterState): Progress;
  /**
   * What to say if the step from `before` to `after` is worth looking back on: the screen then stops there. One string per
   * line; null if it is not.
   */
  moment(before: Progress, after: Progress, state: ClusterState): readonly string[] | null;
  /** One string per line. */
  say(progress: Progress, state: ClusterState): readonly string[];
}
