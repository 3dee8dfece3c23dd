/** Finds node processes by their command line. Unlike files, the process table is always right. */

import { statSync } from 'node:fs';
import { attempt } from '../../../base/errors/user-error.js';
import { isContained } from '../../../base/process/namespaces.js';
import { identityOf, type ProcessIdentity, stateOf } from '../../../base/process/process-identity.js';
import { isTableRefused, systemTable } from '../../../base/process/table/system-table.js';
import { ENDPOINT, ENDPOINT_FILE } from '../registry/endpoint-file.js';
import { type Home, withoutLinks } from '../registry/home.js';
import { listFolder } from '../registry/presence.js';
import { readNodeProcess } from './node-files.js';

const NODE_COMMAND = /main\.js[\0 ](\/[^\0]*clusters)\/([^/]+)\/([^/]+)\/(\w+\.json)[\0\s]*$/;

export interface NodeProcess {
  readonly identity: ProcessIdentity;
  readonly cluster: string;
  readonly node: string;
}

/**
 * Every process that was started as a node of a cluster in this home folder, or as its `ENDPOINT`. Those in containers are left out:
 * they know themselves by other pids, and the same path may lead to another folder there.
 */
export function findNodeProcesses(home: Home): readonly NodeProcess[] {
  if (isTableRefused()) return findByFiles(home);
  return findByCommandLine(home).filter(({ identity }) => !isContained(identity.pid));
}

/** The nodes in containers below this process that have this very home folder under the same path. */
export function findContainedNodes(home: Home): readonly NodeProcess[] {
  if (process.platform !== 'linux') return [];
  return findByCommandLine(home).filter(
    ({ identity: { pid } }) => isContained(pid) && isSameFile(home.folder, `/proc/${pid}/root${home.folder}`),
  );
}

function findByCommandLine(home: Home): readonly NodeProcess[] {
  const found: NodeProcess[] = [];
  for (const { pid, line } of systemTable().commandLines()) {
    const place = parsePlace(home, line);
    const identity = place === null ? null : identityOf(pid);
    if (place !== null && identity !== null) found.push({ identity, ...place });
  }
  return found;
}

/** Without a process table, a node whose file is lost shows only by the lock of its folder, as one that runs out of sight. */
function findByFiles(home: Home): readonly NodeProcess[] {
  return listFolder(home.clustersFolder).flatMap((cluster) =>
    (attempt(() => listFolder(home.clusterFolder(cluster))) ?? []).flatMap((node) => {
      const identity = attempt(() => readNodeProcess(home, cluster, node));
      return identity && stateOf(identity) !== 'ended' ? { identity, cluster, node } : [];
    }),
  );
}

/** Parses the command line that `launch.ts` uses: `node …/main.js HOME/clusters/CLUSTER/NODE/node.json`. */
function parsePlace(home: Home, line: string): { cluster: string; node: string } | null {
  const [, folder, cluster, node, file] = NODE_COMMAND.exec(line) ?? [];
  if (folder === undefined || cluster === undefined || node === undefined) return null;
  if (file !== (node === ENDPOINT ? ENDPOINT_FILE : 'node.json')) return null;
  // Earlier releases did not resolve the links in the path of a new home folder.
  const isOfHome =
    folder === home.clustersFolder || withoutLinks(folder) === withoutLinks(home.clustersFolder);
  return isOfHome ? { cluster, node } : null;
}

function isSameFile(one: string, other: string): boolean {
  try {
    const [first, second] = [statSync(one), statSync(other)];
    return first.dev === second.dev && first.ino === second.ino;
  } catch {
    return false;
  }
}
