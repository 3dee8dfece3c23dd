/** Looks up a cluster again that was opened earlier: its members may have changed since. */
import { UserError } from '../../../base/errors/user-error.js';
import { type ClusterRecord, readClusterRecord } from './cluster-record.js';
import type { Home } from './home.js';

/**
 * `known` itself if the cluster no longer exists, cannot be read, or was replaced by another one of the same name. So never save the
 * result, which could undo a change of the members.
 */
export function presentRecord(home: Home, known: ClusterRecord): ClusterRecord {
  try {
    const found = readClusterRecord(home, known.name);
    return found !== null && isSameCluster(found, known) ? found : known;
  } catch (error) {
    if (error instanceof UserError) return known;
    throw error;
  }
}

/** A recovered cluster has another ID, but continues with the data: see `recovered-cluster.ts`. */
export function isSameCluster(one: ClusterRecord, other: ClusterRecord): boolean {
  return one.clusterId === other.clusterId || one.createdMs === other.createdMs;
}
