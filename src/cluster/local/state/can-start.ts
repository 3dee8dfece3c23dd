/** Checks whether a node that is down would start, without reading all its data. */

import { UserError } from '../../../base/errors/user-error.js';
import { REMOVED_CODE } from '../../../contracts/configuration/configuration.js';
import type { LogLine } from '../../api/watch.js';
import { LogFileReader } from '../logs/node-log.js';
import { type ClusterRecord, votingMembersOf } from '../registry/cluster-record.js';
import { checkDataFolders } from '../registry/data-folders.js';
import { isFalseLoss } from '../registry/first-release.js';
import type { Home } from '../registry/home.js';

const LOG_BYTES_MAX = 64 * 1024;

/** False if the node is known to fail again. */
export function canStart(home: Home, record: ClusterRecord, id: string): boolean {
  try {
    checkDataFolders(home, record, [id]);
    return lastFatalLine(home, record, id) === null;
  } catch (error) {
    // Its data is lost, or this user may not read it.
    if (error instanceof UserError) return false;
    throw error;
  }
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
  const reader = new LogFileReader(home.nodeLogFile(record.name, id), null, LOG_BYTES_MAX);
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
  return { ...record, learners: [...(record.learners ?? []), ...removed] };
}
