/** Formats an event as a line: its time and a sentence. */

import { timeOfDay } from '../../../base/system/date-time.js';
import type { Paint } from '../../../base/text/paint.js';
import { visible } from '../../../base/text/printable.js';
import { describeEvent } from '../../../contracts/trace/describe-event.js';
import type { ClusterEvent } from '../../../contracts/trace/events.js';

/** Without a line break. */
export function formatEvent(event: ClusterEvent, paint: Paint): string {
  return `${paint('dim', timeOfDay(event.time))}  ${visible(describeEvent(event))}`;
}
