/** Starts a cluster, for `up`, `dev`, `restore` and temporary clusters alike: observe what exists, plan, and apply. */

import { isDeepStrictEqual } from 'node:util';
import { usageError } from '../../../base/errors/user-error.js';
import {
  checkClusterName,
  type UpOptions,
  type UpPlan,
  type UpRequest,
  type UpResult,
} from '../../api/clusters.js';
import { NodesFailedError } from '../../api/control.js';
import { asksForEndpoint } from '../../api/endpoint.js';
import { operationOf } from '../../api/operation.js';
import {
  arrangeEndpoint,
  changeEndpoint,
  checkEndpointPlace,
  resumeEndpoint,
  stopEndpoint,
} from '../endpoint/endpoint-process.js';
import { hasEarlierData, warnOfEarlierData } from '../launch/migrations/earlier-data.js';
import { NodeEndedError } from '../launch/node-exit.js';
import { noteSkippedPorts } from '../ports/port-notices.js';
import { reclaimPorts } from '../ports/reclaim-ports.js';
import { refuseOldProcesses } from '../processes/old-processes.js';
import { requireInSight, withNodesInSight } from '../processes/out-of-sight.js';
import { processesBeforeStart, ROLLBACK_GRACE_MS, stopNodes } from '../processes/stop-nodes.js';
import {
  type ClusterRecord,
  connectionKeyOf,
  isProxyArranged,
  neededMembersOf,
  readClusterRecord,
  requireClusterRecord,
} from '../registry/cluster-record.js';
import { ENDPOINT, knownEndpoint } from '../registry/endpoint-file.js';
import { findEtcd } from '../registry/etcd-settings.js';
import type { Home } from '../registry/home.js';
import { changedFiles } from '../registry/loaded-files.js';
import { type LockOwner, RESTING_OPERATION } from '../registry/operation-lock.js';
import { endOperation, workerOn } from '../registry/operations.js';
import { removeCluster, saveClusterRecord } from '../registry/registry.js';
import { findBasePort } from '../settings/settings-sources.js';
import { withEndpoint } from '../state/endpoint-status.js';
import { otherEndpointVersions } from '../state/other-versions.js';
import { clusterStatus, withUnfinished } from '../state/status.js';
import { endReservation, withAddress } from './address.js';
import { type NodesOptions, type RunningNodes, startMissingNodes, startNewNodes } from './await-nodes.js';
import { type StartContext, withInitialData } from './initial-data.js';
import { newRecord } from './new-cluster.js';
import { describePlan, planStart, type StartPlan } from './plan.js';
import type { Observed } from './shape.js';

export type StartedCluster = Omit<UpResult, 'ephemeral'> & RunningNodes;

/** See `startLocked`. */
export function bringUp(
  context: StartContext,
  request: UpRequest,
  options: UpOptions,
): Promise<StartedCluster> {
  const { name, purpose, settings } = request;
  checkClusterName(name);
  // Another `up` may be loading data, which takes as long as the files require. The lines of a Procfile always wait for each other.
  const keepsWaiting = (owner: LockOwner | null): boolean =>
    options.isPatient &&
    (owner?.operation === RESTING_OPERATION ||
      (owner?.operation === 'up' &&
        (purpose === 'dev' ||
          (settings.data ?? readClusterRecord(context.home, name)?.data ?? []).length > 0)));
  return withNodesInSight(context.home, name, 'up', { ...options, keepsWaiting }, () =>
    startLocked(context, request, options),
  );
}

/**
 * Creates the cluster, or starts those nodes of an existing one that are down. The caller holds the operation lock. After a failure, a new
 * cluster is removed again. An existing one gets its nodes stopped again, unless they have started and only a later step has failed.
 */
