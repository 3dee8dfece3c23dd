/** Takes a cluster down: stops all its processes, in whatever state they are. */

import { UserError } from '../../../base/errors/user-error.js';
import type { DownResult } from '../../api/control.js';
import { OUT_OF_SIGHT_HINT } from '../../api/status.js';
import { Ports } from '../ports/ports.js';
import { outOfSightError, requireInSight } from '../processes/out-of-sight.js';
import { findNodeProcesses } from '../processes/process-table.js';
import { stopGraceMs, stopNodes } from '../processes/stop-nodes.js';
import { type ClusterRecord, idsOf, requireClusterRecord, roleIn } from '../registry/cluster-record.js';
import { ENDPOINT } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { type LockWait, withOperationLock } from '../registry/operation-lock.js';
import { keepStopped, removeCluster, setClusterAside } from '../registry/registry.js';
import { queryNode } from '../state/node-probe.js';

async function answeringNodes(home: Home, record: ClusterRecord): Promise<readonly string[]> {
  const answers = await Promise.all(record.members.map((member) => queryNode(home, record, member)));
  return record.members
    .filter((_, position) => answers[position] !== null && answers[position] !== 'wrong password')
    .map(({ id }) => id);
}

/**
 * A node that answers is running, even if this user cannot see its process, so its data must not be deleted.
 */
async function requireNoAnswers(home: Home, record: ClusterRecord): Promise<void> {
  const alive = await answeringNodes(home, record);
  if (alive.length === 0) return;
  throw new UserError(
    'NODE_RUNS',
    `Nothing was deleted: ${alive.join(', ')} of "${record.name}" ${alive.length === 1 ? 'is' : 'are'} still running in a process that you cannot see.`,
    OUT_OF_SIGHT_HINT,
  );
}

/**
 * Keeps the data unless `wipe` is true or the cluster is ephemeral. `graceMs`: how long the nodes may take to stop before they
 * are force-killed; undefined: as long as an orderly stop needs.
 */
export function takeDown(
  home: Home,
  name: string,
  wipe: boolean | 'keep files',
  wait: LockWait,
  graceMs?: number,
): Promise<DownResult> {
  requireClusterRecord(home, name);
  return withOperationLock(home, name, 'down', { ...wait, isOptional: true }, async () => {
    const record = requireClusterRecord(home, name);
    const wiped = wipe !== false || record.ephemeral;
    await requireInSight(home, name, true).catch(async (error: unknown) => {
      // Scripts know a deletion that is refused because a node answers by this code.
      throw wiped && (await answeringNodes(home, record)).length > 0
        ? outOfSightError('NODE_RUNS', name)
        : error;
    });
    const nodes = await stopCluster(home, record, graceMs);
    const result = { cluster: name, nodes, wiped };
    if (!wiped) {
      keepStopped(home, record);
      return result;
    }
    await requireNoAnswers(home, record);
    if (wipe === 'keep files') return { ...result, setAside: setClusterAside(home, name) };
    removeCluster(home, name);
    return result;
  });
}

/** Deletes no data. The caller holds the operation lock. */
export async function stopCluster(
  home: Home,
  record: ClusterRecord,
  graceMs?: number,
): Promise<DownResult['nodes']> {
  const { name } = record;
  const strays = findNodeProcesses(home).filter((found) => found.cluster === name);
  const ids = new Set([ENDPOINT, ...idsOf(record), ...strays.map((found) => found.node)]);
  const outcomes = await stopNodes(home, name, [...ids], graceMs ?? stopGraceMs(record), 0);
  new Ports(home, record.name).release(record);
  await Promise.all(
    [home.clusterFolder(name), home.ephemeralFolder(name), home.movesFolder].map(
      home.machine.removeDeadSocketsBelow,
    ),
  );
  return [...outcomes]
    .filter(([id]) => id !== ENDPOINT && roleIn(record, id) !== 'proxy')
    .map(([id, outcome]) => ({ id, outcome }));
}
