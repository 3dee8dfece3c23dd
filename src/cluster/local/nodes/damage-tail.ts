/** Damages the last write in the log of a node that is down, as a disk that lies about fsync would, and lets the node recover. */
import { join } from 'node:path';
import { UserError, withFileErrors } from '../../../base/errors/user-error.js';
import { wipeLastBatch } from '../../../server/wal/wipe-last-batch.js';
import type { ClusterContext } from '../processes/launch.js';
import { processesBeforeStart } from '../processes/stop-nodes.js';
import { nodeDataFolder, requireClusterRecord } from '../registry/cluster-record.js';
import { type LockWait, withOperationLock } from '../registry/operation-lock.js';
import { awaitRecovery, checkRebuild, requireQuorumOfOthers } from './rebuild-node.js';
import { start } from './start-actions.js';

/** Of the last batch. */
const KEPT_SHARE = 0.5;

/** Does no damage unless the node could also be rebuilt. The lock keeps other losses away until it has recovered. */
export function damageTail(
  context: ClusterContext,
  cluster: string,
  id: string,
  wait: LockWait,
): Promise<void> {
  const { home } = context;
  return withOperationLock(home, cluster, 'node rebuild', wait, async () => {
    await checkRebuild(home, cluster, id);
    const record = requireClusterRecord(home, cluster);
    const members = record.members.map((member) => member.id);
    const processes = await processesBeforeStart(home, record, members);
    if ((processes.get(id) ?? []).length > 0) throw new UserError('NODE_RUNNING', `${id} is running.`);
    await requireQuorumOfOthers(home, record, id, wait);
    const folder = join(nodeDataFolder(home, record, id), 'log');
    if (!withFileErrors(home.folder, () => wipeLastBatch(folder, KEPT_SHARE))) return;
    await start({ ...context, record, processes, wait }, [id]);
    await awaitRecovery(home, record, id, wait);
  });
}
