/** Reads and clears the note of a node that may have lost acknowledged writes. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { UserError } from '../../../base/errors/user-error.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { isLocked } from '../../../server/wal/files/folder-lock.js';
import { nodeFileSystem } from '../../../server/wal/files/node-file-system.js';
import { decodeLoss, forgetLoss, LOSS_FILE, type Loss } from '../../../server/wal/loss.js';
import { clusterChanged, clusterOption } from '../../api/clusters.js';
import type { NodeLoss } from '../../api/control.js';
import { nodeDataFolder } from '../processes/node-files.js';
import { type LockWait, withOperationLock } from '../processes/operation-lock.js';
import { type ClusterRecord, requireClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { ifPresent } from '../registry/presence.js';

/** Null if it lost nothing. Throws `HOME_NOT_READABLE`, or `DAMAGED_FILE` if the note cannot be parsed. */
export function readNodeLoss(home: Home, record: ClusterRecord, id: string): Loss | null {
  const file = join(nodeDataFolder(home, record, id), LOSS_FILE);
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
    await forgetLoss(nodeFileSystem, folder);
  });
}

function rebuildHint(record: ClusterRecord, id: string): string | null {
  return ENGINES[record.engine].hasSharedLog
    ? `Rebuild it: conclave node rebuild ${id}${clusterOption(record.name)}`
    : null;
}
