/** The output of `fault` commands. */

import { durationText, formatUptime } from '../../../base/text/duration.js';
import { formatTable } from '../../../base/text/table.js';
import type { ClusterFault } from '../../../cluster/api/faults/fault-control.js';
import { faultWithNodes, formatEviction, sidesText } from '../../../contracts/faults/fault-words.js';
import { repeatsText } from '../../../contracts/faults/repeats.js';

/** As in `f1: isolate leader (n2), for 10 s`. */
export function formatBegun({ evicted, id, nodes, sides, sinceMs, text, untilMs }: ClusterFault): string {
  if (evicted !== undefined) return `${formatEviction(text, evicted)}\n`;
  const end = untilMs === null ? '' : `, for ${durationText(untilMs - sinceMs)}`;
  return `${id}: ${faultWithNodes(text, nodes, sides)}${end}\n`;
}

export function formatFaults(faults: readonly ClusterFault[], nowMs: number): string {
  if (faults.length === 0) return 'No faults.\n';
  const hasStrikes = faults.some(({ strikes }) => strikes !== undefined);
  const table = formatTable(
    ['ID', 'FAULT', 'NODES', 'SINCE', 'ENDS IN', ...(hasStrikes ? ['STRIKES'] : [])].map((title) => ({
      title,
    })),
    faults.map(({ id, nodes, sides, sinceMs, strikes, text, untilMs }) => [
      id,
      text,
      sidesText(sides ?? [nodes]),
      formatUptime(nowMs - sinceMs),
      untilMs === null ? '-' : durationText(Math.max(0, untilMs - nowMs)),
      ...(hasStrikes ? [String(strikes ?? '-')] : []),
    ]),
  );
  return table + faults.map(formatRepeats).join('');
}

function formatRepeats({ id, repeats }: ClusterFault): string {
  return repeats === undefined || repeats.sent === 0 ? '' : `${id}: ${repeatsText(repeats)}\n`;
}

/** `nodes`: the nodes whose faults were to end; null for all. */
export function formatHealed(faults: readonly ClusterFault[], nodes: readonly string[] | null): string {
  if (faults.length === 0) return `No faults to heal${nodes === null ? '' : ` at ${nodes.join(', ')}`}.\n`;
  return faults.map(({ id, text }) => `${id} healed: ${text}\n`).join('');
}
