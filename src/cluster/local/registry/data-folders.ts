/**
 * Makes sure that a node starts only with its own, newest data. The other nodes rely on what a node has
 * voted, promised and acknowledged, which is on its disk (Raft, Figure 2; "Paxos Made Simple", section 2.5).
 * So a node that has run before must never start with an empty folder or an older copy. The registry counts
 * the runs of each node. The data folder and the log folder, which may be restored separately, each record
 * their node and its last run.
 *
 * A copy made during the last run passes for the original: nothing distinguishes them.
 */

import { join } from 'node:path';
import { attempt, UserError, withFileErrors } from '../../../base/errors/user-error.js';
import { tryParseJson } from '../../../base/text/json.js';
import { checkFormat, withFormatErrors } from '../../../contracts/versions/file-format.js';
import { BEGUN_FILE } from '../../../server/wal/begun.js';
import { damageRemedy, repairOf } from '../../../server/wal/damage-remedy.js';
import { refuseNewerData } from '../../../server/wal/newer-data.js';
import { clusterOption } from '../../api/clusters.js';
import { operationOf } from '../../api/operation.js';
import { kindOf } from './cluster-kind.js';
import { type ClusterRecord, nodeDataFolder, votingMembersOf } from './cluster-record.js';
import { readFaults } from './fault-files.js';
import type { Home } from './home.js';
import { forgetFalseLoss, hasFirstReleaseLog, hasUncountedRuns } from './migrations/first-release.js';
import { writeWhole } from './write-whole.js';

/** In the data folder and in the log folder. */
const OWNER_FILE = 'owner';

/** The last run that used a data folder, or why it is not usable. */
type Owner = number | 'missing' | 'another' | 'damaged';

/** The gateway to an attached cluster has none. */
function mustKeepData(record: ClusterRecord): boolean {
  return !record.ephemeral && kindOf(record).ownsNodes;
}

/**
 * Throws `DATA_LOST` if one of `ids` has run before and its data is missing or older than its last run.
 * Ephemeral clusters are not checked, since their data does not have to survive. Also throws like `refuseNewerNode`.
 */
export function checkDataFolders(home: Home, record: ClusterRecord, ids: readonly string[]): void {
  for (const id of ids) refuseNewerNode(home, record, id);
  if (!mustKeepData(record)) return;
  for (const id of ids) {
    const known = record.runs?.[id];
    if (known === undefined && !hasUncountedRuns(record, id)) continue;
    const folder = nodeDataFolder(home, record, id);
    const found = readOwner(home, folder, record, id);
    if (typeof found === 'string' || found < (known ?? 0)) throw dataLost(folder, record, id, found);
    if (known === undefined) continue;
    const logFound = readOwner(home, logFolderOf(folder), record, id);
    if (typeof logFound === 'number' && logFound >= known) continue;
    // The node itself reports a lost log, as long as its note that there was one still exists.
    if (logFound === 'missing' && home.machine.isThere(join(folder, BEGUN_FILE))) continue;
    throw dataLost(logFolderOf(folder), record, id, logFound);
  }
}

/**
 * Counts a new run of each of `ids` and returns the new record. The caller saves it before it starts them.
 * Throws like `checkDataFolders`.
 */
export function claimDataFolders(home: Home, record: ClusterRecord, ids: readonly string[]): ClusterRecord {
  checkDataFolders(home, record, ids);
  for (const id of ids) forgetFalseLoss(home, record, id);
  if (!mustKeepData(record)) return record;
  const runs = new Map(
    ids.map((id) => [id, nextRun(readOwner(home, nodeDataFolder(home, record, id), record, id))]),
  );
  // Write the folders before the registry, so that the node can still start after a crash in between.
  for (const [id, run] of runs) writeOwner(home, record, id, run);
  return { ...record, runs: { ...record.runs, ...Object.fromEntries(runs) } };
}

/**
 * The runs of all members according to their folders, for a registry that lost them. A member whose folder
 * has no valid owner file counts as having run, so its data counts as lost.
 */
