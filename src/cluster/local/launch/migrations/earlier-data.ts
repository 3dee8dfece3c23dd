/** Nodes upgrade the data of an earlier release by themselves. This tells the user, who can then no longer go back to that release. */

import { attempt } from '../../../../base/errors/user-error.js';
import { packageVersion } from '../../../../base/system/package-version.js';
import { FORMATS, versionFor } from '../../../../contracts/versions/formats.js';
import { readClusterVersion } from '../../../../server/wal/newer-data.js';
import { describeDataUpgrade } from '../../../api/upgrade.js';
import { findNodeProcesses } from '../../processes/process-table.js';
import { kindOf } from '../../registry/cluster-kind.js';
import { type ClusterRecord, idsOf, nodeDataFolder } from '../../registry/cluster-record.js';
import type { Home } from '../../registry/home.js';
import { leaveNotice } from '../../registry/notices.js';
import { warnOfFractions } from './fraction-warning.js';

/** Whether nodes of the installed release would shut out the release that wrote the data. */
export function hasEarlierData(home: Home, record: ClusterRecord): boolean {
  if (kindOf(record).runsEtcd) return record.version < versionFor('cluster', record);
  if (!kindOf(record).hasOwnData) return !record.hasParts;
  const version = storedVersion(home, record);
  // Version 1 has no file. The nodes of a new cluster raise their version only once they have met.
  return version === 1 ? record.version === 1 : record.formed && version < FORMATS.clusterVersion.version;
}

/** Leaves the warnings on data that changes its meaning. Call it before nodes start, since they raise the version of the data. */
export function warnOfEarlierData(home: Home, record: ClusterRecord): void {
  if (kindOf(record).hasOwnData ? hasEarlierData(home, record) : !record.hasParts)
    warnOfFractions(home, record, storedVersion(home, record));
}

/** Returns the record to save before nodes start. */
export function admitEarlierData(home: Home, record: ClusterRecord): ClusterRecord {
  warnOfEarlierData(home, record);
  const admitted: ClusterRecord = kindOf(record).hasOwnData ? record : { ...record, hasParts: true };
  if (!hasEarlierData(home, record)) return admitted;
  // While other nodes run, the version rises only with the last one, and `upgrade` reports that.
  const isAlone = !findNodeProcesses(home).some(
    ({ cluster, node }) => cluster === record.name && idsOf(record).includes(node),
  );
  if (isAlone) leaveNotice(home, `Warning: ${describeDataUpgrade(record.name, packageVersion())}\n`);
  return admitted;
}

/** The highest cluster version in the data of the nodes. The start of a node reports data that is lost, unreadable or too new. */
function storedVersion(home: Home, record: ClusterRecord): number {
  const versions = record.members.map(({ id }) => {
    const folder = nodeDataFolder(home, record, id);
    return attempt(() => readClusterVersion(folder, home.machine.listFolder(folder))) ?? 1;
  });
  return Math.max(...versions);
}
