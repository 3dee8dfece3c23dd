/**
 * The input of the model. A live cluster and a replayed simulation produce the same kinds of observations.
 */

import type { Observation as Observed } from '../../../cluster/api/observation.js';
import type { ShardId } from '../../../contracts/shards/slots.js';

export type * from '../../../cluster/api/observation.js';

export type Observation =
  | Observed
  /** An action that the user has just started, as a sentence. */
  | { readonly type: 'attempt'; readonly timeMs: number; readonly text: string }
  /** A command of the prompt that changes the cluster has begun, or has failed. Its result is in the prompt's panel. */
  | { readonly type: 'command'; readonly timeMs: number; readonly text: string; readonly failed: boolean }
  /** The user has opened a shard, or closed it (null). */
  | { readonly type: 'opened'; readonly timeMs: number; readonly shard: ShardId | null }
  /** Observed of the replicas of the opened shard. */
  | { readonly type: 'ofShard'; readonly observation: Observation };
