/** A temporary cluster that is always removed afterwards, even if its owner is killed. */
import type { ProcessIdentity } from '../../../base/process/process-identity.js';
import { builtFile } from '../../../base/system/built-file.js';
import { TEMPORARY_DEFAULTS } from '../../../contracts/settings/cluster-settings.js';
import type { StartCluster, TemporaryRequest } from '../../api/clusters.js';
import { chosenPorts, type PortBlock, Ports } from '../ports/ports.js';
import { listClusterNames } from '../registry/cluster-record.js';
import { type Home, temporaryNameLock } from '../registry/home.js';
import { releaseLock, takeFreeLock } from '../registry/operation-lock.js';
import type { StartContext } from '../start/initial-data.js';
import { bringUp } from '../start/start-cluster.js';
import { takeDown } from './down.js';
import { OwnerWatchdog } from './owner-watchdog.js';

/** Other commands may be starting nodes of the cluster. */
const LOCK_WAIT_MS = 20_000;
const START_MS_MAX = 10_000;

/**
 * Calls `work` with a function that starts a cluster, and removes that cluster afterwards. It is named `purpose`, or
 * `purpose-2` and so on if that is taken.
 */
export async function withTemporaryCluster<T>(
  context: Required<StartContext>,
  purpose: string,
  work: (start: StartCluster) => Promise<T>,
): Promise<T> {
  const { home } = context;
  const isNewHome = !home.machine.isThere(home.folder);
  let block: PortBlock | undefined;
  try {
    const watchdog = new OwnerWatchdog([builtFile('cli', 'remove-ephemeral.js'), home.folder]);
    const cluster = takeName(home, purpose, watchdog.process ?? home.machine.ownIdentity());
    watchdog.begin(cluster);
    try {
      return await work(async (wanted, signal) => {
        const { backgroundSync, password, sync, wait, ...settings } = withTemporaryDefaults(wanted);
        block ??= await new Ports(home, cluster, chosenPorts(settings)).takeBlock();
        const request = {
          name: cluster,
          settings: { ...settings, ephemeral: true, ...(backgroundSync && { sync: false }) },
          skipsSync: !sync && !backgroundSync,
          password,
          wait,
          rollback: true,
        };
        const options = { timeoutMs: START_MS_MAX, isPatient: true, signal };
        const { record } = await bringUp(context, { ...request, firstPort: block.firstPort }, options);
        return context.backendOf(record);
      });
    } finally {
      await removeTemporary(home, cluster);
      if (isNewHome) home.machine.removeIfEmpty(home.folder);
      // If the removal has failed, the watchdog tries again when this process ends.
      watchdog.end();
    }
  } finally {
    block?.release();
  }
}

function withTemporaryDefaults(request: TemporaryRequest): TemporaryRequest {
  const open = Object.entries(TEMPORARY_DEFAULTS).filter(
    ([name]) => Reflect.get(request, name) === undefined,
  );
  return { ...request, ...Object.fromEntries(open) };
}

/** Removes the cluster, if it exists, and gives up its name. */
export async function removeTemporary(home: Home, cluster: string): Promise<void> {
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
