/**
 * Adds, repairs and removes the _proxy_, the node without a vote to which the endpoint passes its clients under `keep-connections`. It holds
 * their sessions, and like any node it learns the real replies of their writes when another node fails. Under Raft it is a learner, under Paxos
 * a proposer that is no acceptor, and on etcd a gateway without a member.
 */

import { partsWithProxy } from '../../../contracts/faults/proxy-faults.js';
import { PROXY_LETTER } from '../../../contracts/members/proxy-name.js';
import { isFaultId } from '../../../contracts/report/node-names.js';
import { clusterOption } from '../../api/clusters.js';
import { NodesFailedError, type Patience } from '../../api/control.js';
import type { MemberChange } from '../../api/operation.js';
import { carryOut } from '../nodes/node-actions.js';
import { applyFaults, withFaultsLock } from '../processes/apply-faults.js';
import { processesBeforeStart, stopGraceMs, stopNodes } from '../processes/stop-nodes.js';
import { kindOf } from '../registry/cluster-kind.js';
import {
  type ClusterRecord,
  idsOf,
  isNode,
  isProxyArranged,
  proxyOf,
  requireClusterRecord,
  votingMembersOf,
} from '../registry/cluster-record.js';
import { readFaults, writeFault } from '../registry/fault-files.js';
import type { Home } from '../registry/home.js';
import { awaitCaughtUp } from './catching-up.js';
import { applyChange } from './change-nodes.js';
import { joinNodes } from './join-nodes.js';
import { askForMembers, type MemberOptions, requestContext } from './request-change.js';
import { earlierChange, forgetMembers, registerVoters } from './save-members.js';
import { chooseNames, startNewNodes } from './start-new-nodes.js';

/** Makes the proxy match the setting, and run. `NO_QUORUM` if it has to join or leave without a majority. The caller holds the operation lock. */
export async function arrangeProxy(
  home: Home,
  cluster: string,
  patience: Patience,
  endpointPort?: number,
): Promise<void> {
  const options = { ...patience, onProgress: () => undefined };
  const record = requireClusterRecord(home, cluster);
  // The record forgets a proxy shortly before its removal ends.
  const proxy = proxyOf(record) ?? earlierChange(record, (one) => one.isOfProxy === true)?.nodes[0];
  if (proxy !== undefined) {
    if (isProxyArranged(record) && (await revive(home, record, proxy, patience))) return;
    // It has only copies of the data, so a new one is the quickest cure for a lost folder, a taken port or an interrupted change.
    await removeProxy(home, record, proxy, options);
  }
  if (record.keepsConnections)
    await addProxy(home, requireClusterRecord(home, cluster), options, endpointPort);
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

async function addProxy(
  home: Home,
  record: ClusterRecord,
  options: MemberOptions,
  endpointPort: number | undefined,
): Promise<void> {
  const asked = { ...requestContext(home, record, options), endpointPort };
  const command = `conclave up${clusterOption(record)}`;
  const change: MemberChange = { kind: 'node add', command, joining: [], nodes: [], isOfProxy: true };
  // etcd knows nothing of its gateways, so there is nothing to join.
  if (kindOf(record).runsEtcd) {
    const joining = chooseNames(record, [], 1, null, PROXY_LETTER);
    await extendFaults(home, (await startNewNodes(asked, { ...change, joining })).record, joining);
    registerVoters(home, record, joining, false);
    return;
  }
  await joinNodes(
    asked,
    await askForMembers(asked),
    { change, count: 1, name: null },
    async (requests, ids) => {
      await extendFaults(home, requests.record, ids);
      await awaitCaughtUp(requests, ids, options.onProgress);
      registerVoters(home, requests.record, ids, false);
    },
  );
}

/** Gives a new proxy its part in the faults that tools have begun. A side that was named for its predecessor no longer holds. */
function extendFaults(home: Home, record: ClusterRecord, [proxy = '']: readonly string[]): Promise<void> {
  const { name } = record;
  const members = idsOf(record, isNode);
  return withFaultsLock(home, name, 'up', async () => {
    const saved = members.flatMap((node) => readFaults(home, name, node).map((fault) => ({ node, fault })));
    const faults = new Map(
      saved.filter(({ fault }) => isFaultId(fault.id)).map(({ fault }) => [fault.id, fault]),
    );
    for (const [id, whole] of faults) {
      const parts = new Map(
        saved.filter(({ fault }) => fault.id === id).map(({ fault, node }) => [node, fault.parts]),
      );
      for (const [node, own] of partsWithProxy({ ...whole, parts }, proxy, members, votingMembersOf(record)))
        writeFault(home, name, node, { ...whole, parts: own });
    }
    if (faults.size > 0) await applyFaults(home, name, idsOf(record));
  });
}

async function removeProxy(
  home: Home,
  record: ClusterRecord,
  proxy: string,
  options: MemberOptions,
): Promise<void> {
  if (kindOf(record).runsEtcd) {
    await stopNodes(home, record.name, [proxy], stopGraceMs(record));
    forgetMembers(home, record, [proxy]);
    return;
  }
  const asked = requestContext(home, record, options);
  const command = `conclave up${clusterOption(record)}`;
  const change: MemberChange = { kind: 'node remove', command, joining: [], nodes: [proxy], isOfProxy: true };
  await applyChange(asked, await askForMembers(asked), 'remove', change, options);
}
