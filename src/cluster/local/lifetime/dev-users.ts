/**
 * Lets a cluster that `dev` has started rest when its last user has ended. Each user holds a lock of its own, so joining waits for no
 * operation. A user takes its lock and then looks at the operation lock, while a stop takes the operation lock and then looks for users.
 * So at least one of them sees the other.
 */

import { stateOf } from '../../../base/process/process-identity.js';
import { type ClusterRecord, readClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import {
  type LockWait,
  listLocks,
  readLock,
  releaseLock,
  withOperationLock,
} from '../registry/operation-lock.js';
import { saveClusterRecord } from '../registry/registry.js';
import { stopCluster } from './down.js';

/** The operation that stops a cluster for its rest, or starts it again. */
export const RESTING_OPERATION = 'dev';

/** No cluster can have this name. */
export function userLock(cluster: string, pid: number): string {
  return `.user-${pid}-${cluster}`;
}

/** Returns whether it has stopped the cluster. Unlike `down`, it keeps the data of an ephemeral one. */
export async function leaveCluster(home: Home, name: string, pid: number, wait: LockWait): Promise<boolean> {
  releaseLock(home, userLock(name, pid));
  const unused = (): ClusterRecord | null => {
    const record = readClusterRecord(home, name);
    return record?.dev?.stopsAfterLast && !hasOtherUsers(home, record, pid) ? record : null;
  };
  if (unused() === null) return false;
  return withOperationLock(home, name, RESTING_OPERATION, { ...wait, isOptional: true }, async () => {
    const record = unused();
    if (record === null) return false;
    const nodes = await stopCluster(home, record);
    // If no node was running, the user has stopped them, and they stay stopped.
    const rests = record.isResting || nodes.some(({ outcome }) => outcome !== 'was not running');
    saveClusterRecord(home, { ...record, dev: undefined, isResting: rests || undefined });
    return true;
  });
}

/** Also removes the locks of users that have ended. */
export function hasOtherUsers(home: Home, { dev, name }: ClusterRecord, pid: number): boolean {
  const isHeld = (lock: string): boolean => {
    const isStale = readLock(home, lock)?.stale;
    if (isStale) releaseLock(home, lock);
    return isStale === false;
  };
  const others = listLocks(home).filter((lock) => {
    const holder = Number(/^\.user-(\d+)-/.exec(lock)?.[1]);
    return holder !== pid && lock === userLock(name, holder) && isHeld(lock);
  });
  return others.length > 0 || (dev?.users ?? []).some((user) => stateOf(user) !== 'ended');
}
