/**
 * What a story of `conclave demo` consists of. There are two ways to show one: `run-demo.ts` performs the steps and prints
 * what happens, and `tour.ts` asks the viewer to perform them in the dashboard.
 */

import type { ClusterState } from '../../dashboard/model/cluster-state.js';
import type { CaptionKey } from '../../dashboard/source.js';
import type { DemoCluster } from './demo-cluster.js';
import type { Instructions } from './instructions.js';

/** The width to which a tour wraps its paragraphs. */
export const TOUR_COLUMNS = 60;

/** Where a tour is. A story adds what its later steps must remember. */
export interface Progress {
  readonly step: string;
}

/** The printed story leaves out a step without `perform`, and the tour does not count one without `caption`. */
interface Step<P extends Progress, Result> {
  /** Prints a title, acts on the cluster and prints what it has measured. Returns its fields of the JSON result. */
  perform?(demo: DemoCluster, earlier: Partial<Result>): Promise<Partial<Result>> | Promise<void>;
  /** What has happened, and then what the viewer should do. One string per line. */
  caption?(progress: P, how: Instructions, state: ClusterState): readonly string[];
  /** What `state` changes in the progress; null if nothing. Events complete a step, never a timer. */
  advance?(progress: P, state: ClusterState): Partial<P> | null;
  /** What the tour waits for, such as `leader`. Without it, the tour waits for the viewer. */
  readonly awaits?: string;
  /** The text with which the screen freezes when the step is complete. */
  moment?(state: ClusterState): readonly string[] | null;
  /** What a key does that the dashboard has no use for; null if nothing. */
  keyOf?(key: string): CaptionKey | null;
}

export interface Story<P extends Progress = Progress, Result = object> {
  readonly start: P;
  /** In the order in which they are told. */
  readonly steps: Readonly<Record<P['step'], Step<P, Result>>>;
  /** What the viewer must repair first, at any step. It replaces the step's instructions. */
  obstacle?(state: ClusterState, how: Instructions): string | null;
}
