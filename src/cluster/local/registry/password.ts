/** The password that clients of a cluster need. */
import { usageError } from '../../../base/errors/user-error.js';
import { clusterOption } from '../../api/clusters.js';
import type { ClusterRecord } from './cluster-record.js';

/** As a client sends it, one character per byte; null if the cluster has no password. */
export function clientPassword({ password }: ClusterRecord): string | null {
  return password ? Buffer.from(password, 'utf8').toString('latin1') : null;
}

/** The password can change only while no node runs, since a node keeps the one it was started with. */
export function withPassword(
  record: ClusterRecord,
  password: string | undefined,
  allDown: boolean,
): ClusterRecord {
  if (password === undefined || password === record.password) return record;
  if (allDown) return { ...record, password };
  throw usageError(
    'CLUSTER_DIFFERS',
    `The cluster "${record.name}" is running with ${record.password ? 'a different' : 'no'} password.`,
    `Take it down first (conclave down${clusterOption(record.name)}), then bring it up with the new one.`,
  );
}
