/** The list of clusters as a table. */

import { formatCount } from '../../../base/text/count.js';
import type { Paint } from '../../../base/text/paint.js';
import { toPrintableText } from '../../../base/text/printable.js';
import { formatTable } from '../../../base/text/table.js';
import type { ListedCluster } from '../../../cluster/api/clusters.js';
import { endpointState } from '../../../cluster/api/status.js';

export function formatClusters(clusters: readonly ListedCluster[], paint: Paint): string {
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
  return formatTable(
    columns,
    clusters.map((cluster) => [
      cluster.name,
      formatState(cluster, paint),
      `${cluster.running}/${cluster.nodes}`,
      cluster.engine ?? '-',
      formatPorts(cluster.ports),
      ...(hasEndpoints ? [String(cluster.endpoint?.port ?? '-')] : []),
      ...(hasProjects ? [toPrintableText(cluster.folder ?? '-')] : []),
      [
        ...(cluster.sharding ? [formatCount(cluster.sharding.shards, 'shard')] : []),
        ...(cluster.ephemeral ? ['ephemeral'] : []),
      ].join(', '),
    ]),
  );
}

function formatState(
  { endpoint, nodes, outOfSight, paused, problem, running }: ListedCluster,
  paint: Paint,
): string {
  if (problem !== null) return paint('red', problem);
  if (outOfSight) return paint('yellow', 'out of sight');
  if (running > 0 && endpoint?.reachable === false)
    return paint('red', `endpoint: ${endpointState(endpoint)}`);
  if (paused > 0) return paint('yellow', paused === nodes ? 'paused' : `${paused} paused`);
  if (running === 0) return paint('dim', 'stopped');
  return running === nodes ? paint('green', 'running') : paint('yellow', 'partly running');
}

/** `7401-7403` if consecutive, otherwise a list. */
function formatPorts(ports: readonly number[]): string {
  const [first] = ports;
  if (first === undefined) return '-';
  const isRun = ports.length > 1 && ports.every((port, position) => port === first + position);
  return isRun ? `${first}-${first + ports.length - 1}` : ports.join(',');
}
