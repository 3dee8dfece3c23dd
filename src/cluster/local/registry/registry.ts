/** Writes the registry of clusters: one file per cluster. */

import { renameSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { attempt, UserError, withFileErrors } from '../../../base/errors/user-error.js';
import { makeFolder } from '../../../base/system/make-folder.js';
import { markStep } from '../../../base/system/step.js';
import { versionFor } from '../../../contracts/versions/formats.js';
import type { ClusterRecord } from './cluster-record.js';
import type { Home } from './home.js';
import { PortClaims } from './port-claims.js';
import { isThere, listFolder } from './presence.js';
import { remove } from './remove.js';
import { writeJson } from './write-whole.js';

/** Throws a `UserError` if the home folder cannot be written. The caller holds the operation lock. */
export function saveClusterRecord(home: Home, record: ClusterRecord): void {
  withFileErrors(home.folder, () => {
    makeFolder(home.clusterFolder(record.name));
    const { needsOption: _, operations = [], ...settled } = record;
    const saved = {
      ...settled,
      ...(operations.length > 0 && { operations }),
      version: versionFor('cluster', record),
    };
    markStep();
    writeJson(home.recordFile(record.name), saved);
    markStep();
  });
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
  const parts = listFolder(folder).map((part) => join(folder, part));
  const others = parts.filter((part) => part !== record);
  for (const path of [home.ephemeralFolder(name), ...others, folder]) {
    withFileErrors(path, () => remove(path));
  }
  for (const folder of [home.clustersFolder, home.ephemeralClustersFolder]) removeIfEmpty(folder);
  new PortClaims({ home, name }).removeAll();
}

/** Moves what a repair discards into `Home.asideFolder`. Returns its new path; null if it does not exist. */
export function setAside(home: Home, cluster: string | null, path: string, name: string): string | null {
  if (!isThere(path)) return null;
  const folder = home.asideFolder(cluster);
  const place = join(folder, `${name}-${new Date().toISOString().replaceAll(':', '')}`);
  withFileErrors(path, () => {
    makeFolder(folder);
    renameSync(path, place);
  });
  return place;
}

/** Like `removeCluster`, but keeps the files. Returns where. */
export function setClusterAside(home: Home, name: string): string {
  setAside(home, null, home.ephemeralFolder(name), `${name}-data`);
  const place = setAside(home, null, home.clusterFolder(name), name);
  removeCluster(home, name);
  return place ?? home.asideFolder(null);
}

/** Does nothing if the folder is not empty or does not exist. */
export function removeIfEmpty(folder: string): void {
  // It fails if the folder is not empty, or already removed.
  attempt(() => rmdirSync(folder));
}
