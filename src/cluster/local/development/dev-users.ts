/**
 * Stops a cluster that `dev` has started when its last user has ended. The users are in the cluster's record. They join and leave
 * under the operation lock, so no one joins a cluster that is being stopped.
 */

import { UserError } from '../../../base/errors/user-error.js';
import { type ProcessIdentity, stateOf } from '../../../base/process/process-identity.js';
import { builtFile } from '../../../base/system/built-file.js';
import type { UpRequest } from '../../api/clusters.js';
import { stopCluster } from '../down.js';
import { OwnerWatch } from '../ephemeral/owner-watch.js';
import { findNodeProcesses } from '../processes/process-table.js';
import { type ClusterRecord, readClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { type LockWait, ownIdentity, withOperationLock } from '../registry/operation-lock.js';
import { saveClusterRecord } from '../registry/registry.js';

const LOCK_WAIT_MS = 5000;

/** Adds this process to the users. Save the result before any node starts, so that a kill at any moment leaves none running. */
export function withDevUser(home: Home, record: ClusterRecord): ClusterRecord {
  const isRunning = findNodeProcesses(home).some(({ cluster }) => cluster === record.name);
  const users = [...otherUsers(record, process.pid), ownIdentity()];
  return { ...record, dev: { users, stopsAfterLast: !isRunning || record.dev?.stopsAfterLast === true } };
}

/** For a new cluster. Applications expect one address, and most of them a single Redis. */
export function withDevEndpoint(request: UpRequest, sharding: UpRequest['sharding']): UpRequest {
  if (!request.isForDev || request.endpoint !== undefined) return request;
  return { ...request, endpoint: true, standalone: request.standalone ?? sharding?.shards === undefined };
}

/** See `Clusters.whileUsing`. */
export async function whileUsing<T>(
  home: Home,
  name: string,
  work: () => Promise<T>,
  onStop: () => void,
): Promise<T> {
  const watch = new OwnerWatch([builtFile('cli', 'leave-cluster.js'), home.folder, String(process.pid)]);
  watch.begin(name);
  const leave = async (): Promise<void> => {
    try {
      if (await leaveCluster(home, name, process.pid, { timeoutMs: LOCK_WAIT_MS })) onStop();
      watch.end();
    } catch (error) {
      // The watch tries again when this process has ended, and waits for as long as it takes.
      if (!(error instanceof UserError) || error.code !== 'CLUSTER_BUSY') throw error;
    }
  };
  return work().finally(leave);
}

/** Returns whether it has stopped the cluster. Unlike `down`, it keeps the data of an ephemeral one. */
export async function leaveCluster(home: Home, name: string, pid: number, wait: LockWait): Promise<boolean> {
  if (!readClusterRecord(home, name)?.dev?.users.some((user) => user.pid === pid)) return false;
  return withOperationLock(home, name, 'dev', { ...wait, isOptional: true }, async () => {
    const record = readClusterRecord(home, name);
    if (record?.dev === undefined) return false;
    const users = otherUsers(record, pid);
    const stops = users.length === 0 && record.dev.stopsAfterLast;
    if (stops) await stopCluster(home, record);
    saveClusterRecord(home, { ...record, dev: users.length === 0 ? undefined : { ...record.dev, users } });
    return stops;
  });
}

/** The one that leaves is named, because a killed process can still look alive after its files are closed. */
function otherUsers({ dev }: ClusterRecord, pid: number): readonly ProcessIdentity[] {
  return (dev?.users ?? []).filter((user) => user.pid !== pid && stateOf(user) !== 'ended');
}
