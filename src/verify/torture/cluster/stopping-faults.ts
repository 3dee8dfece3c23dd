/** Which faults end or freeze the processes of nodes. */

import type { FaultPeriod } from '../../../cluster/schedule/schedule.js';
import { findKind } from '../../../contracts/faults/catalogue.js';

type Named = Pick<FaultPeriod, 'text'>;

export function endsProcesses({ text }: Named): boolean {
  return findKind(firstWord(text))?.process === 'ends';
}

/** Whether the nodes do nothing while the fault lasts. */
export function stopsNodes(fault: Named): boolean {
  return findKind(firstWord(fault.text))?.process !== undefined;
}

export function firstWord(text: string): string {
  return text.split(' ', 1)[0] ?? '';
}
