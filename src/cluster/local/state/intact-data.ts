/** Which nodes still have their data, and what to do if those are no majority: then the others cannot be restored from them. */

import { UserError } from '../../../base/errors/user-error.js';
import { clusterOption } from '../../api/clusters.js';
import { recoverCommand } from '../../api/operation-commands.js';
import { readNodeLoss } from '../nodes/node-loss.js';
import { type ClusterRecord, isMajority, neededMembersOf } from '../registry/cluster-record.js';
import { checkDataFolders } from '../registry/data-folders.js';
import type { Home } from '../registry/home.js';
import { lastFatalLine, withoutRemovedVoters } from './can-start.js';

/** Codes of nodes that cannot start because their data is lost or damaged. */
export const LOST_DATA_CODES: ReadonlySet<string> = new Set(['DAMAGED_LOG', 'DATA_LOST', 'FILES_GONE']);

/** The nodes whose data is not known to be lost, new ones too. Does not read the data itself. */
export function intactMembers(home: Home, record: ClusterRecord): readonly string[] {
  return neededMembersOf(record).filter((id) => !hasLostData(home, record, id));
}

function hasLostData(home: Home, record: ClusterRecord, id: string): boolean {
  try {
    checkDataFolders(home, record, [id]);
    return LOST_DATA_CODES.has(String(lastFatalLine(home, record, id)?.fields.code));
  } catch (error) {
    // What this user may not read is not lost.
    if (error instanceof UserError) return error.code === 'DATA_LOST';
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
export function adviseOnLoss({ name }: ClusterRecord, candidates: readonly string[]): LossAdvice {
  const [first, second] = candidates;
  if (first === undefined) {
    const message = `No node of "${name}" has its data. Restore the data folders as the nodes left them, or start over without the data.`;
    return { message, command: `conclave down --wipe --keep-files${clusterOption(name)}` };
  }
  const data = second === undefined ? `what ${first} has` : `the newest data of ${candidates.join(', ')}`;
  const message = `Too few nodes are intact to restore the others from them. Restore the lost data folders as the nodes left them, or continue with ${data}.`;
  return { message, command: recoverCommand(name, second === undefined ? first : null) };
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
