/** The output of `down`. */

import { formatCount } from '../../../base/text/count.js';
import { clusterOption } from '../../../cluster/api/clusters.js';
import type { DownResult } from '../../../cluster/api/control.js';

export function formatDownResult(
  { cluster, nodes, setAside, wiped }: DownResult,
  option = clusterOption({ name: cluster }),
): string {
  const ended = nodes.filter((node) => node.outcome !== 'was not running');
  const killed = nodes.filter((node) => node.outcome === 'killed').map((node) => node.id);
  const what =
    ended.length === 0
      ? `Cluster "${cluster}" was not running.`
      : `Cluster "${cluster}" is down: ${formatCount(ended.length, 'node')} stopped.`;
  const remark =
    killed.length === 0 ? '' : `Killed because they did not stop in time: ${killed.join(', ')}.\n`;
  if (setAside !== undefined) return `${what}\n${remark}Its files were moved to ${setAside}\n`;
  const data = wiped ? 'Its data is deleted.' : 'Its data is kept. Start it again with: conclave up';
  return `${what}\n${remark}${data}${wiped ? '' : option}\n`;
}
