/** Saves whether a cluster on etcd has parts. Earlier releases then refuse to start its nodes, but can still use those that run. */
import { versionFor } from '../../../contracts/versions/formats.js';
import { requireClusterRecord } from './cluster-record.js';
import type { Home } from './home.js';
import { saveClusterRecord } from './registry.js';
import { copyToNodes } from './restore-record.js';

/** The caller holds the operation lock. */
export function markParts(home: Home, cluster: string, hasParts: boolean): void {
  const record = { ...requireClusterRecord(home, cluster), hasParts: hasParts || undefined };
  // The record goes last, so that the next command repeats an interrupted change.
  copyToNodes(home, record, { version: versionFor('node', record), hasParts: record.hasParts });
  saveClusterRecord(home, record);
}
