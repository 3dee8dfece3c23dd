/** Finds the processes of nodes, whether their files record them or not. */

import { attempt } from '../../../base/errors/user-error.js';
import { type ProcessIdentity, sameProcess } from '../../../base/process/process-identity.js';
import type { NodeProcess } from '../machine.js';
import type { Home } from '../registry/home.js';
import { readIfAllowed, readNodeProcess } from './node-files.js';

/**
 * Every process that was started as a node of a cluster in this home folder, or as its `ENDPOINT`. Those in containers are left out:
 * they know themselves by other pids, and the same path may lead to another folder there.
 */
export function findNodeProcesses(home: Home): readonly NodeProcess[] {
  return home.machine.isTableRefused() ? findByFiles(home) : home.machine.findServers(home.folder, 'here');
}

/** Without a process table, a node whose file is lost shows only by the lock of its folder, as one that runs out of sight. */
function findByFiles(home: Home): readonly NodeProcess[] {
  return home.machine.listFolder(home.clustersFolder).flatMap((cluster) =>
    (attempt(() => home.machine.listFolder(home.clusterFolder(cluster))) ?? []).flatMap((node) => {
      const identity = attempt(() => readNodeProcess(home, cluster, node));
      return identity && home.machine.stateOf(identity) !== 'ended' ? { identity, cluster, node } : [];
    }),
  );
}

/**
 * The running processes of each node, with the recorded one first. Throws `HOME_NOT_READABLE` if neither the
 * process table nor the file shows them.
 */
export function processesOf(
  home: Home,
  cluster: string,
  nodes: readonly string[],
): ReadonlyMap<string, readonly ProcessIdentity[]> {
  const running = findNodeProcesses(home).filter((found) => found.cluster === cluster);
  return new Map(
    nodes.map((node) => {
      const found = running.filter((one) => one.node === node).map((one) => one.identity);
      const onFile =
        found.length === 0 ? readNodeProcess(home, cluster, node) : readIfAllowed(home, cluster, node);
      const missing =
        onFile !== null &&
        home.machine.stateOf(onFile) !== 'ended' &&
        !found.some((one) => sameProcess(one, onFile));
      return [node, missing ? [onFile, ...found] : onFileFirst(found, onFile)];
    }),
  );
}

function onFileFirst(
  found: readonly ProcessIdentity[],
  onFile: ProcessIdentity | null,
): readonly ProcessIdentity[] {
  const isOnFile = (one: ProcessIdentity): boolean => onFile !== null && sameProcess(one, onFile);
  return [...found.filter(isOnFile), ...found.filter((one) => !isOnFile(one))];
}
