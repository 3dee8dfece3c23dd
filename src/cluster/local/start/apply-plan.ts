/** Carries out the plan of a start, and takes it back after a failure. It decides nothing that the plan could. */

import { isBeyondLoopback } from '../../../base/system/bind-address.js';
import type { UpOptions, UpRequest, UpResult } from '../../api/clusters.js';
import { NodesFailedError } from '../../api/control.js';
import { operationOf } from '../../api/operation.js';
import {
  arrangeEndpoint,
  changeEndpoint,
  resumeEndpoint,
  stopEndpoint,
} from '../endpoint/endpoint-process.js';
import { NodeEndedError } from '../launch/node-exit.js';
import { noteSkippedPorts } from '../ports/port-notices.js';
import { reclaimPorts } from '../ports/reclaim-ports.js';
import { ROLLBACK_GRACE_MS, stopNodes } from '../processes/stop-nodes.js';
import { arrangeCertificates, tlsAddressOf } from '../registry/certificates.js';
import {
  type ClusterRecord,
  connectionKeyOf,
  isNode,
  isProxyArranged,
  proxyOf,
  requireClusterRecord,
  roleIn,
} from '../registry/cluster-record.js';
import { ENDPOINT, endpointAfter, knownEndpoint } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { changedFiles } from '../registry/loaded-files.js';
import { endOperation, workerOn } from '../registry/operations.js';
import { removeCluster, saveClusterRecord } from '../registry/registry.js';
import { findBasePort } from '../settings/settings-sources.js';
import { withEndpoint } from '../state/endpoint-status.js';
import { clusterStatus, withUnfinished } from '../state/status.js';
import { endReservation } from './address.js';
import { type NodesOptions, type RunningNodes, startMissingNodes, startNewNodes } from './await-nodes.js';
import { type Load, type StartContext, withInitialData } from './initial-data.js';
import { newRecord } from './new-cluster.js';
import type { StartPlan } from './plan.js';

export type StartedCluster = Omit<UpResult, 'ephemeral'> & RunningNodes;

interface Start {
  readonly home: Home;
  readonly request: UpRequest;
  readonly plan: StartPlan;
  readonly options: NodesOptions;
}

/**
 * `existing` is null for a new cluster, which is removed again after a failure. An existing one gets its nodes stopped again, unless they
 * have started and only a later step has failed.
 */
export async function applyPlan(
  context: StartContext,
  request: UpRequest,
  existing: ClusterRecord | null,
  plan: StartPlan,
  options: UpOptions,
): Promise<StartedCluster> {
  const { home } = context;
  const waiting = { ...options, wait: plan.waits, endpointPort: plan.endpoint.port };
  const start = { home, request, plan, options: waiting };
  if (plan.stopping.length > 0) await stopNodes(home, request.name, plan.stopping, ROLLBACK_GRACE_MS);
  const wasExposed = !existing?.tls && isBeyondLoopback(knownEndpoint(home, request.name)?.bind);
  const started = await withInitialData(context, request, plan, options, async (load) => {
    if (existing === null) return create(start, load);
    const record = changed(await reclaimPorts(home, existing, plan.endpoint.port), plan.changes);
    return finish(start, await startExisting(start, record), load);
  });
  const isExposed = !started.record.tls && isBeyondLoopback(started.status.endpoint?.bind);
  return isExposed && !wasExposed ? { ...started, exposesPassword: true } : started;
}

async function create(start: Start, load: Load | null): Promise<StartedCluster> {
  const { home, plan, request } = start;
  const { firstPort, name, operation, rollback } = request;
  const record = changed(await newRecord(home, { ...request, ...load }, plan), plan.changes);
  try {
    const nodes = await startBesideEndpoint(start, record);
    // The worker of a restore outlasts the lock. Its socket needs the folder of the cluster, which exists only now.
    if (operation) home.machine.announce(home.clusterFolder(name), workerOn(record, operation));
    const started = await finish(start, nodes, load);
    // Nobody expects certain ports of a temporary cluster.
    if (!record.portsFixed && firstPort === undefined)
      await noteSkippedPorts(home, started.record, findBasePort(home, process.env), plan.endpoint.port);
    const promisedPort = endReservation(home, request);
    const hasOtherAddress = promisedPort !== undefined && promisedPort !== started.status.endpoint?.port;
    // That a proxy starts with its cluster is not worth a word.
    return { ...started, hasOtherAddress, proxyChange: undefined };
  } catch (error) {
    if (!rollback) throw error;
    await stopNodes(home, name, [ENDPOINT, ...plan.nodes], ROLLBACK_GRACE_MS);
    removeCluster(home, name);
    throw error instanceof NodeEndedError ? error.afterRollback() : error;
  }
}