export function runsOnDisk(home: Home, record: ClusterRecord): Readonly<Record<string, number>> {
  const runs = record.members.map(({ id }) => {
    const owner = readOwner(home, nodeDataFolder(home, record, id), record, id);
    return [id, typeof owner === 'number' ? owner : 1] as const;
  });
  return Object.fromEntries(runs.filter(([, run]) => run > 0));
}

/** Marks a new folder as that of the last run, for a node whose data is known to be lost. */
export function adoptDataFolder(home: Home, record: ClusterRecord, id: string): void {
  writeOwner(home, record, id, record.runs?.[id] ?? 0);
}

function dataLost(folder: string, record: ClusterRecord, id: string, found: Owner): UserError {
  const what = describeOwner(folder, id, found, record.runs?.[id] ?? 0);
  return new UserError(
    'DATA_LOST',
    `${what} A node that forgets what it ${kindOf(record).hasLeader ? 'voted and acknowledged' : 'promised'} can undo decisions of the cluster, so it was not started.`,
    remedy(record, id),
  );
}

function describeOwner(folder: string, id: string, found: Owner, runs: number): string {
  switch (found) {
    case 'missing':
      return `The data of ${id} is missing: ${folder} is not as the node left it.`;
    case 'another':
      return `The data of ${id} is missing: ${folder} belongs to another node.`;
    case 'damaged':
      return `${join(folder, OWNER_FILE)} is damaged, so it is unclear whether ${folder} has the data of ${id}.`;
    default:
      return `The data of ${id} is an old copy: ${folder} is from run ${found} of the node, but its last run was ${runs}.`;
  }
}

function remedy(record: ClusterRecord, id: string): string {
  const { engine } = record;
  const voterCount = votingMembersOf(record).length;
  const repair = repairOf(engine, voterCount);
  if (repair === null) return damageRemedy(engine, voterCount);
  return `Restore the folder as the node left it. If it is lost: conclave node ${repair} ${id}${clusterOption(record)}`;
}

function nextRun(owner: Owner): number {
  return typeof owner === 'number' ? owner + 1 : 1;
}

function logFolderOf(dataFolder: string): string {
  return join(dataFolder, 'log');
}

/** A log whose runs were not counted has no such file, or one without a run. It counts as that of run 0. */
function readOwner(home: Home, folder: string, record: ClusterRecord, id: string): Owner {
  const file = join(folder, OWNER_FILE);
  const uncounted = (): Owner => (hasFirstReleaseLog(home, folder) ? 0 : 'missing');
  const text = home.machine.readText(file);
  if (text === null) return uncounted();
  const match = /^(\S+) (\S+)(?: (\d+))?\n$/.exec(text);
  if (match === null) return 'damaged';
  // Until a recovery has prepared the folder, it names the former cluster.
  const isOfCluster = match[1] === record.clusterId || operationOf(record, 'recover')?.isPrepared === false;
  if (!isOfCluster || match[2] !== id) return 'another';
  return match[3] === undefined ? uncounted() : Number(match[3]);
}

function writeOwner(home: Home, record: ClusterRecord, id: string, run: number): void {
  const folder = nodeDataFolder(home, record, id);
  withFileErrors(home.folder, () => home.machine.makeFolder(home.nodeFolder(record.name, id)));
  for (const owned of [folder, logFolderOf(folder)])
    writeWhole(home, join(owned, OWNER_FILE), `${record.clusterId} ${id} ${run}\n`, { sync: 'folder' });
}

/** The tools must not start, repair or replace a node whose files a newer version wrote. Throws `DATA_TOO_NEW` or `HOME_TOO_NEW`. */
export function refuseNewerNode(home: Home, record: ClusterRecord, id: string): void {
  const file = home.nodeConfigurationFile(record.name, id);
  // It is about to be replaced, so one that is missing or damaged passes.
  checkFormat('node', file, tryParseJson(attempt(() => home.machine.readText(file)) ?? ''));
  readFaults(home, record.name, id);
  withFormatErrors(() => refuseNewerData(nodeDataFolder(home, record, id)));
}