export async function startLocked(
  context: StartContext,
  request: UpRequest,
  options: UpOptions,
): Promise<StartedCluster> {
  const { home } = context;
  const { name, purpose } = request;
  const { observed, plan, stopping } = await observeAndPlan(home, request);
  requireNoRefusal(plan);
  await checkEndpointPlace(home, name, plan.endpoint);
  if (stopping !== undefined) await stopNodes(home, name, [stopping], ROLLBACK_GRACE_MS);

  return withInitialData(context, request, plan, options, async (load) => {
    const isNew = observed.record === null;
    const planned = await recordOf(home, { ...request, ...load }, observed, plan);
    const changesProxy = purpose !== 'wake' && !isProxyArranged(planned);
    const wait = request.wait || load !== null || changesProxy;
    const waiting = { ...options, wait, endpointPort: plan.endpoint.port };
    let nodes: RunningNodes | undefined;
    try {
      nodes = isNew
        ? await startBesideEndpoint(home, planned, plan, waiting)
        : await startMissingNodes(home, planned, plan.nodes, waiting);
      // The worker of a restore outlasts the lock. Its socket needs the folder of the cluster, which exists only now.
      if (isNew && request.operation)
        home.machine.announce(home.clusterFolder(name), workerOn(planned, request.operation));
      if (load !== null)
        nodes = { ...nodes, status: await clusterStatus(home, await load.run(nodes.record)) };
      if (purpose !== 'wake' && wait) nodes = await withProxy(home, nodes, waiting);
      const { status } = nodes;
      const endpoint = await (purpose === 'wake'
        ? resumeEndpoint(home, nodes.record)
        : changeEndpoint(home, nodes.record, plan.endpoint, {
            isNew,
            isOutdated: observed.isEndpointOutdated === true,
          }));
      const record = saveOutcome(home, request, plan, planned);
      // Nobody expects certain ports of a temporary cluster.
      if (isNew && !record.portsFixed && request.firstPort === undefined)
        await noteSkippedPorts(home, record, findBasePort(home, process.env), plan.endpoint.port);
      const promisedPort = isNew ? endReservation(home, request) : undefined;
      return {
        ...nodes,
        record,
        started: nodes.started.filter((id) => id !== record.proxy),
        proxyChange: proxyChangeOf(observed, nodes),
        outcome: outcomeOf(observed),
        status: withUnfinished(home, record, withEndpoint(record, status, endpoint?.status ?? null)),
        endpointChange: endpoint?.change,
        hasOtherAddress: promisedPort !== undefined && promisedPort !== endpoint?.status?.port,
        loaded: plan.data ?? undefined,
        changedData: await changedFiles(record, request.project?.summary.data ?? record.data ?? []),
        unapplied: plan.unapplied,
        hasLostPower: nodes.record.hasLostPower,
        isUpgraded: observed.isStopped && observed.hasEarlierData,
        ignored: plan.ignored,
      };
    } catch (error) {
      if (!request.rollback || (!isNew && nodes !== undefined)) throw error;
      // Nodes that have failed have exited on their own, and the others are sound. But without a majority, the proxy is of no use.
      const keepsNodes = !isNew && error instanceof NodesFailedError;
      const unwanted = plan.nodes.filter((id) => !keepsNodes || id === planned.proxy);
      await stopNodes(home, name, isNew ? [ENDPOINT, ...unwanted] : unwanted, ROLLBACK_GRACE_MS);
      if (isNew) removeCluster(home, name);
      throw isNew && error instanceof NodeEndedError ? error.afterRollback() : error;
    }
  });
}

async function withProxy(home: Home, nodes: RunningNodes, options: NodesOptions): Promise<RunningNodes> {
  const { keepsConnections, name, proxy } = nodes.record;
  const isRunning = nodes.status.nodes.every(({ id, process }) => id !== proxy || process === 'running');
  if (isRunning && isProxyArranged(nodes.record)) return nodes;
  saveClusterRecord(home, { ...requireClusterRecord(home, name), keepsConnections });
  const { arrangeProxy } = await import('../members/proxy-node.js');
  await arrangeProxy(home, name, options, options.endpointPort);
  const record = requireClusterRecord(home, name);
  const failed = nodes.failed.filter(({ id }) => id !== proxy);
  const proxyChange = record.proxy === undefined ? 'removed' : proxy === undefined ? 'added' : 'repaired';
  const started = nodes.started.filter((id) => id !== proxy);
  return { ...nodes, record, started, failed, proxyChange, status: await clusterStatus(home, record) };
}

/** That a proxy starts with its cluster is not worth a word. */
function proxyChangeOf({ isStopped, record }: Observed, nodes: RunningNodes): UpResult['proxyChange'] {
  if (record === null) return undefined;
  const isRevived = !isStopped && nodes.started.some((id) => id === record.proxy);
  return nodes.proxyChange ?? (isRevived ? 'repaired' : undefined);
}

function outcomeOf({ down, isStopped, record }: Observed): UpResult['outcome'] {
  if (record === null) return 'created';
  if (isStopped) return 'restarted';
  return down.some((id) => id !== record.proxy) ? 'completed' : 'already running';
}

/** See `Clusters.plan`. */
export async function previewStart(home: Home, request: UpRequest): Promise<UpPlan> {
  await requireInSight(home, request.name);
  const record = readClusterRecord(home, request.name);
  if (record !== null) await refuseOldProcesses(home, record);
  const { observed, plan } = await observeAndPlan(home, request);
  if (observed.record !== null && observed.isStopped) warnOfEarlierData(home, observed.record);
  return describePlan(request, observed, plan);
}

/** A proxy that has outlived all nodes keeps its clients, unless it is all that stands in the way of a change. It is then `stopping`. */
async function observeAndPlan(
  home: Home,
  request: UpRequest,
): Promise<{ readonly observed: Observed; readonly plan: StartPlan; readonly stopping?: string }> {
  const observed = await observe(home, request);
  const plan = planStart(await withAddress(home, request, observed), observed);
  const { down, record } = observed;
  const obstacles = ({ refused, unapplied }: StartPlan): number => refused.length + unapplied.length;
  if (record?.proxy === undefined || obstacles(plan) === 0) return { observed, plan };
  const ids = neededMembersOf(record);
  if (ids.filter((id) => !down.includes(id)).join() !== record.proxy) return { observed, plan };
  const stopped = { ...observed, down: ids, isStopped: true };
  const after = planStart(await withAddress(home, request, stopped), stopped);
  return obstacles(after) < obstacles(plan)
    ? { observed: stopped, plan: after, stopping: record.proxy }
    : { observed, plan };
}

