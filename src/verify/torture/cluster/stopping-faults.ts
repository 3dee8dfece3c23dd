/** Which faults end or freeze the processes of nodes. */
import type { FaultPeriod } from '../../../cluster/schedule/schedule.js';

/** By the first word of the fault. A node stops by itself if its disk fails. */
const ENDING: readonly string[] = ['kill', 'stop', 'restart', 'failing-disk'];

type Named = Pick<FaultPeriod, 'text'>;

export function endsProcesses({ text }: Named): boolean {
  return ENDING.includes(firstWord(text));
}

/** Whether the nodes do nothing while the fault lasts. */
export function stopsNodes(fault: Named): boolean {
  return endsProcesses(fault) || firstWord(fault.text) === 'pause';
}

export function firstWord(text: string): string {
  return text.split(' ', 1)[0] ?? '';
}
