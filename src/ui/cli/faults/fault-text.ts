/** The output of `fault` commands. */

import { formatCount } from '../../../base/text/count.js';
import { durationText, formatUptime } from '../../../base/text/duration.js';
import { formatTable } from '../../../base/text/table.js';
import type { ClusterFault } from '../../../cluster/api/faults/fault-control.js';
import type { FaultPeriod } from '../../../cluster/schedule/schedule.js';
import { faultAt } from '../../../contracts/faults/fault-words.js';
import type { Repeats } from '../../../contracts/faults/repeats.js';

/** As in `f1: isolate leader (n2), for 10 s`. */
export function formatBegun({ evicted, id, nodes, sides, sinceMs, text, untilMs }: ClusterFault): string {
  if (evicted !== undefined) return `${formatEviction(text, evicted)}\n`;
  const end = untilMs === null ? '' : `, for ${durationText(untilMs - sinceMs)}`;
  return `${id}: ${faultWithNodes(text, nodes, sides)}${end}\n`;
}

/** Every node takes part in a partition, so only its sides say something: `partition leader (n2 | n1, n3)`. */
export function faultWithNodes(
  text: string,
  nodes: readonly string[],
  sides?: ClusterFault['sides'],
): string {
  if (sides !== undefined) return `${text} (${sidesText(sides)})`;
  return text.startsWith('partition ') ? text : faultAt(text, nodes);
}

function sidesText(sides: readonly (readonly string[])[]): string {
  return sides.map((side) => side.join(', ')).join(' | ');
}

export function formatEviction(text: string, keyCount: number): string {
  return `${text}: deleted ${formatCount(keyCount, 'key')}`;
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

export function repeatsText(repeats: Repeats): string {
  const sent = repeats.sent === 1 ? '1 struck write was' : `${repeats.sent} struck writes were`;
  return `${sent} sent again; ${repeats.applied === 0 ? 'none' : repeats.applied} applied twice.`;
}

/** `nodes`: the nodes whose faults were to end; null for all. */
export function formatHealed(faults: readonly ClusterFault[], nodes: readonly string[] | null): string {
  if (faults.length === 0) return `No faults to heal${nodes === null ? '' : ` at ${nodes.join(', ')}`}.\n`;
  return faults.map(({ id, text }) => `${id} healed: ${text}\n`).join('');
}

/** A line of a running schedule. `atMs`: since its start. */
export function formatStep(atMs: number, text: string): string {
  return `${(atMs / 1000).toFixed(1).padStart(7)} s  ${text}\n`;
}

export function formatPeriodEnd({ nodes, text, untilMs }: FaultPeriod): string {
  return formatStep(untilMs, `end of ${faultWithNodes(text, nodes)}`);
}
