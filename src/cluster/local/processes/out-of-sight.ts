/**
 * Finds nodes that run out of sight: in another container or sandbox that shares the home folder. Their pids and ports mean nothing
 * here, so they would pass for crashed or silent nodes. The locks of their folders show that they are alive.
 */

import { attempt, UserError } from '../../../base/errors/user-error.js';
import { ownPidNamespace } from '../../../base/process/namespaces.js';
import { holdsSocketLock } from '../../../base/process/socket-lock.js';
import { isChild, setConfirmed } from '../../../base/process/unlisted-processes.js';
import { describeOutOfSight, OUT_OF_SIGHT_HINT } from '../../api/status.js';
import type { NodeProcess } from '../machine.js';
import { readClusterRecord } from '../registry/cluster-record.js';
import { ENDPOINT } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { type LockWait, withOperationLock } from '../registry/operation-lock.js';
import { type RecordedProcess, readIfAllowed } from './node-files.js';
import { refuseOldProcesses } from './old-processes.js';
import { findNodeProcesses, processesOf } from './process-table.js';

/** A node that has just been started takes this long at most to lock its folder. */
const LOCKING_MS_MAX = 3000;

/**
 * `hidden`: its process is not among those of this container, although its port may be in reach. `other network`: signals reach
 * its process, but connections do not.
 */
export type Distance = 'hidden' | 'other network';

/** The nodes that run out of sight, and the `ENDPOINT` if it does. It needs no record, since that may be lost. */
export async function findOutOfSight(home: Home, cluster: string): Promise<ReadonlyMap<string, Distance>> {
  const folders = [home.clusterFolder(cluster), home.ephemeralFolder(cluster)];
  const nodes = new Set(folders.flatMap((folder) => attempt(() => home.machine.listFolder(folder)) ?? []));
  const found = await outOfSightAmong(home, cluster, [...nodes].sort());
  return new Map([...found, ...containedNodes(home, cluster).map((node) => [node, 'hidden'] as const)]);
}

/** Like `findOutOfSight`, for certain nodes. It is cheap enough for polling, since it rarely needs the process table. */
export async function outOfSightAmong(
  home: Home,
  cluster: string,
  nodes: readonly string[],
): Promise<ReadonlyMap<string, Distance>> {
  const distances = await Promise.all(nodes.map((node) => distanceOf(home, cluster, node)));
  return new Map(nodes.flatMap((node, at) => (distances[at] ? [[node, distances[at]] as const] : [])));
}

/** Null if the node is in sight, or does not run. */
async function distanceOf(home: Home, cluster: string, node: string): Promise<Distance | null> {
  const onFile = readIfAllowed(home, cluster, node);
  if (onFile !== null && home.machine.stateOf(onFile) !== 'ended') return networkDistance(home, onFile);
  if (!(await holdsFolder(home, cluster, node))) {
    const mayBeContained = onFile !== null && onFile.pidNamespace !== ownPidNamespace();
    return mayBeContained && containedNodes(home, cluster).includes(node) ? 'hidden' : null;
  }
  const [seen] = attempt(() => processesOf(home, cluster, [node]).get(node)) ?? [];
  if (seen !== undefined) return networkDistance(home, seen);
  // A node that has ended since the first look is missing from the process table too.
  return (await holdsFolder(home, cluster, node)) ? 'hidden' : null;
}

/** The host of a container sees its processes, even those whose locks do not reach beyond their network. */
function containedNodes(home: Home, cluster: string): readonly string[] {
  return home.machine
    .findServers(home.folder, 'in containers')
    .flatMap((found) => (found.cluster === cluster ? found.node : []));
}

/** Throws `OUT_OF_SIGHT`. With `onlySignals`, another network is no obstacle, and a cluster whose sandbox is gone can still be stopped. */
export async function requireInSight(home: Home, cluster: string, onlySignals = false): Promise<void> {
  const distances = [...(await findOutOfSight(home, cluster)).values()];
  if (distances.includes('hidden') || (distances.length > 0 && !onlySignals))
    throw outOfSightError('OUT_OF_SIGHT', cluster);
  if (!home.machine.isTableRefused()) return;
  const processes = findNodeProcesses(home).filter((found) => found.cluster === cluster);
  await Promise.all(processes.map((found) => confirmPid(home, found)));
}

/** Without a process table, a node of another command gets signals only if its lock shows that the recorded pid is still its own. */
async function confirmPid(home: Home, { cluster, identity, node }: NodeProcess): Promise<void> {
  const { pid } = identity;
  if (isChild(pid)) return;
  const folders = lockedFolders(home, cluster, node);
  await home.machine.pollUntil({ timeoutMs: LOCKING_MS_MAX }, async () => {
    const holdsLock = (await Promise.all(folders.map((folder) => holdsSocketLock(folder, pid)))).includes(
      true,
    );
    setConfirmed(pid, holdsLock);
    return holdsLock || home.machine.stateOf(identity) === 'ended';
  });
}

export function outOfSightError(code: string, cluster: string): UserError {
  return new UserError(code, `${describeOutOfSight(cluster)}\nNothing was done.`, OUT_OF_SIGHT_HINT);
}

/**
 * Like `withOperationLock`, for everything that starts, stops or repairs nodes, or changes their files. Throws like `requireInSight`
 * and `refuseOldProcesses`.
 */
export function withNodesInSight<T>(
  home: Home,
  cluster: string,
  operation: string,
  wait: LockWait & { readonly onlySignals?: boolean; readonly takesOldProcesses?: boolean },
  work: () => Promise<T>,
): Promise<T> {
  return withOperationLock(home, cluster, operation, wait, async () => {
    await requireInSight(home, cluster, wait.onlySignals);
    // A record that cannot be read is for `work` to report or repair.
    const record =
      wait.onlySignals || wait.takesOldProcesses ? null : attempt(() => readClusterRecord(home, cluster));
    if (record) await refuseOldProcesses(home, record);
    return work();
  });
}

/** The file is for users who may not inspect the process. */
function networkDistance(home: Home, { network, pid }: RecordedProcess): Distance | null {
  const [own, other] = [
    home.machine.namespaceOf('self', 'net'),
    home.machine.namespaceOf(pid, 'net') ?? network,
  ];
  return own !== undefined && other !== undefined && own !== other ? 'other network' : null;
}

async function holdsFolder(home: Home, cluster: string, node: string): Promise<boolean> {
  return (await Promise.all(lockedFolders(home, cluster, node).map(home.machine.isLocked))).includes(true);
}

/** A running node has locked one of these. */
function lockedFolders(home: Home, cluster: string, node: string): readonly string[] {
  return node === ENDPOINT
    ? [home.nodeFolder(cluster, node)]
    : [true, false].map((isEphemeral) => home.dataFolder(cluster, node, isEphemeral));
}
