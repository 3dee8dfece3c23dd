/** A temporary cluster that is always removed afterwards, even if its owner is killed. */
import { existsSync } from 'node:fs';
import type { ProcessIdentity } from '../../base/process/process-identity.js';
import { builtFile } from '../../base/system/built-file.js';
import type { Backend } from '../api/backend.js';
import type { StartCluster, TemporaryRequest } from '../api/clusters.js';
import { takeDown } from './down.js';
import { OwnerWatch } from './ephemeral/owner-watch.js';
import { takePortBlock } from './ephemeral/port-block.js';
import { LocalBackend } from './local-backend.js';
import { nodeEntryFile } from './processes/launch.js';
import { type ClusterRecord, listClusterNames } from './registry/cluster-record.js';
import { type Home, temporaryNameLock } from './registry/home.js';
import { ownIdentity, releaseLock, takeFreeLock } from './registry/operation-lock.js';
import { removeIfEmpty } from './registry/registry.js';
import { bringUp } from './start/start-cluster.js';

/** Other commands may be starting nodes of the cluster. */
const LOCK_WAIT_MS = 20_000;
const START_MS_MAX = 10_000;

/**
 * Calls `work` with a function that starts a cluster, and removes that cluster afterwards. It is named `purpose`, or
 * `purpose-2` and so on if that is taken.
 */
export async function withEphemeralCluster<T>(
  home: Home,
  purpose: string,
  work: (start: StartCluster) => Promise<T>,
): Promise<T> {
  const isNewHome = !existsSync(home.folder);
  const ports = await takePortBlock(home);
  try {
    const watch = new OwnerWatch([builtFile('cli', 'remove-ephemeral.js'), home.folder]);
    const cluster = takeName(home, purpose, watch.process ?? ownIdentity());
    watch.begin(cluster);
    try {
      return await work((request, signal) => start(home, cluster, ports.firstPort, request, signal));
    } finally {
      await removeEphemeral(home, cluster);
      if (isNewHome) removeIfEmpty(home.folder);
      // If the removal has failed, the watch tries again when this process ends.
      watch.end();
    }
  } finally {
    ports.release();
  }
}

async function start(
  home: Home,
  name: string,
  firstPort: number,
  { password, wait, ...settings }: TemporaryRequest,
  signal: AbortSignal,
): Promise<Backend> {
  const request = {
    name,
    settings: { ...settings, ephemeral: true },
    password,
    firstPort,
    wait,
    rollback: true,
  };
  const options = { timeoutMs: START_MS_MAX, isPatient: true, signal };
  const backendOf = (record: ClusterRecord): Backend => new LocalBackend(home, record);
  const { record } = await bringUp({ home, backendOf, entryFile: nodeEntryFile() }, request, options);
  return backendOf(record);
}

/** Removes the cluster, if it exists, and gives up its name. */
export async function removeEphemeral(home: Home, cluster: string): Promise<void> {
  if (listClusterNames(home).includes(cluster)) {
    // The data is deleted, so the nodes need no time to save it.
    await takeDown(home, cluster, true, { timeoutMs: LOCK_WAIT_MS }, 0);
  }
  releaseLock(home, temporaryNameLock(cluster));
}

/** `holder`: no other process can choose the name while this one runs. */
function takeName(home: Home, purpose: string, holder: ProcessIdentity): string {
  for (let number = 1; ; number += 1) {
    const cluster = number === 1 ? purpose : `${purpose}-${number}`;
    if (!takeFreeLock(home, temporaryNameLock(cluster), { process: holder, operation: purpose })) continue;
    if (!listClusterNames(home).includes(cluster)) return cluster;
    releaseLock(home, temporaryNameLock(cluster));
  }
}
