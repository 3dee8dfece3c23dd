/**
 * What a story of `conclave demo` consists of. There are two ways to show one: `run-demo.ts` performs the steps and prints
 * what happens, and `tour.ts` asks the viewer to perform them in the dashboard.
 */

import type { BinaryString } from '../../../base/resp/reply.js';
import type { KeyUse } from '../../../cluster/api/key-use.js';
import type { ClusterState } from '../../dashboard/model/cluster-state.js';
import type { DemoCluster } from './demo-cluster.js';
import type { Instruction } from './instructions.js';

export interface Viewer {
  /** The key of the viewer's latest acknowledged write; null if none is known. */
  readonly key: BinaryString | null;
  /** If the dashboard is read-only, the cluster's name for commands in another shell. Null if it has a prompt. */
  readonly readonlyCluster: string | null;
}

/** Each text should fit a line of 80 columns, so that the nodes, their logs and an answer fit below the caption. */
export interface Scene extends Instruction {
  readonly happened: string;
}

/** A view is shown once for each step, so the viewer may then go elsewhere. */
export interface Cue {
  readonly step: string;
  readonly view: 'ring';
  /** It is marked unless the viewer has marked another. */
  readonly key: string;
}

/** Where a tour is. A story adds what its later steps must remember. */
export interface Progress {
  readonly step: string;
}

/** The printed story leaves out a step without `perform`, and the tour does not count one without `caption`. */
export interface Step<P extends Progress, Result> {
  /** Prints a title, acts on the cluster and prints what it has measured. Returns its fields of the JSON result. */
  perform?(demo: DemoCluster, earlier: Partial<Result>): Promise<Partial<Result>> | Promise<void>;
  /** What has happened, and then what the viewer should do. */
  caption?(progress: P, state: ClusterState, viewer: Viewer): Scene;
  /** What `state` changes in the progress; null if nothing. Events complete a step, never a timer. */
  advance?(progress: P, state: ClusterState, viewer: Viewer): Partial<P> | null;
  /** What the tour waits for, such as `leader`. Without it, the tour waits for the viewer. */
  readonly awaits?: string;
  /** How long that wait may take before the tour says so, if longer than an election. */
  readonly patienceMs?: number;
  /** The view that the caption speaks of. The dashboard shows it when the step begins. */
  readonly view?: Cue['view'];
  /** In place of `advance`: such a line at the prompt, at any time since the kill, leads to the next step. */
  readonly endsWith?: KeyUse['kind'];
}

export interface Story<P extends Progress = Progress, Result = object> {
  readonly start: P;
  /** The key of its examples, if that is not the usual one. */
  readonly key?: string;
  /** In the order in which they are told. Every story has a step `kill`, and ends with `done`. */
  readonly steps: Readonly<Record<P['step'], Step<P, Result>>>;
}
