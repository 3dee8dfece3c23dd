/** Makes running nodes read their faults again, and waits until they have. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { UserError } from '../../../base/errors/user-error.js';
import { type ProcessIdentity, signalProcess, stateOf } from '../../../base/process/process-identity.js';
import { pollUntil } from '../../../base/system/poll.js';
import { FAULTS_ACTIVE_FILE, FAULTS_SIGNAL } from '../../../contracts/configuration/configuration.js';
import { clusterOption } from '../../api/clusters.js';
import { processesOf } from '../processes/stop-nodes.js';
import { readFaults } from '../registry/fault-files.js';
import type { Home } from '../registry/home.js';
import { ifPresent } from '../registry/presence.js';

/** A node reads its faults within milliseconds, unless it is very busy. */
const APPLIED_MS_MAX = 5000;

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
  signalProcess(identity, FAULTS_SIGNAL);
  const isDone = (): boolean => stateOf(identity) !== 'running' || isUpToDate(home, cluster, node);
  if (await pollUntil({ timeoutMs: APPLIED_MS_MAX }, isDone)) return;
  throw new UserError(
    'NODE_SILENT',
    `${node} did not apply its faults within ${APPLIED_MS_MAX / 1000} s.`,
    `It applies them once it is less busy. To see whether it has: conclave status${clusterOption(cluster)}`,
  );
}

function isUpToDate(home: Home, cluster: string, node: string): boolean {
  const ids = readFaults(home, cluster, node).map(({ id }) => id);
  return activeIds(home, cluster, node).join() === ids.sort().join();
}

/** The ids of the faults that the running node has in force. */
function activeIds(home: Home, cluster: string, node: string): readonly string[] {
  const file = join(home.nodeFaultsFolder(cluster, node), FAULTS_ACTIVE_FILE);
  return ifPresent(file, () => readFileSync(file, 'utf8').split('\n').filter(Boolean)) ?? [];
}
