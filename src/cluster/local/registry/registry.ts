/** Writes the registry of clusters: one file per cluster. */

import { join } from 'node:path';
import { UserError } from '../../../base/errors/user-error.js';
import { markStep } from '../../../base/system/step.js';
import { versionFor } from '../../../contracts/versions/formats.js';
import type { ClusterRecord } from './cluster-record.js';
import type { Home } from './home.js';
import { storedMembers } from './stored-members.js';
import { writeJson } from './write-whole.js';

/** Throws a `UserError` if the home folder cannot be written. The caller holds the operation lock. */
export function saveClusterRecord(home: Home, record: ClusterRecord): void {
  const { needsOption: _, operations = [], ...settled } = record;
  const { learners, members, proxy } = storedMembers(record.members);
  const saved = {
    ...settled,
    members,
    ...((learners.length > 0 || record.founders !== undefined) && { learners }),
    proxy,
    ...(operations.length > 0 && { operations }),
    version: versionFor('cluster', { ...record, proxy }),
  };
  markStep();
  writeJson(home, home.recordFile(record.name), saved);
  markStep();
}

/** Keeps commands on data from starting the cluster, because the user has taken over. Stopping must also work on a full disk. */
export function keepStopped(home: Home, record: ClusterRecord): ClusterRecord {
  const kept = { ...record, dev: undefined, isResting: undefined };
  try {
    if (record.dev || record.isResting) saveClusterRecord(home, kept);
  } catch (error) {
    if (!(error instanceof UserError) || !['DISK_FULL', 'DISK_READ_ONLY'].includes(error.code)) throw error;
  }
  return kept;
}

/**
 * Removes the cluster with its data, and folders that are empty afterwards. Deletes the record last, so that
 * a cluster that cannot be deleted completely stays registered.
 */
export function removeCluster(home: Home, name: string): void {
  const folder = home.clusterFolder(name);
  const record = home.recordFile(name);
  const parts = home.machine.listFolder(folder).map((part) => join(folder, part));
  const others = parts.filter((part) => part !== record);
  for (const path of [home.ephemeralFolder(name), home.sharedHistoryFile, ...others, folder])
    home.machine.remove(path);
  for (const folder of [home.clustersFolder, home.ephemeralClustersFolder])
    home.machine.removeIfEmpty(folder);
  home.machine.portClaims(home.clusterFolder(name)).removeAll();
}

/** Moves what a repair discards into `Home.asideFolder`. Returns its new path; null if it does not exist. */
export function setAside(home: Home, cluster: string | null, path: string, name: string): string | null {
  if (!home.machine.isThere(path)) return null;
  const folder = home.asideFolder(cluster);
  const place = join(folder, `${name}-${new Date(home.machine.wallMs()).toISOString().replaceAll(':', '')}`);
  home.machine.move(path, place);
  return place;
}

/** Like `removeCluster`, but keeps the files. Returns where. */
export function setClusterAside(home: Home, name: string): string {
  setAside(home, null, home.ephemeralFolder(name), `${name}-data`);
  const place = setAside(home, null, home.clusterFolder(name), name);
  removeCluster(home, name);
  return place ?? home.asideFolder(null);
}