/** No client knows a port that conclave chooses, so such an endpoint can start beside the nodes. A later step reports its failure. */
async function startBesideEndpoint(
  { home, options, plan }: Start,
  record: ClusterRecord,
): Promise<RunningNodes> {
  const { data, endpoint } = plan;
  let arranging: Promise<unknown> | undefined;
  const beforeLaunch = (): Promise<unknown> | undefined => {
    if (data === null && endpoint.port === undefined)
      arranging ??= Promise.allSettled([arrangeEndpoint(home, record, endpoint)]);
    // Without a proxy, the nodes get the sockets of the clients, so the endpoint has to start them.
    return record.keepsConnections ? undefined : arranging;
  };
  const nodes = await startNewNodes(home, record, { ...options, beforeLaunch }).finally(() => arranging);
  // The nodes have moved to other ports, which the endpoint must know before its first client.
  if (connectionKeyOf(nodes.record) !== connectionKeyOf(record)) await stopEndpoint(home, record.name);
  return nodes;
}

async function startExisting(
  { home, options, plan, request }: Start,
  record: ClusterRecord,
): Promise<RunningNodes> {
  try {
    const nodes = await startMissingNodes(home, record, plan.nodes, options);
    const isRevived =
      plan.outcome !== 'restarted' && nodes.started.some((id) => roleIn(record, id) === 'proxy');
    return isRevived ? { ...nodes, proxyChange: 'repaired' } : nodes;
  } catch (error) {
    // Nodes that have failed have exited on their own, and the others are sound. But without a majority, the proxy is of no use.
    const unwanted = plan.nodes.filter(
      (id) => !(error instanceof NodesFailedError) || roleIn(record, id) === 'proxy',
    );
    if (request.rollback) await stopNodes(home, record.name, unwanted, ROLLBACK_GRACE_MS);
    throw error;
  }
}

/** The endpoint comes last, so that applications see no partial load. */
async function finish(start: Start, running: RunningNodes, load: Load | null): Promise<StartedCluster> {
  const { home, options, plan, request } = start;
  let nodes = running;
  const tlsWarning = arrangeCertificates(
    home,
    nodes.record,
    endpointAfter(knownEndpoint(home, request.name), plan.endpoint)?.bind,
  );
  if (load !== null) nodes = { ...nodes, status: await clusterStatus(home, await load.run(nodes.record)) };
  if (plan.arrangesProxy) nodes = await withProxy(home, nodes, options);
  const endpoint = await (plan.endpointStep === 'resume'
    ? resumeEndpoint(home, nodes.record)
    : changeEndpoint(home, nodes.record, plan.endpoint, {
        isNew: plan.outcome === 'created',
        isOutdated: plan.endpointStep === 'replace',
      }));
  const record = saveOutcome(start);
  return {
    ...nodes,
    record,
    started: nodes.started.filter((id) => roleIn(record, id) !== 'proxy'),
    outcome: plan.outcome,
    status: withUnfinished(home, record, withEndpoint(record, nodes.status, endpoint?.status ?? null)),
    endpointChange: endpoint?.change,
    caFile: tlsAddressOf(home, record, 'localhost')?.caFile,
    tlsWarning,
    loaded: plan.data ?? undefined,
    changedData: await changedFiles(record, request.project?.summary.data ?? record.data ?? []),
    unapplied: plan.unapplied,
    hasLostPower: nodes.record.hasLostPower,
    isUpgraded: plan.upgradesData,
    ignored: plan.ignored,
  };
}

async function withProxy(home: Home, nodes: RunningNodes, options: NodesOptions): Promise<RunningNodes> {
  const { keepsConnections, name } = nodes.record;
  const proxy = proxyOf(nodes.record);
  const isRunning = nodes.status.nodes.every(({ id, process }) => id !== proxy || process === 'running');
  if (isRunning && isProxyArranged(nodes.record)) return nodes;
  saveClusterRecord(home, { ...requireClusterRecord(home, name), keepsConnections });
  const { arrangeProxy } = await import('../members/proxy-node.js');
  await arrangeProxy(home, name, options, options.endpointPort);
  const record = requireClusterRecord(home, name);
  const failed = nodes.failed.filter(({ id }) => id !== proxy);
  const proxyChange = record.members.every(isNode) ? 'removed' : proxy === undefined ? 'added' : 'repaired';
  const started = nodes.started.filter((id) => id !== proxy);
  return { ...nodes, record, started, failed, proxyChange, status: await clusterStatus(home, record) };
}

function saveOutcome({ home, plan, request }: Start): ClusterRecord {
  const present = requireClusterRecord(home, request.name);
  const record = changed(present, plan.finalChanges);
  // A cluster that already runs must also come up on a full disk.
  if (JSON.stringify(record) !== JSON.stringify(present)) saveClusterRecord(home, record);
  const recovery = plan.endsRecovery ? operationOf(record, 'recover') : undefined;
  return recovery === undefined ? record : endOperation(home, record, recovery);
}

/** The plan changes no field that would make the record one of another kind. */
function changed(record: ClusterRecord, changes: StartPlan['changes']): ClusterRecord {
  return { ...record, ...changes } as ClusterRecord;
}
