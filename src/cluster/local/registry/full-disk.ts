/** A node gives up its past when the disk is full, but commands need room before they can start one. */
import { join } from 'node:path';
import type { Home } from './home.js';
import { LogFileReader } from './node-log.js';

const LOG_BYTES_MAX = 64 * 1024;

/** Deletes the past of each node of the cluster if its disk is full. */
export async function makeRoom(home: Home, cluster: string): Promise<void> {
  if (!home.machine.isFull(home.clusterFolder(cluster))) return;
  const { deletePast, GIVEN_UP } = await import('../../../server/wal/past-files.js');
  const { nodeMachineDisk } = await import('../../../server/wal/files/node-machine-disk.js');
  for (const node of home.machine.listFolder(home.clusterFolder(cluster))) {
    if (!(await deletePast(nodeMachineDisk, join(home.nodeFolder(cluster, node), 'data')))) continue;
    const file = home.nodeLogFile(cluster, node);
    try {
      // The last line of a node that has failed says why, and must stay the last.
      if (new LogFileReader(home.machine, file, null, LOG_BYTES_MAX).next().at(-1)?.level === 'fatal')
        continue;
      home.machine.append(
        file,
        `${JSON.stringify({ level: 'warn', time: Date.now(), node, msg: GIVEN_UP })}\n`,
      );
    } catch {
      // Another program may have taken the room already, which the command reports.
    }
  }
}
