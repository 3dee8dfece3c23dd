/** The parts of a revision that commands and the dashboard show alike. */
import { dateTime } from '../../base/system/date-time.js';
import type { Colour } from '../../base/text/paint.js';
import { describeMoment } from '../../cluster/api/past.js';
import type { Moment, Revision, RevisionEvent } from '../../contracts/past/past.js';
import { callText } from './call-text.js';

export function eventColour(event: RevisionEvent): Colour {
  if (event === 'created') return 'green';
  return event === 'changed' || event === 'swapped' ? 'yellow' : 'red';
}

/** The command on one line; empty for an expiry. */
export function causeText({
  command,
  event,
  within,
}: Pick<Revision, 'command' | 'within'> & Partial<Revision>): string {
  if (command === null) return event === 'changed' ? '(fields expired)' : '';
  return within === null ? callText(command) : `${callText(command)} (in a ${within})`;
}

export function momentText(moment: Moment): string {
  return describeMoment(moment, dateTime);
}
