/** Makes this process a user of a cluster that rests without users, and wakes the cluster for it. */

import { hasCode } from '../../../base/errors/user-error.js';
import { startOwnProcess } from '../../../base/process/own-process.js';
import { retitledOrphans } from '../../../base/process/process-family.js';
import { builtFile } from '../../../base/system/built-file.js';
import type { Clusters, ClusterUse } from '../../api/clusters.js';
import { REDIS_PROGRAM } from '../../discovery/running-program.js';
import { findOutOfSight } from '../processes/out-of-sight.js';
import { findNodeProcesses } from '../processes/process-table.js';
import { readClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { RESTING_OPERATION, readLock, takeFreeLock, withOperationLock } from '../registry/operation-lock.js';
import { familyOf, findDaemons } from './daemons.js';
import { leaveCluster, otherUsers, userLock } from './dev-users.js';
import { OwnerWatchdog } from './owner-watchdog.js';

const LOCK_WAIT_MS = 5000;

/** The commands of a REPL share its lock. The key is the file of the lock. */
const held = new Map<string, { count: number; readonly watchdog: OwnerWatchdog }>();

/** See `Clusters.join`. */
export function joinCluster(home: Home, name: string): ClusterUse {
  const lock = userLock(name, process.pid);
  const leaving = (pid: number): readonly string[] => [
    builtFile('cli', 'leave-cluster.js'),
    home.folder,
    String(pid),
  ];
  const use = held.get(home.lockFile(lock)) ?? {
    count: 0,
    watchdog: new OwnerWatchdog(leaving(process.pid)),
  };
  if (use.count === 0) {
    use.watchdog.begin(name);
    try {
      takeFreeLock(home, lock, { process: home.machine.ownIdentity(), operation: 'use' });
    } catch (error) {
      use.watchdog.end();
      throw error;
    }
    held.set(home.lockFile(lock), use);
  }
  use.count += 1;
  return {
    leave: async () => {
      use.count -= 1;
      if (use.count > 0) return false;
      held.delete(home.lockFile(lock));
      try {
        const hasStopped = await leaveCluster(home, name, process.pid, { timeoutMs: LOCK_WAIT_MS });
        use.watchdog.end();
        return hasStopped;
      } catch (error) {
        if (!hasCode(error, 'CLUSTER_BUSY')) throw error;
        // The watchdog waits for as long as it takes.
        use.watchdog.cleanUp();
        return false;
      }
    },
    handOver: async (mark, awaitsClients) => {
      const record = readClusterRecord(home, name);
      if (!record?.dev?.stopsAfterLast || home.machine.isTableRefused()) return null;
      const marked = await familyOf(mark, []).find();
      // A Redis sets its title too, but is no client of the cluster.
      const unmarked = (await retitledOrphans()).flatMap(({ name = '', pid }) =>
        REDIS_PROGRAM.test(name) ? [] : pid,
      );
      const daemons = await findDaemons(home, record, familyOf(mark, unmarked));
      if ((awaitsClients ? daemons.running : daemons.clients).length === 0) return null;
      // As an argument, the mark does not make the keeper look like a daemon.
      const words = [...leaving(0), name, mark, ...daemons.running.map(String)];
      const { child, identity } = startOwnProcess(process.execPath, words);
      child.unref();
      if (identity === null) return null;
      takeFreeLock(home, userLock(name, identity.pid), { process: identity, operation: 'use' });
      return { ...daemons, marked };
    },
  };
}

/** See `Clusters.wake`. */
export async function wakeCluster(
  home: Home,
  ...[name, options, wanted]: Parameters<Clusters['wake']>
): Promise<ClusterUse> {
  const isJoined = held.has(home.lockFile(userLock(name, process.pid)));
  const use = joinCluster(home, name);
  try {
    const isChanging = readLock(home, name)?.owner?.operation === RESTING_OPERATION;
    if (isJoined || (!isChanging && !isResting(home, name))) return use;
    const keepsWaiting = (): boolean => options.isPatient;
    await withOperationLock(home, name, RESTING_OPERATION, { ...options, keepsWaiting }, async () => {
      // A cluster that runs out of sight needs no start, and its ports may be in reach.
      if (!isResting(home, name) || (await findOutOfSight(home, name)).size > 0) return;
      const { startLocked } = await import('../start/start-cluster.js');
      const { forNodesOnly } = await import('../start/project-edits.js');
      const request = { name, purpose: 'wake', wait: true, rollback: true } as const;
      const ofFile = forNodesOnly(await wanted?.(), readClusterRecord(home, name));
      await startLocked({ home }, { ...request, ...ofFile }, options);
    });
    return use;
  } catch (error) {
    await use.leave();
    throw error;
  }
}

/** That includes a cluster whose users have ended along with its nodes, as in a reboot. */
function isResting(home: Home, name: string): boolean {
  const record = readClusterRecord(home, name);
  if (record === null) return false;
  // Two commands that come together see each other, so only the lock that a crash has left shows them what has happened.
  const { isAnyRunning, staleLocks } = otherUsers(home, record, process.pid);
  const isUnused =
    record.isResting || (record.dev?.stopsAfterLast && (!isAnyRunning || staleLocks.length > 0));
  return Boolean(isUnused) && findNodeProcesses(home).every(({ cluster }) => cluster !== name);
}
