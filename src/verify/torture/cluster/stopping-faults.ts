/** Which faults end or freeze the processes of nodes. */

import { PLANNED_STOPS } from '../../../cluster/schedule/draw-schedule.js';
import type { FaultPeriod } from '../../../cluster/schedule/schedule.js';
import { findKind } from '../../../contracts/faults/catalogue.js';

type Named = Pick<FaultPeriod, 'text'>;

export function endsProcesses({ text }: Named): boolean {
  return findKind(firstWord(text))?.process === 'ends';
}

/** Whether the fault ends or freezes its nodes. Unless it has added them, they do nothing while it lasts. */
export function stopsNodes(fault: Named): boolean {
  return findKind(firstWord(fault.text))?.process !== undefined;
}

/** Such a fault begins with a drain, in which its nodes still serve and lead. */
export function isStopOrRestart({ text }: Named): boolean {
  return PLANNED_STOPS.includes(firstWord(text));
}

/** Whether the nodes that the fault ends drain first. */
export function isPlannedStop(fault: Named): boolean {
  return isStopOrRestart(fault) || firstWord(fault.text) === 'members';
}

/** Such nodes run until the fault ends. */
export function addsNodes({ text }: Named): boolean {
  return /^members add\b/i.test(text);
}

export function firstWord(text: string): string {
  return text.split(' ', 1)[0] ?? '';
}
