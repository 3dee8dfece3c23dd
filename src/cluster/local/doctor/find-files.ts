/** Finds full disks, unfinished operations, and files that are damaged, missing or left over. */

import { accessSync, constants, statfsSync, statSync } from 'node:fs';
import { UserError, withFileErrors } from '../../../base/errors/user-error.js';
import { visible } from '../../../base/text/printable.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { clusterOption } from '../../api/clusters.js';
import { copiesKeys, describeUnfinished, finishingStep, type Operation } from '../../api/operation.js';
import { folderAside } from '../members/rebuild-node.js';
import { readNodeProcess } from '../processes/node-files.js';
import { findNodeProcesses } from '../processes/process-table.js';
import { removalCommand } from '../registry/cluster-kind.js';
import {
  listClusterNames,
  nodeDataFolder,
  readableRecords,
  readClusterRecord,
} from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { breakStaleLock, listLocks, readLock } from '../registry/operation-lock.js';
import { unfinishedOf } from '../registry/operations.js';
import { saveClusterRecord, setAside, setClusterAside } from '../registry/registry.js';
import { recordFromNodes } from '../registry/restore-record.js';
import { readSettings } from '../settings/settings.js';
import { repairSettings, settingsAside } from '../settings/settings-file.js';
import { type Problem, problemOfError, underLock } from './findings.js';

export function findStaleLocks(home: Home): readonly Problem[] {
  return listLocks(home)
    .filter((cluster) => readLock(home, cluster)?.stale === true)
    .map((cluster) => ({
      finding: {
        kind: 'stale lock',
        cluster,
        message: `"${cluster}" is still locked by a command that no longer runs.`,
        remedy: 'remove the lock',
      },
      repair: async () => {
        breakStaleLock(home, cluster);
      },
    }));
}

export function findDamage(home: Home): readonly Problem[] {
  const settings = examineFile(
    null,
    () => readSettings(home),
    () => ({
      remedy: `keep the valid settings, and save the original as ${settingsAside(home)}`,
      repair: () => repairSettings(home),
    }),
  );
  const clusters = listClusterNames(home).map((cluster) =>
    examineFile(
      cluster,
      () => readClusterRecord(home, cluster),
      () => restoring(home, cluster),
    ),
  );
  return [settings, ...clusters].flat();
}

/** How a damaged file is repaired. */
type Cure = Pick<Problem, 'repair'> & Pick<Problem['finding'], 'remedy' | 'command'>;

/** A file from a newer version, or of another user, is reported but not repaired. */
function examineFile(cluster: string | null, read: () => unknown, cure: () => Cure): readonly Problem[] {
  try {
    read();
    return [];
  } catch (error) {
    const isDamage = error instanceof UserError && (/^DAMAGED_/.test(error.code) || error.kind === 'usage');
    if (!isDamage) return [problemOfError(error, cluster)];
    const { repair, ...rest } = cure();
    return [{ finding: { kind: 'damaged file', cluster, message: error.message, ...rest }, repair }];
  }
}

function restoring(home: Home, cluster: string): Cure {
  const restored = recordFromNodes(home, cluster);
  if (restored === null)
    return {
      remedy: null,
      command: `mv ${shellWord(home.clusterFolder(cluster))} ${shellWord(`${home.asideFolder(null)}-${cluster}`)}`,
      repair: null,
    };
  return {
    remedy: 'restore it from the configuration of its nodes',
    repair: underLock(home, cluster, async () => {
      if (readableRecords(home).some(({ name }) => name === cluster)) return;
      setAside(home, cluster, home.recordFile(cluster), 'cluster.json');
      saveClusterRecord(home, restored);
    }),
  };
}

export function findLeftovers(home: Home): readonly Problem[] {
  const names = new Set([
    ...home.machine.listFolder(home.clustersFolder),
    ...home.machine.listFolder(home.ephemeralClustersFolder),
  ]);
  const registered = listClusterNames(home);
  const running = new Set(findNodeProcesses(home).map((found) => found.cluster));
  return [...names]
    .filter((name) => !registered.includes(name) && !running.has(name) && !hasLivingNode(home, name))
    .map((cluster) => ({
      finding: {
        kind: 'leftover data',
        cluster,
        message: `Files of an unregistered cluster "${cluster}" are left over.`,
        remedy: `move them to ${home.asideFolder(null)}`,
      },
      repair: underLock(home, cluster, async () => {
        // The cluster may have been created while this waited for the lock.
        if (!listClusterNames(home).includes(cluster)) setClusterAside(home, cluster);
      }),
    }));
}

