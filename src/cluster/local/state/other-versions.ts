/** Compares the versions that nodes report with the installed one. */

import { packageVersion } from '../../../base/system/package-version.js';
import type { NodeReport } from '../../../contracts/report/node-report.js';
import type { OtherVersion } from '../../api/upgrade.js';
import { kindOf, upgradeCommand } from '../registry/cluster-kind.js';
import type { ClusterRecord } from '../registry/cluster-record.js';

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
    const isNewer = version.localeCompare(installed, 'en', { numeric: true }) > 0;
    return {
      version,
      nodes: nodes.map(({ id }) => id),
      installed,
      command: isNewer ? null : upgradeCommand(record),
    };
  });
}
