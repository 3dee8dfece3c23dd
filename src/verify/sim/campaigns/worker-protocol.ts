/** The messages between a command of the simulator and its worker threads: plain data that can be copied. */

import type { RunResult } from '../driver/simulation.js';
import type { Plan } from '../plan.js';
import type { TimedLine, TranscriptOptions } from '../transcript/transcript-writer.js';
import type { Sighting } from '../transcript/watcher.js';

export interface RunTask {
  readonly plan: Plan;
  /** Name of a planted bug. */
  readonly bug: string | null;
  /** `watched`: reports for the dashboard. Null: only the outcome. */
  readonly transcript: TranscriptOptions | 'watched' | null;
}

export type RunOutcome = Omit<RunResult, 'plan'>;

/** Any number of `lines` and `sightings`, followed by `done` or `failed`. */
export type WorkerReply =
  | { readonly type: 'lines'; readonly lines: readonly TimedLine[] }
  | { readonly type: 'sightings'; readonly sightings: readonly Sighting[] }
  | { readonly type: 'done'; readonly outcome: RunOutcome }
  | { readonly type: 'failed'; readonly message: string };
