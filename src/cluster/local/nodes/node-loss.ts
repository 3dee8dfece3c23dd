/** Clears the note of a node that may have lost acknowledged writes. */

import { UserError } from '../../../base/errors/user-error.js';
import { groupOf } from '../../../contracts/shards/slots.js';
import { GROUP_ID, type GroupId } from '../../../protocols/consensus/types.js';
import { nodeFileSystem } from '../../../server/wal/files/node-file-system.js';
import { forgetLoss } from '../../../server/wal/loss.js';
import { groupFolder } from '../../../server/wal/shared/group-folders.js';
import { clusterChanged, clusterOption } from '../../api/clusters.js';
import type { NodeLoss } from '../../api/control.js';
import { withNodesInSight } from '../processes/out-of-sight.js';
import { type ClusterRecord, nodeDataFolder, requireClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { readGroupLosses, readLossIn, readNodeLoss, rebuildHint } from '../registry/intact-data.js';
import type { LockWait } from '../registry/operation-lock.js';
import { observeShards } from '../state/shard-status.js';
import { hasQuorum, observeNodes } from '../state/status.js';

/**
 * Clears the loss of a node that is down, so that it counts toward majorities again from its next start.
 * Throws if it lost its whole disk, since then it must not count.
 */
export function acceptNodeLoss(
  home: Home,
  cluster: string,
  { id, reason }: NodeLoss,
  wait: LockWait,
): Promise<void> {
  return withNodesInSight(home, cluster, 'node start', wait, async () => {
    const record = requireClusterRecord(home, cluster);
    const loss = readNodeLoss(home, record, id);
    if (loss === null) return;
    if (loss.reason !== reason) throw clusterChanged(cluster);
    if (loss.of === 'disk') {
      throw new UserError(
        'DATA_LOST',
        `${id} lost all its data, so it cannot continue without rebuilding.`,
        rebuildHint(record, id),
      );
    }
    const folder = nodeDataFolder(home, record, id);
    if (await home.machine.isLocked(folder)) {
      throw new UserError(
        'NODE_RUNNING',
        `${id} is running, and the others may still restore what it has lost.`,
        `To accept the loss, stop it first: conclave node stop ${id}${clusterOption(home.named(cluster))}`,
      );
    }
    if (readLossIn(home, folder, record, id) !== null) await forgetLoss(nodeFileSystem, folder);
    for (const group of await groupsToAccept(home, record, id))
      await forgetLoss(nodeFileSystem, groupFolder(folder, group));
  });
}

/** A group that has a majority without the node restores it. If the node voted there at once, it could help to undo a write. */
async function groupsToAccept(home: Home, record: ClusterRecord, id: string): Promise<readonly GroupId[]> {
  const lost = [...readGroupLosses(home, record, id)].filter(([, { of }]) => of !== 'disk');
  if (lost.length === 0) return [];
  const nodes = await observeNodes(home, record);
  const serving = [
    ...(hasQuorum(nodes, nodes) ? [GROUP_ID] : []),
    ...observeShards(record, nodes).flatMap((shard) => (shard.quorum ? groupOf(shard.id) : [])),
  ];
  return lost.map(([group]) => group).filter((group) => !serving.includes(group));
}
