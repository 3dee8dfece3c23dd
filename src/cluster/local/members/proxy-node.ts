/**
 * Adds, repairs and removes the _proxy_, the learner to which the endpoint passes its clients under `keep-connections`. It is an ordinary node: like any
 * follower, it forwards writes with ids, and learns their replies after a failover. It differs only in that faults leave it alone.
 */

import { clusterOption } from '../../api/clusters.js';
import { NodesFailedError, type Patience } from '../../api/control.js';
import type { MemberChange } from '../../api/operation.js';
import { carryOut } from '../nodes/node-actions.js';
import { processesBeforeStart } from '../processes/stop-nodes.js';
import {
  type ClusterRecord,
  idsOf,
  isProxyArranged,
  requireClusterRecord,
} from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { awaitCaughtUp } from './catching-up.js';
import { applyChange } from './change-nodes.js';
import { joinNodes } from './join-nodes.js';
import { askForMembers, type MemberOptions, requestContext } from './request-change.js';
import { earlierChange, registerVoters } from './save-members.js';

/** Makes the proxy match the setting, and run. `NO_QUORUM` if it has to join or leave without a majority. The caller holds the operation lock. */
export async function arrangeProxy(home: Home, cluster: string, patience: Patience): Promise<void> {
  const options = { ...patience, onProgress: () => undefined };
  const record = requireClusterRecord(home, cluster);
  // The record forgets a proxy shortly before its removal ends.
  const { keepsConnections, proxy = earlierChange(record, (one) => one.isOfProxy === true)?.nodes[0] } =
    record;
  if (proxy !== undefined) {
    if (isProxyArranged(record) && (await revive(home, record, proxy, patience))) return;
    // It has only copies of the data, so a new one is the quickest cure for a lost folder, a taken port or an interrupted change.
    await removeProxy(home, record, proxy, options);
  }
  if (keepsConnections) await addProxy(home, requireClusterRecord(home, cluster), options);
}

/** False if it cannot start. */
async function revive(home: Home, record: ClusterRecord, proxy: string, wait: Patience): Promise<boolean> {
  const processes = await processesBeforeStart(home, record, idsOf(record));
  const isPaused = processes.get(proxy)?.some((one) => home.machine.stateOf(one) === 'paused');
  try {
    await carryOut(isPaused ? 'resume' : 'start', { home, record, processes, wait }, [proxy]);
    return true;
  } catch (error) {
    if (error instanceof NodesFailedError) return false;
    throw error;
  }
}

async function addProxy(home: Home, record: ClusterRecord, options: MemberOptions): Promise<void> {
  const asked = requestContext(home, record, options);
  const command = `conclave up${clusterOption(record)}`;
  const change: MemberChange = { kind: 'node add', command, joining: [], nodes: [], isOfProxy: true };
  await joinNodes(
    asked,
    await askForMembers(asked),
    { change, count: 1, name: null },
    async (requests, ids) => {
      await awaitCaughtUp(requests, ids, options.onProgress);
      registerVoters(home, requests.record, ids, false);
    },
  );
}

async function removeProxy(
  home: Home,
  record: ClusterRecord,
  proxy: string,
  options: MemberOptions,
): Promise<void> {
  const asked = requestContext(home, record, options);
  const command = `conclave up${clusterOption(record)}`;
  const change: MemberChange = { kind: 'node remove', command, joining: [], nodes: [proxy], isOfProxy: true };
  await applyChange(asked, await askForMembers(asked), 'remove', change, options);
}
