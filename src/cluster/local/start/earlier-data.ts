/** All that a start has to do with upgrades: new nodes upgrade the data of an earlier release, unless a command only wakes them. */

import { usageError } from '../../../base/errors/user-error.js';
import type { UpRequest } from '../../api/clusters.js';
import type { ClusterStatus } from '../../api/status.js';
import { kindOf } from '../registry/cluster-kind.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { markParts } from '../registry/parts-mark.js';
import { hasEarlierData, holdVersion, releaseVersion } from '../registry/version-hold.js';
import { informedGateways } from '../state/etcd-gateways.js';
import { otherEndpointVersions } from '../state/other-versions.js';
import { clusterStatus } from '../state/status.js';
import type { NodesOptions, RunningNodes } from './await-nodes.js';

/** Call it before the nodes start, and its result once they run. That tells whether earlier releases are shut out from now on. */
export function admitUpgrade(
  home: Home,
  record: ClusterRecord,
  { purpose }: UpRequest,
): (nodes: RunningNodes, options: NodesOptions) => Promise<boolean> {
  if (purpose === 'wake') {
    holdVersion(home, record);
    return async () => false;
  }
  const isEarlier = hasEarlierData(home, record);
  releaseVersion(home, record);
  return async (nodes, options) => {
    if (nodes.status.otherVersions?.length) return false;
    if (kindOf(record).hasOwnData || record.hasParts || !options.wait) return isEarlier;
    // 0.9.0 has stored parts on etcd without a mark, and only running gateways can tell.
    const gateways = await informedGateways(home, nodes.record, options);
    const hasParts = gateways.some(({ report }) => report.collections === 'parts');
    if (hasParts) markParts(home, record.name, true);
    return hasParts;
  };
}

/** Whether only the endpoint runs an earlier release. A start then replaces it, and otherwise leaves all processes to `upgrade`. */
export async function isEndpointLeftBehind(home: Home, record: ClusterRecord): Promise<boolean> {
  if (!otherEndpointVersions(home, record).some(({ command }) => command !== null)) return false;
  return (await clusterStatus(home, record)).otherVersions === undefined;
}

/** It is the node that answers a client of the endpoint, and one before 0.3 always calls itself a cluster. */
export function requireStandaloneNodes({
  cluster,
  otherVersions = [],
}: Pick<ClusterStatus, 'cluster' | 'otherVersions'>): void {
  const older = otherVersions.find(({ version }) => /^0\.[0-2]\./.test(version));
  if (older === undefined) return;
  throw usageError(
    'CLUSTER_DIFFERS',
    `The cluster "${cluster}" still runs conclave ${older.version} on ${older.nodes.join(', ')}, so it cannot become standalone yet.`,
    `Upgrade it first: ${older.command}`,
  );
}

/** Nodes of earlier releases may not tell a proxy what became of its writes, and their endpoint does not know it. */
export function requireOwnVersion({ cluster, otherVersions: [other] = [] }: ClusterStatus): void {
  if (other === undefined) return;
  throw usageError(
    'CLUSTER_DIFFERS',
    `The cluster "${cluster}" runs conclave ${other.version} on ${other.nodes.join(', ')}, so it cannot keep connections yet.`,
    other.command === null ? 'Install that version.' : `Upgrade it first: ${other.command}`,
  );
}
