/** Finds what this user may not use: a closed home folder, and files and processes of other users. */
import { accessSync, constants, lstatSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { attempt, READ_HINT, systemErrorCode } from '../../../base/errors/user-error.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { clusterOption } from '../../api/clusters.js';
import { findNodeProcesses } from '../processes/process-table.js';
import { listClusterNames } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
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
      foreignFiles(home, folder, owner, DEPTH_MAX),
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
  const option = clusterOption(home.named(cluster));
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

function foreignFiles(home: Home, path: string, owner: Owner, depth: number): readonly string[] {
  // Every user can use the socket of a lock.
  const found = isForeign(path, owner) && !path.endsWith('.socket') ? [path] : [];
  if (depth === 0 || !isFolder(path)) return found;
  // A folder that this user may not list is itself a finding.
  const names = attempt(() => home.machine.listFolder(path)) ?? [];
  return [...found, ...names.flatMap((name) => foreignFiles(home, join(path, name), owner, depth - 1))];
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

/** Null if this user may enter the home folder, or if it does not exist. */
export function findClosedFolder({ folder }: Home): Problem | null {
  const closed = closedFolder(folder);
  if (closed === null) return null;
  const owner = statSync(closed).uid;
  const message = `You may not enter ${closed}, which belongs to ${nameOf(owner)}, so nothing in ${folder} can be checked.`;
  const command = commandFor(closed, owner);
  const advice = command === undefined ? ` ${READ_HINT}` : '';
  const finding = { kind: 'no permission', cluster: null, message: message + advice, remedy: null } as const;
  return { finding: { ...finding, command }, repair: null };
}

/** The outermost one: nothing inside it can be checked. */
function closedFolder(folder: string): string | null {
  const parent = dirname(folder);
  const above = parent === folder ? null : closedFolder(parent);
  return above ?? (isClosed(folder) ? folder : null);
}

function isClosed(folder: string): boolean {
  try {
    accessSync(folder, constants.X_OK);
    return false;
  } catch (error) {
    return systemErrorCode(error) === 'EACCES';
  }
}

function nameOf(uid: number): string {
  if (uid === process.getuid?.()) return 'you';
  return uid === 0 ? 'root' : `user ${uid}`;
}

/** Undefined if the folder rightly belongs to another user: its parent is not this user's either. */
function commandFor(closed: string, owner: number): string | undefined {
  const self = process.getuid?.();
  if (owner === self) return `chmod u+rwx ${closed}`;
  const { uid, gid } = statSync(dirname(closed));
  return uid === self ? `sudo chown -R ${uid}:${gid} ${closed}` : undefined;
}
