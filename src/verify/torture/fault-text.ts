/** Describes the faults of a run. */

import type { FaultPeriod } from '../../cluster/schedule/schedule.js';
import { processName } from '../../contracts/members/proxy-name.js';
import type { RunFault, TortureRun } from './run.js';

/** A fault often shows only after it has ended. */
const MATTERS_MS = 3000;

/** The faults that may have caused what happened in a period. */
export function faultsAround(
  { faults }: TortureRun,
  fromMs: number,
  untilMs: number,
): readonly FaultPeriod[] {
  return faults.filter((fault) => fault.fromMs <= untilMs && fault.untilMs >= fromMs - MATTERS_MS);
}

/** Such a fault has tested nothing that clients see. */
export function metNoRequest({ requests }: RunFault): boolean {
  return requests === 0;
}

/** For example `kill leader (n2)`. Names the nodes unless the text does, or all are concerned. */
export function formatFault(fault: FaultPeriod, run: TortureRun): string {
  const words = fault.text.split(/[ ,]/);
  if (fault.nodes.some((node) => words.includes(node) || words.includes(processName(node))))
    return fault.text;
  const isEveryNode = fault.nodes.length >= run.nodes.length;
  const selector = words.find((word) => /^leader(:\d+)?$/.test(word));
  const nodes = isEveryNode && selector !== undefined ? leadersAt(selector, fault.fromMs, run) : fault.nodes;
  return nodes.length === 0 || nodes.length >= run.nodes.length
    ? fault.text
    : `${fault.text} (${nodes.join(',\u00a0')})`;
}

/** A partition concerns all nodes, but its text may name the leader. */
function leadersAt(selector: string, atMs: number, { leaders }: TortureRun): readonly string[] {
  return leaders
    .filter(({ shard }) => selector === (shard === undefined ? 'leader' : `leader:${shard}`))
    .filter(({ fromMs, untilMs }) => fromMs <= atMs && atMs < untilMs)
    .map(({ leader }) => leader);
}