async function observe(home: Home, { name, settings }: UpRequest): Promise<Observed> {
  const record = readClusterRecord(home, name);
  const ids = record === null ? [] : neededMembersOf(record);
  const processes = record && (await processesBeforeStart(home, record, [...ids, ENDPOINT]));
  const isRunning = (id: string): boolean => (processes?.get(id) ?? []).length > 0;
  const down = ids.filter((id) => !isRunning(id));
  const endpoint = knownEndpoint(home, name);
  const isStopped = down.length === ids.length;
  return {
    record,
    endpoint,
    isEndpointRunning: isRunning(ENDPOINT),
    isEndpointOutdated: record !== null && (await isEndpointLeftBehind(home, record)),
    down,
    isStopped,
    hasEarlierData: record !== null && hasEarlierData(home, record),
    hasOtherRelease:
      record !== null &&
      record.keepsConnections === undefined &&
      !isStopped &&
      (endpoint !== null || asksForEndpoint(settings)) &&
      (await clusterStatus(home, record)).otherVersions !== undefined,
  };
}

function requireNoRefusal({ refused }: StartPlan): void {
  if (refused.length === 0) return;
  const [reasons, hints] = [refused.map(({ reason }) => reason), new Set(refused.map(({ hint }) => hint))];
  throw usageError('CLUSTER_DIFFERS', reasons.join('\n'), [...hints].join('\n'));
}

/** The record is saved before any node starts. So it has to say by then that the cluster stops with its users. */
async function recordOf(
  home: Home,
  request: UpRequest,
  observed: Observed,
  plan: StartPlan,
): Promise<ClusterRecord> {
  const { purpose, settings } = request;
  const etcdProgram =
    observed.record && settings['etcd-binary'] && findEtcd(settings['etcd-binary'], process.env);
  const record =
    observed.record === null
      ? await newRecord(home, request, plan)
      : await reclaimPorts(home, observed.record, plan.endpoint.port);
  const startsForUser =
    (purpose === 'dev' || purpose === 'wake') && observed.isStopped && !observed.isEndpointRunning;
  return {
    ...withEtcdProgram(record, etcdProgram),
    ...plan.changes,
    // The endpoint is still open, so a start that fails must leave the mark for the next one.
    ...(record.isOpenedByProject && { isOpenedByProject: true }),
    ...(startsForUser && { dev: { users: [], stopsAfterLast: true } }),
  };
}

/** No client knows a port that conclave chooses, so such an endpoint can start beside the nodes. A later step reports its failure. */
async function startBesideEndpoint(
  home: Home,
  record: ClusterRecord,
  { data, endpoint }: StartPlan,
  options: NodesOptions,
): Promise<RunningNodes> {
  const starting = startNewNodes(home, record, options);
  if (data === null && endpoint.port === undefined && home.machine.isThere(home.recordFile(record.name)))
    await Promise.allSettled([starting, arrangeEndpoint(home, record, endpoint)]);
  const nodes = await starting;
  // The nodes have moved to other ports, which the endpoint must know before its first client.
  if (connectionKeyOf(nodes.record) !== connectionKeyOf(record)) await stopEndpoint(home, record.name);
  return nodes;
}

/** A start that has waited for the cluster is also the last step of a recovery. */
function saveOutcome(
  home: Home,
  { name, purpose, wait }: UpRequest,
  { changes, project }: StartPlan,
  planned: ClusterRecord,
): ClusterRecord {
  const present = requireClusterRecord(home, name);
  const record = {
    ...withEtcdProgram(present, planned.etcdProgram),
    ...changes,
    ...(project && { project }),
    ...(present.dev && purpose === undefined && { dev: undefined }),
    ...(present.isResting && { isResting: undefined }),
    ...(present.hasLostPower && purpose !== 'wake' && { hasLostPower: undefined }),
  };
  if (!isDeepStrictEqual(record, present)) saveClusterRecord(home, record);
  const recovery = wait ? operationOf(record, 'recover') : undefined;
  return recovery === undefined ? record : endOperation(home, record, recovery);
}

function withEtcdProgram(record: ClusterRecord, etcdProgram: string | null | undefined): ClusterRecord {
  return etcdProgram && record.etcdProgram ? { ...record, etcdProgram } : record;
}

async function isEndpointLeftBehind(home: Home, record: ClusterRecord): Promise<boolean> {
  if (!otherEndpointVersions(home, record).some(({ command }) => command !== null)) return false;
  return (await clusterStatus(home, record)).otherVersions === undefined;
}
