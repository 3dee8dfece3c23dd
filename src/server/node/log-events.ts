/** Writes the events of a node to its log, as readable sentences. */
import { describeEvent } from '../../contracts/trace/describe-event.js';
import { isSample } from '../../contracts/trace/events.js';
import type { EventFeed } from './event-feed.js';
import type { NodeLog } from './node-log.js';

/** Logs all events except samples. */
export function logEvents(events: EventFeed, log: NodeLog): void {
  events.subscribe((event) => {
    if (!isSample(event)) log.info({ event: event.type, shard: event.shard }, describeEvent(event));
  });
}
