/**
 * What the files of nodes say about them, without reading all their data: whether they would start, and which still have their
 * data. If those are no majority, the others cannot be restored from them.
 */

import { join } from 'node:path';
import { UserError } from '../../../base/errors/user-error.js';
import { REMOVED_CODE } from '../../../contracts/configuration/configuration.js';
import { GROUP_ID, type GroupId } from '../../../protocols/consensus/types.js';
import { decodeLoss, greaterLoss, LOSS_FILE, type Loss } from '../../../server/wal/loss.js';
import { groupFolder } from '../../../server/wal/shared/group-folders.js';
import { clusterOption } from '../../api/clusters.js';
import type { LogLine } from '../../api/observer.js';
import { recoverCommand } from '../../api/operation-commands.js';
import { kindOf } from './cluster-kind.js';
import {
  type ClusterRecord,
  isMajority,
  neededMembersOf,
  nodeDataFolder,
  votingMembersOf,
  withVotes,
} from './cluster-record.js';
import { checkDataFolders } from './data-folders.js';
import type { Home } from './home.js';
import { isFalseLoss } from './migrations/first-release.js';
import { LogFileReader } from './node-log.js';

const LOG_BYTES_MAX = 64 * 1024;

/** Codes of nodes that cannot start because their data is lost or damaged. */
export const LOST_DATA_CODES: ReadonlySet<string> = new Set(['DAMAGED_LOG', 'DATA_LOST', 'FILES_GONE']);

/** The nodes whose data is not known to be lost, new ones too. Does not read the data itself. */
export function intactMembers(home: Home, record: ClusterRecord): readonly string[] {
  return neededMembersOf(record).filter((id) => !LOST_DATA_CODES.has(startFailure(home, record, id) ?? ''));
}

/** The code of the error with which the node would fail to start; null if none is known. */
function startFailure(home: Home, record: ClusterRecord, id: string): string | null {
  try {
    checkDataFolders(home, record, [id]);
    const fatal = lastFatalLine(home, record, id);
    return fatal === null ? null : String(fatal.fields.code);
  } catch (error) {
    // Its data is lost, or this user may not read it.
    if (error instanceof UserError) return error.code;
    throw error;
  }
}

/** What helps after a majority of the data was lost: whole sentences, and the command that they describe. */
export interface LossAdvice {
  readonly message: string;
  readonly command: string;
}

/** Whether `intact` can restore the others. A node that is being rebuilt has only a part of the data, and no vote. */
export function isIntactMajority(home: Home, record: ClusterRecord, intact: readonly string[]): boolean {
  const whole = intact.filter((id) => {
    try {
      return readNodeLoss(home, record, id)?.of !== 'disk';
    } catch (error) {
      if (error instanceof UserError) return true;
      throw error;
    }
  });
  return isMajority(withoutRemovedVoters(home, record), whole);
}

/** `candidates`: the nodes that may have the best copy. Of several, none is named, so that `recover` compares them. */
export function adviseOnLoss(record: ClusterRecord, candidates: readonly string[]): LossAdvice {
  const [first, second] = candidates;
  if (first === undefined) {
    const message = `No node of "${record.name}" has its data. Restore the data folders as the nodes left them, or start over without the data.`;
    return { message, command: `conclave down --wipe --keep-files${clusterOption(record)}` };
  }
  const data = second === undefined ? `what ${first} has` : `the newest data of ${candidates.join(', ')}`;
  const message = `Too few nodes are intact to restore the others from them. Restore the lost data folders as the nodes left them, or continue with ${data}.`;
  return { message, command: recoverCommand(record, second === undefined ? first : null) };
}

/** The same as a hint; null if a majority is intact. */
export function lossHint(
  home: Home,
  record: ClusterRecord,
  intact: readonly string[] = intactMembers(home, record),
): string | null {
  if (isIntactMajority(home, record, intact)) return null;
  const { command, message } = adviseOnLoss(record, intact);
  return `${message} Run: ${command}`;
}

/** False if the node is known to fail again. */
export function canStart(home: Home, record: ClusterRecord, id: string): boolean {
  return startFailure(home, record, id) === null;
}

/** The last line of a node's log if it is fatal: it says why the node exited. Null otherwise. */
export function lastFatalLine(home: Home, record: ClusterRecord, id: string): LogLine | null {
  const last = lastLines(home, record, id).at(-1);
  if (last?.level !== 'fatal' || isFalseLoss(home, record, id, last.message)) return null;
  // A taken port may be free again, and is checked separately.
  return last.fields.code === 'PORT_TAKEN' ? null : last;
}

/** The end of a node's log. */
export function lastLines(home: Home, record: ClusterRecord, id: string): readonly LogLine[] {
  const reader = new LogFileReader(home.machine, home.nodeLogFile(record.name, id), null, LOG_BYTES_MAX);
  return [...reader.next(), ...reader.rest()];
}

/** For counting majorities: the record still lists nodes that a client has removed, as with `RAFT REMOVE`. */
export function withoutRemovedVoters(home: Home, record: ClusterRecord): ClusterRecord {
  const removed = votingMembersOf(record).filter((id) => {
    try {
      return lastFatalLine(home, record, id)?.fields.code === REMOVED_CODE;
    } catch (error) {
      if (error instanceof UserError) return false;
      throw error;
    }
  });
  return withVotes(record, removed, false);
}

/** Null if it lost nothing. Throws `HOME_NOT_READABLE`, or `DAMAGED_FILE` if the note cannot be parsed. */
export function readNodeLoss(home: Home, record: ClusterRecord, id: string): Loss | null {
  // Every new replica of a shard begins as one that has lost its disk, which says nothing about the node.
  const ofGroups = [...readGroupLosses(home, record, id)].filter(
    ([group, { of }]) => group === GROUP_ID || of !== 'disk',
  );
  return ofGroups.reduce(
    (greatest, [, loss]) => greaterLoss(greatest, loss),
    readLossIn(home, nodeDataFolder(home, record, id), record, id),
  );
}

/** With shards, each group of a node recovers on its own, and has its own note. Throws like `readNodeLoss`. */
export function readGroupLosses(home: Home, record: ClusterRecord, id: string): ReadonlyMap<GroupId, Loss> {
  return new Map(
    kindOf(record).groups.flatMap((group) => {
      const loss = readLossIn(home, groupFolder(nodeDataFolder(home, record, id), group), record, id);
      return loss === null ? [] : [[group, loss] as const];
    }),
  );
}

export function readLossIn(home: Home, folder: string, record: ClusterRecord, id: string): Loss | null {
  const file = join(folder, LOSS_FILE);
  const text = home.machine.readText(file);
  if (text === null) return null;
  const loss = decodeLoss(text);
  if (loss !== null) return loss;
  throw new UserError('DAMAGED_FILE', `${file} is damaged.`, rebuildHint(record, id));
}

export function rebuildHint(record: ClusterRecord, id: string): string | null {
  return kindOf(record).hasSharedLog
    ? `Rebuild it: conclave node rebuild ${id}${clusterOption(record)}`
    : null;
}
