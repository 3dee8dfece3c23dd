/**
 * Recognizes what release 2cb29b9 left in a node's folder. The next release, 7a08f8db, mistook its durable marks for damage:
 * it replaced them and noted a loss, although nothing was lost. The data no longer shows that, but the node's log file does.
 */
import { join } from 'node:path';
import { BEGUN_FILE } from '../../../../server/wal/begun.js';
import { SEGMENT_SUFFIX } from '../../../../server/wal/log/segment-header.js';
import { LOSS_FILE } from '../../../../server/wal/loss.js';
import { type ClusterRecord, foundersOf, nodeDataFolder } from '../cluster-record.js';
import type { Home } from '../home.js';
import { LogFileReader } from '../node-log.js';

const LOG_BYTES_MAX = 64 * 1024 * 1024;
const DAMAGED_MARK = /the durable mark of .* is damaged/;
/** No later release words the start of a node like this. */
const FIRST_RELEASE_START = 'with its log up to entry';

/** That release did not count runs, and its records are the only ones without a message delay. */
export function hasUncountedRuns(record: ClusterRecord, id: string): boolean {
  const hasRun = record.formed || 'started' in record;
  return hasRun && record.messageDelayMs === undefined && foundersOf(record).includes(id);
}

/** Whether the folder has a log that no later release has opened. */
export function hasFirstReleaseLog(home: Home, dataFolder: string): boolean {
  const hasLog = home.machine
    .listFolder(join(dataFolder, 'log'))
    .some((name) => name.endsWith(SEGMENT_SUFFIX));
  return hasLog && !home.machine.isThere(join(dataFolder, BEGUN_FILE));
}

/**
 * Whether `report`, a note of a loss or a node's last message, is that mistake. It is only if the node has not counted toward a
 * quorum since it ran that release: after that, a damaged mark is real.
 */
export function isFalseLoss(home: Home, record: ClusterRecord, id: string, report: string): boolean {
  if (!DAMAGED_MARK.test(report)) return false;
  const lines = new LogFileReader(
    home.machine,
    home.nodeLogFile(record.name, id),
    null,
    LOG_BYTES_MAX,
  ).next();
  let wasRecovering = false;
  for (const { fields, message } of lines.toReversed()) {
    if (fields.event === 'recoveryEnded') return false;
    if (fields.event === 'recoveryStarted') wasRecovering = true;
    if (fields.event !== 'nodeStarted') continue;
    if (message.includes(FIRST_RELEASE_START)) return true;
    if (!wasRecovering) return false;
    wasRecovering = false;
  }
  // The log file was deleted. A mark that the first counted run found is from before the counting.
  return hasUncountedRuns(record, id) && record.runs?.[id] === 1;
}

/** Call it before the node's next run is counted, which syncs the folder. */
export function forgetFalseLoss(home: Home, record: ClusterRecord, id: string): void {
  const file = join(nodeDataFolder(home, record, id), LOSS_FILE);
  if (isFalseLoss(home, record, id, home.machine.readText(file) ?? '')) home.machine.remove(file);
}
