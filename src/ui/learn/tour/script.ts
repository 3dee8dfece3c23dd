/** The script of a guided tour: how it progresses, and what it says at each step. */
import type { ClusterState } from '../../dashboard/model/cluster-state.js';
import type { Remedies } from './instructions.js';

/** The width to which a tour wraps its paragraphs. */
export const TOUR_COLUMNS = 60;

export interface TourScript<Progress> {
  readonly start: Progress;
  after(progress: Progress, state: ClusterState): Progress;
  /**
   * What to say if the step from `before` to `after` is worth looking back on: the screen then stops there. One string per
   * line; null if it is not.
   */
  moment(before: Progress, after: Progress, state: ClusterState): readonly string[] | null;
  /** What the step waits for, such as `leader`; null if it waits for the viewer. */
  awaits(progress: Progress): string | null;
  readonly remedies: Remedies;
  /** Takes a key that the dashboard has no use for. */
  press?(key: string, progress: Progress): void;
  /** One string per line. */
  say(progress: Progress, state: ClusterState): readonly string[];
}
