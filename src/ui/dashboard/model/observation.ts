/**
 * The input of the model. A live cluster and a replayed simulation produce the same kinds of observations.
 */
import type { Observation as Observed } from '../../../cluster/api/observation.js';

export type * from '../../../cluster/api/observation.js';

/** Adds `attempt`: an action that the user has just started, as a sentence. */
export type Observation =
  | Observed
  | { readonly type: 'attempt'; readonly timeMs: number; readonly text: string };
