/** Starts nodes independently of each other: one that cannot start does not keep the others down. */

import { hasLostPower } from '../../../server/wal/examine-data.js';
import type { NodeOrder } from '../machine.js';
import { Ports } from '../ports/ports.js';
import { type ClusterRecord, idsOf, isMajority, isNode, nodeDataFolder } from '../registry/cluster-record.js';
import { claimDataFolders } from '../registry/data-folders.js';
import { neededPassword } from '../registry/generated-password.js';
import type { Home } from '../registry/home.js';
import { completeRecovery } from '../registry/recovered-cluster.js';
import { saveClusterRecord } from '../registry/registry.js';
import { type LaunchedNode, launchNode } from './launch.js';
import { admitEarlierData } from './migrations/earlier-data.js';
import { type FailedNode, failedNode } from './node-failure.js';

export interface StartedNodes {
  /** Counts this run of each node, so that its data is expected from now on. */
  readonly record: ClusterRecord;
  readonly launched: readonly LaunchedNode[];
  readonly failed: readonly FailedNode[];
}

export interface LaunchOptions extends Pick<NodeOrder, 'onLog'> {
  /** It runs once the record is saved. */
  readonly beforeLaunch?: (() => Promise<unknown> | undefined) | undefined;
}

/** Returns before the nodes have opened their ports. The caller holds the operation lock. */
export async function startEachNode(
  home: Home,
  planned: ClusterRecord,
  ids: readonly string[],
  { beforeLaunch, onLog }: LaunchOptions = {},
): Promise<StartedNodes> {
  const failed: FailedNode[] = [];
  let record = notePowerFailure(home, completeRecovery(home, planned));
  // Any command may start the gateway to an attached etcd. Other clusters get their password from `up`, while all nodes are stopped.
  if (record.attached !== undefined && ids.length > 0)
    record = { ...record, password: record.password ?? (await neededPassword(home, record.name)) };
  for (const id of ids) {
    try {
      record = claimDataFolders(home, record, [id]);
    } catch (error) {
      failed.push(failedNode(id, error));
    }
  }
  const sound = ids.filter((id) => !failed.some((one) => one.id === id));
  if (sound.length > 0) record = admitEarlierData(home, record);
  saveClusterRecord(home, record);
  new Ports(home, record.name).keep(record);
  await beforeLaunch?.();
  const launched: LaunchedNode[] = [];
  for (const id of sound) {
    try {
      launched.push(await launchNode(home, record, id, onLog));
    } catch (error) {
      failed.push(failedNode(id, error));
    }
  }
  return { record, launched, failed };
}

/** A node that starts repairs its log, which removes the evidence. A majority that had stopped cleanly has every acknowledged write. */
function notePowerFailure(home: Home, record: ClusterRecord): ClusterRecord {
  // A proxy never waits for its disk, and has only copies.
  const ids = idsOf(record, isNode);
  const intact = ids.filter((id) => !hasLostPower(nodeDataFolder(home, record, id)));
  return intact.length === ids.length || isMajority(record, intact)
    ? record
    : { ...record, hasLostPower: true };
}
