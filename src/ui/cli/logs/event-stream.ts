/** Follows the events of a cluster until it is interrupted. */

import type { FollowedEvents, Observer } from '../../../cluster/api/observer.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import type { ClusterEvent } from '../../../contracts/trace/events.js';
import { EventSieve, type EventTypes, isWanted } from './event-choice.js';

export interface StreamedEvents extends Pick<FollowedEvents, 'membersCheckMs'> {
  /** Null: all nodes, including those that join later. */
  readonly nodes: readonly string[] | null;
  /** Undefined: all events. */
  readonly shard?: ShardId | undefined;
  /** How many past events to show first. */
  readonly recentCount: number;
  /** Earlier events are left out. In milliseconds since the epoch. */
  readonly sinceMs?: number;
  readonly types: EventTypes;
}

/** Returns when `signal` is aborted. Rejects with a `ClientError` if a node can never be followed. */
export async function streamEvents(
  observer: Observer,
  { sinceMs = 0, types, ...options }: StreamedEvents,
  show: (event: ClusterEvent) => void,
  signal: AbortSignal,
): Promise<void> {
  const sieve = new EventSieve(types, show);
  const stream = await observer.followEvents({
    ...options,
    accepts: (event) => event.time >= sinceMs && isWanted(event, types),
    onEvent: (event) => sieve.add(event),
  });
  signal.addEventListener('abort', () => stream.close(), { once: true });
  if (signal.aborted) stream.close();
  await stream.ended;
  sieve.release();
}
