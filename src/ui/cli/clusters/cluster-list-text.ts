/** The list of clusters as a table. */

import { formatCount } from '../../../base/text/count.js';
import type { Paint } from '../../../base/text/paint.js';
import { toPrintableText } from '../../../base/text/printable.js';
import { fitsWidth, formatFittingTable, formatTable } from '../../../base/text/table.js';
import { wrapText } from '../../../base/text/text-width.js';
import type { ListedCluster } from '../../../cluster/api/clusters.js';
import { endpointState } from '../../../cluster/api/status.js';

/** What a narrow terminal leaves out, in this order. */
const EXPENDABLE_COLUMNS = ['FOLDER', 'ENGINE', 'KIND', 'NODES', 'PORTS', 'ENDPOINT'];

/** If the folders do not fit beside their clusters, they stand below them. */
export function formatClusters(
  clusters: readonly ListedCluster[],
  paint: Paint,
  width = Number.POSITIVE_INFINITY,
): string {
  if (clusters.length === 0) return 'There are no clusters. Start one with: conclave up\n';
  const hasEndpoints = clusters.some(({ endpoint }) => endpoint !== undefined);
  const hasProjects = clusters.some(({ folder }) => folder !== undefined);
  const columns = [
    { title: 'CLUSTER' },
    { title: 'STATE' },
    { title: 'NODES', alignRight: true },
    { title: 'ENGINE' },
    { title: 'PORTS' },
    ...(hasEndpoints ? [{ title: 'ENDPOINT' }] : []),
    ...(hasProjects ? [{ title: 'FOLDER' }] : []),
    { title: 'KIND' },
  ];
  const rows = clusters.map((cluster) => [
    cluster.name,
    paint(stateOf(cluster).style, stateOf(cluster).text),
    `${cluster.running}/${cluster.nodes}`,
    cluster.engine ?? '-',
    formatPorts(cluster.ports),
    ...(hasEndpoints ? [String(cluster.endpoint?.port ?? '-')] : []),
    ...(hasProjects ? [toPrintableText(cluster.folder ?? '-')] : []),
    [
      ...(cluster.sharding ? [formatCount(cluster.sharding.shards, 'shard')] : []),
      ...(cluster.ephemeral ? ['ephemeral'] : []),
    ].join(', '),
  ]);
  const whole = formatTable(columns, rows);
  if (fitsWidth(whole, width)) return whole;
  const [titles, ...lines] = formatFittingTable(columns, rows, width, EXPENDABLE_COLUMNS).split('\n');
  const described = clusters.flatMap(({ folder }, at) => [
    lines[at],
    ...(folder === undefined ? [] : wrapText(toPrintableText(folder), Math.max(1, width - 2))).map(
      (part) => `  ${paint('dim', part)}`,
    ),
  ]);
  return `${[titles, ...described].join('\n')}\n`;
}

interface ListedState {
  readonly text: string;
  readonly style: 'dim' | 'green' | 'red' | 'yellow';
}

export function stateOf({
  endpoint,
  nodes,
  outOfSight,
  paused,
  problem,
  running,
}: ListedCluster): ListedState {
  if (problem !== null) return { style: 'red', text: problem };
  if (outOfSight) return { style: 'yellow', text: 'not visible' };
  if (running > 0 && endpoint?.reachable === false)
    return { style: 'red', text: `endpoint: ${endpointState(endpoint)}` };
  if (paused > 0) return { style: 'yellow', text: paused === nodes ? 'paused' : `${paused} paused` };
  if (running === 0) return { style: 'dim', text: 'stopped' };
  return running === nodes
    ? { style: 'green', text: 'running' }
    : { style: 'yellow', text: 'partly running' };
}

/** `7401-7403` if consecutive, otherwise a list. */
export function formatPorts(ports: readonly number[]): string {
  const [first] = ports;
  if (first === undefined) return '-';
  const isRun = ports.length > 1 && ports.every((port, position) => port === first + position);
  return isRun ? `${first}-${first + ports.length - 1}` : ports.join(',');
}
