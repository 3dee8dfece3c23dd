/** Puts changed files of faults in force at running nodes. */

import { join } from 'node:path';
import { UserError } from '../../../base/errors/user-error.js';
import type { ProcessIdentity } from '../../../base/process/process-identity.js';
import { FAULTS_ACTIVE_FILE, FAULTS_SIGNAL } from '../../../contracts/configuration/configuration.js';
import { clusterOption } from '../../api/clusters.js';
import { readFaults } from '../registry/fault-files.js';
import type { Home } from '../registry/home.js';
import { withOperationLock } from '../registry/operation-lock.js';
import { requireInSight } from './out-of-sight.js';
import { processesOf } from './process-table.js';

/** Changing the faults takes a moment, so the wait for another command is short as well. */
const LOCK_MS_MAX = 10_000;
/** A node reads its faults within milliseconds, unless it is very busy. */
const APPLIED_MS_MAX = 5000;

/** A lock of its own, so that faults can begin and end while nodes are being added or started. */
export function withFaultsLock<T>(
  home: Home,
  cluster: string,
  operation: string,
  work: () => Promise<T>,
): Promise<T> {
  return withOperationLock(home, `.faults-${cluster}`, operation, { timeoutMs: LOCK_MS_MAX }, async () => {
    await requireInSight(home, cluster, true);
    return work();
  });
}

/**
 * Resolves once every running node of `nodes` has its faults in force. Does not wait for a paused node, which applies
 * them as soon as it continues.
 */
export async function applyFaults(home: Home, cluster: string, nodes: readonly string[]): Promise<void> {
  const processes = processesOf(home, cluster, nodes);
  const applied = nodes.map(async (node) => {
    for (const identity of processes.get(node) ?? []) await applyAt(home, cluster, node, identity);
  });
  await Promise.all(applied);
}

async function applyAt(home: Home, cluster: string, node: string, identity: ProcessIdentity): Promise<void> {
  home.machine.signalProcess(identity, FAULTS_SIGNAL);
  const isDone = (): boolean =>
    home.machine.stateOf(identity) !== 'running' || isUpToDate(home, cluster, node);
  if (await home.machine.pollUntil({ timeoutMs: APPLIED_MS_MAX }, isDone)) return;
  throw new UserError(
    'NODE_SILENT',
    `${node} did not apply its faults within ${APPLIED_MS_MAX / 1000} s.`,
    `It applies them once it is less busy. To see whether it has: conclave status${clusterOption(home.named(cluster))}`,
  );
}

function isUpToDate(home: Home, cluster: string, node: string): boolean {
  const ids = readFaults(home, cluster, node).map(({ id }) => id);
  return activeIds(home, cluster, node).join() === ids.sort().join();
}

/** The ids of the faults that the running node has in force. */
function activeIds(home: Home, cluster: string, node: string): readonly string[] {
  const file = join(home.nodeFaultsFolder(cluster, node), FAULTS_ACTIVE_FILE);
  return home.machine.readText(file)?.split('\n').filter(Boolean) ?? [];
}
