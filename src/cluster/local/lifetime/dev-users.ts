/**
 * Lets a cluster that `dev` has started rest when its last user has ended. Each user holds a lock of its own, so joining waits for no
 * operation. A user takes its lock and then looks at the operation lock, while a stop takes the operation lock and then looks for users.
 * So at least one of them sees the other.
 */

import { ownPidNamespace } from '../../../base/process/namespaces.js';
import { findOutOfSight } from '../processes/out-of-sight.js';
import { type ClusterRecord, readClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import {
  type LockWait,
  listLocks,
  RESTING_OPERATION,
  readLock,
  releaseLock,
  withOperationLock,
} from '../registry/operation-lock.js';
import { saveClusterRecord } from '../registry/registry.js';
import { stopCluster } from './down.js';

/** Linux has no pid of more than seven digits, and a number of fifteen digits is still exact. */
const [PID_LIMIT, NAMESPACE_LIMIT] = [1e7, 1e8];

/**
 * No cluster can have this name. Users in two containers may have the same pid, so it also has their namespace. Both form one number.
 */
export function userLock(cluster: string, pid: number): string {
  return `.user-${((ownPidNamespace() ?? 0) % NAMESPACE_LIMIT) * PID_LIMIT + pid}-${cluster}`;
}

/** Returns whether it has stopped the cluster. Unlike `down`, it keeps the data of an ephemeral one. */
export async function leaveCluster(home: Home, name: string, pid: number, wait: LockWait): Promise<boolean> {
  releaseLock(home, userLock(name, pid));
  const unused = (): ClusterRecord | null => {
    const record = readClusterRecord(home, name);
    if (record === null) return null;
    const { isAnyRunning, staleLocks } = otherUsers(home, record, pid);
    for (const lock of staleLocks) releaseLock(home, lock);
    return record.dev?.stopsAfterLast && !isAnyRunning ? record : null;
  };
  if (unused() === null) return false;
  return withOperationLock(home, name, RESTING_OPERATION, { ...wait, isOptional: true }, async () => {
    const record = unused();
    // Nodes in another container go on until one of their users there leaves.
    if (record === null || [...(await findOutOfSight(home, name)).values()].includes('hidden')) return false;
    const nodes = await stopCluster(home, record);
    // If no node was running, the user has stopped them, and they stay stopped.
    const rests = record.isResting || nodes.some(({ outcome }) => outcome !== 'was not running');
    saveClusterRecord(home, { ...record, dev: undefined, isResting: rests || undefined });
    return true;
  });
}

/** The users other than `pid`: whether any runs, and the locks of those that have ended without leaving. */
export function otherUsers(
  home: Home,
  { name }: ClusterRecord,
  pid: number,
): { readonly isAnyRunning: boolean; readonly staleLocks: readonly string[] } {
  const locks = listLocks(home).flatMap((lock) => {
    return /^\.user-\d+-(.*)$/.exec(lock)?.[1] === name && lock !== userLock(name, pid)
      ? { lock, isStale: readLock(home, lock)?.stale }
      : [];
  });
  return {
    isAnyRunning: locks.some(({ isStale }) => isStale === false),
    staleLocks: locks.flatMap(({ isStale, lock }) => (isStale ? lock : [])),
  };
}
