/**
 * Finds processes and files that do not belong to the owner of the home folder, such as those of a command
 * run as root.
 */
import { lstatSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '../../../base/text/shell-word.js';
import { clusterOption } from '../../api/clusters.js';
import { findNodeProcesses } from '../../local/processes/process-table.js';
import { listClusterNames } from '../../local/registry/cluster-record.js';
import type { Home } from '../../local/registry/home.js';
import { listFolder } from '../../local/registry/presence.js';
import type { Problem } from './findings.js';

interface Owner {
  readonly uid: number;
  readonly gid: number;
}

/** How deep node data is nested: cluster, node, data, log, segment. */
const DEPTH_MAX = 4;

export function findForeignOwners(home: Home): readonly Problem[] {
  const owner = ownerOf(home.folder);
  if (owner === null) return [];
  const processes = findNodeProcesses(home);
  return listClusterNames(home).flatMap((cluster) => {
    const pids = processes
      .filter((found) => found.cluster === cluster)
      .map(({ identity }) => identity.pid)
      .filter((pid) => isForeign(`/proc/${pid}`, owner));
    const files = [home.clusterFolder(cluster), home.ephemeralFolder(cluster)].flatMap((folder) =>
      foreignFiles(folder, owner, DEPTH_MAX),
    );
    if (pids.length + files.length === 0) return [];
    return [{ finding: describe(home, cluster, owner, pids, files), repair: null }];
  });
}

function describe(
  home: Home,
  cluster: string,
  { uid, gid }: Owner,
  pids: readonly number[],
  files: readonly string[],
): Problem['finding'] {
  const more = files.length > 1 ? ` and ${files.length - 1} more` : '';
  const things = [
    ...pids.map((pid) => `process ${pid}`),
    ...files.slice(0, 1).map((file) => `${file}${more}`),
  ];
  const option = clusterOption(cluster);
  // A node that runs as another user keeps creating such files.
  const stop = pids.length === 0 ? '' : `sudo CONCLAVE_HOME=${home.folder} conclave down${option}; `;
  return {
    kind: 'foreign owner',
    cluster,
    message: `"${cluster}" has processes or files that do not belong to the owner of ${home.folder}: ${things.join(', ')}.`,
    remedy: null,
    command: `${stop}sudo chown -R ${uid}:${gid} ${shellWord(home.folder)}`,
  };
}

function foreignFiles(path: string, owner: Owner, depth: number): readonly string[] {
  const found = isForeign(path, owner) ? [path] : [];
  if (depth === 0 || !isFolder(path)) return found;
  return [...found, ...namesIn(path).flatMap((name) => foreignFiles(join(path, name), owner, depth - 1))];
}

/** A folder that this user may not list is itself a finding. */
function namesIn(folder: string): readonly string[] {
  try {
    return listFolder(folder);
  } catch {
    return [];
  }
}

function isForeign(path: string, owner: Owner): boolean {
  const found = ownerOf(path);
  return found !== null && found.uid !== owner.uid;
}

function isFolder(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** Null if the path does not exist, such as /proc on macOS. */
function ownerOf(path: string): Owner | null {
  return lstatSync(path, { throwIfNoEntry: false }) ?? null;
}