/** Old data of nodes whose rebuild was interrupted before they had recovered. */
export function findUnfinishedRebuilds(home: Home): readonly Problem[] {
  return readableRecords(home)
    .filter(({ name }) => readLock(home, name)?.stale !== false)
    .flatMap((record) =>
      record.members.flatMap(({ id }) => {
        const aside = folderAside(nodeDataFolder(home, record, id));
        if (!home.machine.isThere(aside)) return [];
        const finding = {
          kind: 'leftover data',
          cluster: record.name,
          message: `The rebuild of ${id} was interrupted; its old data is still in ${aside}.`,
          remedy: null,
          command: `conclave node rebuild ${id}${clusterOption(record)}`,
        } as const;
        return [{ finding, repair: null }];
      }),
    );
}

/** The process table may hide the processes of other users, but their files show them. */
function hasLivingNode(home: Home, cluster: string): boolean {
  return home.machine.listFolder(home.clusterFolder(cluster)).some((node) => {
    const identity = readNodeProcess(home, cluster, node);
    return identity !== null && home.machine.stateOf(identity) !== 'ended';
  });
}

const MEBIBYTE = 1024 * 1024;
/**
 * With less free space than one segment of its log, a node rejects writes; several nodes may share the disk.
 */
const FULL_BYTES = 16 * MEBIBYTE;
const SHORT_BYTES = 128 * MEBIBYTE;

/** Returns at most one finding per disk. */
export function findFullDisks(home: Home): readonly Problem[] {
  const records = readableRecords(home);
  const folders = records.flatMap((record) =>
    record.members.map(({ id }) => nodeDataFolder(home, record, id)),
  );
  const byDisk = new Map<number, string>();
  for (const folder of [home.folder, ...folders].filter(home.machine.isThere)) {
    const disk = statSync(folder).dev;
    if (!byDisk.has(disk)) byDisk.set(disk, folder);
  }
  return [...byDisk.values()].flatMap(examineDisk);
}

function examineDisk(folder: string): readonly Problem[] {
  try {
    withFileErrors(folder, () => accessSync(folder, constants.W_OK));
    return describe(folder);
  } catch (error) {
    return [problemOfError(error, null)];
  }
}

function describe(folder: string): readonly Problem[] {
  const { bavail, bsize, files, ffree } = statfsSync(folder);
  const freeBytes = bavail * bsize;
  const hasNames = files === 0 || ffree > 0;
  if (freeBytes >= SHORT_BYTES && hasNames) return [];
  const left = `${Math.floor(freeBytes / MEBIBYTE)} MiB are free`;
  const isFull = freeBytes < FULL_BYTES || !hasNames;
  const message = isFull
    ? `The disk that holds ${folder} is full: ${hasNames ? left : 'no more files can be created'}. Nodes reject writes or cannot start.`
    : `The disk that holds ${folder} is nearly full: ${left}.`;
  const finding = {
    kind: isFull ? 'full disk' : 'nearly full disk',
    cluster: null,
    message,
    remedy: null,
    command: `df -h ${folder} (and free some space)`,
  } as const;
  return [{ finding, repair: null }];
}

/** Scripts know what these leave behind as stray nodes. */
const LEAVING_STRAYS: readonly Operation['kind'][] = ['node add', 'node replace', 'node remove'];

export function findUnfinished(home: Home): readonly Problem[] {
  return readableRecords(home).flatMap((record) =>
    unfinishedOf(home, record)
      .filter(({ pid }) => pid === null)
      .map((operation) => ({
        finding: {
          kind: LEAVING_STRAYS.includes(operation.kind) ? 'stray node' : 'unfinished operation',
          cluster: record.name,
          message:
            describeUnfinished(record.name, operation) +
            (copiesKeys(operation)
              ? ` ${finishingStep(operation)}, or keep the keys as they are with "doctor --abandon${clusterOption(record)}".`
              : ''),
          remedy: null,
          command: operation.command,
        },
        repair: null,
      })),
  );
}

/** Finds clusters whose checkout is gone. It may only have moved, or be on a disk that is not mounted, so there is no repair. */
export function findLostProjects(home: Home): readonly Problem[] {
  return readableRecords(home).flatMap((record): Problem[] => {
    const { name, project } = record;
    if (project === undefined || home.machine.isThere(project.folder)) return [];
    const message = [
      `"${name}" belongs to ${visible(project.folder)}, which no longer exists.`,
      `To keep its data: conclave up -c ${name} && conclave backup ${name}.backup -c ${name}`,
      `To load that in another checkout: conclave import ${name}.backup`,
      `To delete the cluster and its data: ${removalCommand(record)}`,
    ].join('\n       ');
    return [{ finding: { kind: 'missing project', cluster: name, message, remedy: null }, repair: null }];
  });
}
