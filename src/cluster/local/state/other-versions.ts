/** Compares the versions of the nodes and the endpoint with the installed one. */

import { packageVersion } from '../../../base/system/package-version.js';
import type { NodeReport } from '../../../contracts/report/node-report.js';
import { isEarlierRelease } from '../../../contracts/versions/releases.js';
import type { OtherVersion } from '../../api/upgrade.js';
import { readIfAllowed } from '../processes/node-files.js';
import { kindOf, upgradeCommand } from '../registry/cluster-kind.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import { ENDPOINT } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';

export function otherVersionsOf(
  record: ClusterRecord,
  reports: readonly NodeReport[],
): readonly OtherVersion[] {
  const installed = packageVersion();
  const versions = new Set(reports.map(({ conclaveVersion }) => conclaveVersion));
  versions.delete(installed);
  return [...versions].map((version) => {
    // The reports of attached members all come from the gateway.
    const nodes = kindOf(record).ownsNodes
      ? reports.filter((one) => one.conclaveVersion === version)
      : record.members;
    return otherVersion(
      record,
      version,
      installed,
      nodes.map(({ id }) => id),
    );
  });
}

/**
 * The version that the endpoint runs; null if that is not on file. `isElsewhere`: it runs in another container, where its
 * process cannot be seen.
 */
export function endpointVersion(home: Home, cluster: string, isElsewhere = false): string | null {
  const onFile = readIfAllowed(home, cluster, ENDPOINT);
  if (onFile === null || (!isElsewhere && home.machine.stateOf(onFile) === 'ended')) return null;
  return onFile.release ?? null;
}

/** Whether the node, if it runs, was started by another release than the installed one. It need not answer for that. */
export function hasOtherRelease(home: Home, cluster: string, node: string): boolean {
  const onFile = readIfAllowed(home, cluster, node);
  return onFile !== null && onFile.release !== null && onFile.release !== packageVersion();
}

/** Empty unless the endpoint is known to run another version. */
export function otherEndpointVersions(
  home: Home,
  record: ClusterRecord,
  isElsewhere = false,
): readonly OtherVersion[] {
  const version = endpointVersion(home, record.name, isElsewhere);
  if (version === null) return [];
  const installed = packageVersion();
  return version === installed ? [] : [{ ...otherVersion(record, version, installed, []), endpoint: true }];
}

function otherVersion(
  record: ClusterRecord,
  version: string,
  installed: string,
  nodes: readonly string[],
): OtherVersion {
  return {
    version,
    nodes,
    installed,
    command: isEarlierRelease(installed, version) ? null : upgradeCommand(record),
  };
}
