/** A node gives up its past when the disk is full, but commands need room before they can start one. */
import { appendFileSync, existsSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import type { Home } from './home.js';
import { LogFileReader } from './node-log.js';
import { listFolder } from './presence.js';

/** With less than this, a node cannot create the first segment of its log. */
const FREE_BYTES_MIN = 1024 * 1024;
const LOG_BYTES_MAX = 64 * 1024;

/** Whether the disk is full: then a node cannot even log why it exits. False if the folder does not exist. */
export function isFull(folder: string): boolean {
  if (!existsSync(folder)) return false;
  const { bavail, bsize } = statfsSync(folder);
  return bavail * bsize < FREE_BYTES_MIN;
}

/** Deletes the past of each node of the cluster if its disk is full. */
export async function makeRoom(home: Home, cluster: string): Promise<void> {
  if (!isFull(home.clusterFolder(cluster))) return;
  const { deletePast, GIVEN_UP } = await import('../../../server/wal/past-files.js');
  for (const node of listFolder(home.clusterFolder(cluster))) {
    if (!(await deletePast(join(home.nodeFolder(cluster, node), 'data')))) continue;
    const file = home.nodeLogFile(cluster, node);
    try {
      // The last line of a node that has failed says why, and must stay the last.
      if (new LogFileReader(file, null, LOG_BYTES_MAX).next().at(-1)?.level === 'fatal') continue;
      appendFileSync(file, `${JSON.stringify({ level: 'warn', time: Date.now(), node, msg: GIVEN_UP })}\n`);
    } catch {
      // Another program may have taken the room already, which the command reports.
    }
  }
}
