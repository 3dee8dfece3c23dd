/** Which faults end or freeze the processes of nodes. */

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

/** Such nodes run until the fault ends. */
export function addsNodes({ text }: Named): boolean {
  return /^members add\b/i.test(text);
}

export function firstWord(text: string): string {
  return text.split(' ', 1)[0] ?? '';
}
