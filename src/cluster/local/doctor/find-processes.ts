/** Finds processes that do not match their files, and endpoints and proxies that do not answer. */

import { identityOf, sameProcess } from '../../../base/process/process-identity.js';
import { describeEndpoint } from '../../api/status.js';
import { startEndpoint, stopHungEndpoint } from '../endpoint/endpoint-process.js';
import { recordProcess } from '../launch/launch.js';
import { arrangeProxy } from '../members/proxy-node.js';
import { clusterListeningOn, nameListener, stopAdvice } from '../ports/port-owners.js';
import { leavesPortAtStart } from '../ports/reclaim-ports.js';
import { forgetNodeProcess, readNodeProcess } from '../processes/node-files.js';
import { findNodeProcesses } from '../processes/process-table.js';
import { endProcess, noteKill } from '../processes/stop-nodes.js';
import {
  type ClusterRecord,
  isProxyArranged,
  listClusterNames,
  proxyOf,
  readableRecords,
} from '../registry/cluster-record.js';
import { ENDPOINT, IN_USE, newPortHint, readEndpoint } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { readLock } from '../registry/operation-lock.js';
import { endpointStatus } from '../state/endpoint-status.js';
import { observeNodes } from '../state/status.js';
import { canServe } from '../state/trouble.js';
import { type Examination, type Problem, problemOfError, underLock } from './findings.js';

const GRACE_MS = 2000;
const PROXY_MS_MAX = 10_000;

/** Processes of unregistered nodes, and second processes of nodes that are already running. */
export function findOrphans(home: Home): readonly Problem[] {
  const records = readableRecords(home);
  return findNodeProcesses(home).flatMap(({ identity, cluster, node }) => {
    const record = records.find((one) => one.name === cluster);
    // Its record is lost or damaged, which is reported separately. The cluster may still be serving.
    if (record === undefined && listClusterNames(home).includes(cluster)) return [];
    const onFile = readNodeProcess(home, cluster, node);
    const runsAlready =
      onFile !== null && home.machine.stateOf(onFile) !== 'ended' && !sameProcess(onFile, identity);
    const known = record !== undefined && (node === ENDPOINT || record.members.some(({ id }) => id === node));
    if (known && !runsAlready) return [];
    const why = known ? 'although that node is already running' : 'which is not registered';
    return [
      {
        finding: {
          kind: 'orphan',
          cluster,
          message: `Process ${identity.pid} runs as ${node} of "${cluster}", ${why}.`,
          remedy: 'stop the process',
        },
        repair: underLock(home, cluster, async () => {
          if ((await endProcess(home, identity, GRACE_MS)) === 'killed') noteKill(home, cluster, node);
        }),
      },
    ];
  });
}

/** Nodes that run without a recorded pid, because the file was lost or another user started them. */
export function findLostProcesses(home: Home, { earlier }: Examination): readonly Problem[] {
  const records = readableRecords(home);
  // The folder of a node holds its pid, too. If it was deleted, there is no point in recording the pid again.
  const isExplained = (cluster: string, node: string): boolean =>
    earlier.some(({ failedNodes, finding }) => finding.cluster === cluster && failedNodes?.includes(node));
  return findNodeProcesses(home).flatMap(({ identity, cluster, node }) => {
    const onFile = readNodeProcess(home, cluster, node);
    const known = records.some(
      ({ name, members }) => name === cluster && members.some((member) => member.id === node),
    );
    if (!known || isExplained(cluster, node) || (onFile !== null && home.machine.stateOf(onFile) !== 'ended'))
      return [];
    return [
      {
        finding: {
          kind: 'orphan',
          cluster,
          message: `Process ${identity.pid} runs as ${node} of "${cluster}", but its pid is not recorded.`,
          remedy: 'record the pid',
        },
        repair: underLock(home, cluster, async () => recordProcess(home, cluster, node, identity, null)),
      } as const,
    ];
  });
}

/** Recorded pids that the system has since given to other programs. They are deleted, never signalled. */
export function findForeignPids(home: Home): readonly Problem[] {
  return readableRecords(home).flatMap(({ name, members }) =>
    members.flatMap(({ id }) => {
      const onFile = readNodeProcess(home, name, id);
      // A node that stopped by itself leaves its pid on file.
      if (onFile === null || onFile.isStopping === true) return [];
      if (home.machine.stateOf(onFile) !== 'ended' || identityOf(onFile.pid) === null) return [];
      return [
        {
          finding: {
            kind: 'foreign pid',
            cluster: name,
            message: `Pid ${onFile.pid} was ${id} of "${name}" but now belongs to another program.`,
            remedy: 'delete the recorded pid',
          },
          repair: underLock(home, name, async () => forgetNodeProcess(home, name, id)),
        } as const,
      ];
    }),
  );
}

export async function findFailedEndpoints(home: Home): Promise<readonly Problem[]> {
  const problems = readableRecords(home).map((record) =>
    examineEndpoint(home, record).catch((error: unknown) => problemOfError(error, record.name)),
  );
  return (await Promise.all(problems)).filter((problem) => problem !== null);
}

async function examineEndpoint(home: Home, record: ClusterRecord): Promise<Problem | null> {
  const { name: cluster } = record;
  const settings = readEndpoint(home, cluster);
  const status = await endpointStatus(home, record);
  if (settings === null || status === null || status.reachable) return null;
  const { port } = settings;
  if (status.pid === null && (await home.machine.obstacleAt(settings)) === IN_USE) {
    if (leavesPortAtStart(home, record, port)) return null;
    const user = clusterListeningOn(home, port, cluster);
    const stop = user === null ? '' : ` (${stopAdvice(user)})`;
    const message = `The endpoint of "${cluster}" needs port ${port}, but ${nameListener(user)} is listening there.${stop} ${newPortHint(home.named(cluster), settings)}`;
    return { finding: { kind: 'taken port', cluster, message, remedy: null }, repair: null };
  }
  if (!findNodeProcesses(home).some((found) => found.cluster === cluster)) return null;
  const message = `In "${cluster}", ${describeEndpoint(status)}.`;
  return {
    finding: { kind: 'failed endpoint', cluster, message, remedy: 'start the endpoint' },
    repair: underLock(home, cluster, async () => {
      await stopHungEndpoint(home, record);
      await startEndpoint(home, cluster);
    }),
  };
}

/** Only in clusters that serve: the others need their voters first. */
export async function findFailedProxies(home: Home): Promise<readonly Problem[]> {
  const problems: Problem[] = [];
  for (const record of readableRecords(home)) {
    const { keepsConnections, name: cluster } = record;
    const proxy = proxyOf(record);
    if (!keepsConnections || readLock(home, cluster)?.stale === false) continue;
    const nodes = await observeNodes(home, record);
    const state = isProxyArranged(record)
      ? nodes.find(({ member }) => member.id === proxy)?.process
      : 'missing';
    if (state === 'running' || !canServe(nodes)) continue;
    const message = `The proxy of "${cluster}" ${state === 'crashed' ? 'has' : 'is'} ${state}, so connections are not kept.`;
    problems.push({
      finding: { kind: 'failed proxy', cluster, message, remedy: 'start the proxy' },
      repair: underLock(home, cluster, () => arrangeProxy(home, cluster, { timeoutMs: PROXY_MS_MAX })),
      failedNodes: proxy === undefined ? [] : [proxy],
    });
  }
  return problems;
}
