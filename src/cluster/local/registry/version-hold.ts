/** Keeps the data of an earlier release readable by that release, until the user asks for an upgrade. */
import { join } from 'node:path';
import { attempt } from '../../../base/errors/user-error.js';
import { VERSION_HOLD_FILE } from '../../../contracts/configuration/configuration.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import { readClusterVersion } from '../../../server/wal/newer-data.js';
import { kindOf } from './cluster-kind.js';
import { type ClusterRecord, nodeDataFolder } from './cluster-record.js';
import type { Home } from './home.js';
import { writeWhole } from './write-whole.js';

/** Whether nodes of the installed release would raise the cluster version, and so shut out the release that wrote the data. */
export function hasEarlierData(home: Home, record: ClusterRecord): boolean {
  if (!kindOf(record).hasOwnData) return false;
  const version = storedVersion(home, record);
  // Version 1 has no file, so only the record tells such data from that of nodes that have not met yet.
  return version === 1 ? record.version === 1 : version < FORMATS.clusterVersion.version;
}

/** The highest cluster version in the data of the nodes. */
export function storedVersion(home: Home, record: ClusterRecord): number {
  return Math.max(...record.members.map(({ id }) => versionIn(home, nodeDataFolder(home, record, id))));
}

function versionIn(home: Home, dataFolder: string): number {
  // The start of the node reports data that is lost, unreadable or too new.
  return attempt(() => readClusterVersion(dataFolder, home.machine.listFolder(dataFolder))) ?? 1;
}

/** Applies to the nodes that start from now on. */
export function holdVersion(home: Home, record: ClusterRecord): void {
  if (hasEarlierData(home, record)) writeWhole(home, holdFile(home, record), '', { sync: 'nothing' });
}

/** Running nodes notice it too. */
export function releaseVersion(home: Home, record: ClusterRecord): void {
  home.machine.remove(holdFile(home, record));
}

function holdFile(home: Home, { name }: ClusterRecord): string {
  return join(home.clusterFolder(name), VERSION_HOLD_FILE);
}
