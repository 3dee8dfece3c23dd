/** Reads and clears the note of a node that may have lost acknowledged writes. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { UserError } from '../../../base/errors/user-error.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { groupOf, shardIds } from '../../../contracts/shards/slots.js';
import { GROUP_ID, type GroupId } from '../../../protocols/consensus/types.js';
import { isLocked } from '../../../server/wal/files/folder-lock.js';
import { nodeFileSystem } from '../../../server/wal/files/node-file-system.js';
import { decodeLoss, forgetLoss, greaterLoss, LOSS_FILE, type Loss } from '../../../server/wal/loss.js';
import { groupFolder } from '../../../server/wal/shared/group-folders.js';
import { clusterChanged, clusterOption } from '../../api/clusters.js';
import type { NodeLoss } from '../../api/control.js';
import { nodeDataFolder } from '../processes/node-files.js';
import { type LockWait, withOperationLock } from '../processes/operation-lock.js';
import { type ClusterRecord, requireClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { ifPresent } from '../registry/presence.js';
import { observeShards } from '../state/shard-status.js';
import { hasQuorum, observeNodes } from '../state/status.js';

/** Null if it lost nothing. Throws `HOME_NOT_READABLE`, or `DAMAGED_FILE` if the note cannot be parsed. */
export function readNodeLoss(home: Home, record: ClusterRecord, id: string): Loss | null {
  // Every new replica of a shard begins as one that has lost its disk, which says nothing about the node.
  const ofGroups = [...readGroupLosses(home, record, id)].filter(
    ([group, { of }]) => group === GROUP_ID || of !== 'disk',
  );
  return ofGroups.reduce(
    (greatest, [, loss]) => greaterLoss(greatest, loss),
    readLossIn(nodeDataFolder(home, record, id), record, id),
  );
}

/** With shards, each group of a node recovers on its own, and has its own note. Throws like `readNodeLoss`. */
export function readGroupLosses(home: Home, record: ClusterRecord, id: string): ReadonlyMap<GroupId, Loss> {
  const groups =
    record.sharding === undefined ? [] : [GROUP_ID, ...shardIds(record.sharding.shards).map(groupOf)];
  return new Map(
    groups.flatMap((group) => {
      const loss = readLossIn(groupFolder(nodeDataFolder(home, record, id), group), record, id);
      return loss === null ? [] : [[group, loss] as const];
    }),
  );
}

function readLossIn(folder: string, record: ClusterRecord, id: string): Loss | null {
  const file = join(folder, LOSS_FILE);
  const text = ifPresent(file, () => readFileSync(file, 'utf8'));
  if (text === null) return null;
  const loss = decodeLoss(text);
  if (loss !== null) return loss;
  throw new UserError('DAMAGED_FILE', `${file} is damaged.`, rebuildHint(record, id));
}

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
  return withOperationLock(home, cluster, 'node start', wait, async () => {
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
    if (await isLocked(folder)) {
      throw new UserError(
        'NODE_RUNNING',
        `${id} is running, and the others may still restore what it has lost.`,
        `To accept the loss, stop it first: conclave node stop ${id}${clusterOption(cluster)}`,
      );
    }
    if (readLossIn(folder, record, id) !== null) await forgetLoss(nodeFileSystem, folder);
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

function rebuildHint(record: ClusterRecord, id: string): string | null {
  return ENGINES[record.engine].hasSharedLog
    ? `Rebuild it: conclave node rebuild ${id}${clusterOption(record.name)}`
    : null;
}
