/** Finds the processes of nodes by their command line. Unlike files, the process table is always right. */

import { readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { attempt } from '../../../base/errors/user-error.js';
import { isContained } from '../../../base/process/namespaces.js';
import { identityOf, type ProcessIdentity } from '../../../base/process/process-identity.js';
import { systemTable } from '../../../base/process/table/system-table.js';
import { ENDPOINT_FILE } from '../../../contracts/configuration/configuration.js';
import type { NodeProcess } from '../machine.js';
import { ENDPOINT } from '../registry/endpoint-file.js';

const NODE_COMMAND = /main\.js[\0 ](\/[^\0]*clusters)\/([^/]+)\/([^/]+)\/(\w+\.json)[\0\s]*$/;

/** A process in a container counts only if it has this very home folder under the same path. */
export function findServers(homeFolder: string, place: 'here' | 'in containers'): readonly NodeProcess[] {
  if (place === 'in containers' && process.platform !== 'linux') return [];
  const isInPlace = (pid: number): boolean =>
    place === 'here'
      ? !isContained(pid)
      : isContained(pid) && isSameFile(homeFolder, `/proc/${pid}/root${homeFolder}`);
  return systemTable()
    .commandLines()
    .flatMap(({ line, pid }) => {
      const names = parsePlace(join(homeFolder, 'clusters'), line);
      const identity = names && identityOf(pid);
      return names && identity && isInPlace(pid) ? { identity, ...names } : [];
    });
}

/** Parses the command line that `start-servers.ts` uses: `node …/main.js HOME/clusters/CLUSTER/NODE/node.json`. */
function parsePlace(clustersFolder: string, line: string): { cluster: string; node: string } | null {
  const [, folder, cluster, node, file] = NODE_COMMAND.exec(line) ?? [];
  if (folder === undefined || cluster === undefined || node === undefined) return null;
  if (file !== (node === ENDPOINT ? ENDPOINT_FILE : 'node.json')) return null;
  // A process that `down` must find may have been given a path with links.
  const isOfHome = folder === clustersFolder || withoutLinks(folder) === withoutLinks(clustersFolder);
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

export function ownIdentity(): ProcessIdentity {
  const identity = identityOf(process.pid);
  if (identity !== null) return identity;
  throw new Error('this process cannot find itself in the process table');
}

/** In this container if it has a count of its own, else on the machine. */
export function countMemoryKills(): number | undefined {
  for (const file of ['/sys/fs/cgroup/memory.events', '/proc/vmstat']) {
    const text = attempt(() => readFileSync(file, 'utf8')) ?? '';
    const count = /^oom_kill (\d+)$/m.exec(text)?.[1];
    if (count !== undefined) return Number(count);
  }
  return undefined;
}

/** A folder that does not exist yet gets the path that it will have once the first write has created it. */
export function withoutLinks(folder: string): string {
  try {
    return realpathSync(folder);
  } catch {
    const parent = dirname(folder);
    return parent === folder ? folder : join(withoutLinks(parent), basename(folder));
  }
}
