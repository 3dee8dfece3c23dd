/** Brings a cluster up: creates it, or starts the nodes that are down. Rolls back on failure. */

import { UserError, usageError } from '../../base/errors/user-error.js';
import { readPasswordFile } from '../../base/input/password-file.js';
import { ENGINES, hasOwnLog } from '../../contracts/report/engines.js';
import type { UpOptions, UpRequest, UpResult } from '../api/clusters.js';
import { checkClusterName, clusterExists, notStartedHere } from '../api/clusters.js';
import { NodesFailedError } from '../api/control.js';
import { checkEndpointChoice } from '../api/endpoint.js';
import { operationOf } from '../api/operation.js';
import type { ClusterStatus, EndpointStatus } from '../api/status.js';
import { withDevEndpoint, withDevUser } from './development/dev-users.js';
import { joinExisting } from './development/existing-cluster.js';
import { chooseTiming } from './election-timing.js';
import {
  arrangeEndpoint,
  checkEndpointPlace,
  stopEndpoint,
  stopHungEndpoint,
  tryStartEndpoint,
} from './endpoint/endpoint-process.js';
import { type DataContext, type Fill, withInitialData } from './initial-data.js';
import { type ClusterPlan, moveToFreePorts, planCluster } from './new-cluster.js';
import { findEtcd } from './processes/etcd-settings.js';
import { type ClusterContext, nodeEntryFile } from './processes/launch.js';
import { NodeEndedError } from './processes/node-exit.js';
import { describeFailures, type FailedNode, requireQuorum } from './processes/node-failure.js';
import { forgetEtcdData } from './processes/node-files.js';
import { type StartedNodes, startEachNode } from './processes/start-nodes.js';
import { processesBeforeStart, stopNodes } from './processes/stop-nodes.js';
import {
  type ClusterRecord,
  connectionKeyOf,
  isMajority,
  neededMembersOf,
  readClusterRecord,
  removalCommand,
  settledMembersOf,
} from './registry/cluster-record.js';
import { knownEndpoint } from './registry/endpoint-file.js';
import type { Home } from './registry/home.js';
import { withoutRemovedVoters } from './registry/intact-data.js';
import { type LockOwner, ownIdentity, withOperationLock } from './registry/operation-lock.js';
import { endOperation, withOperation } from './registry/operations.js';
import { withPassword } from './registry/password.js';
import { portsOf } from './registry/ports.js';
import { removeCluster, saveClusterRecord } from './registry/registry.js';
import { awaitApplied } from './state/await-applied.js';
import { awaitUsable, findEnded, type Judge } from './state/await-cluster.js';
import { endpointStatus, withEndpoint } from './state/endpoint-status.js';
import { clusterStatus, observeNodes, withUnfinished } from './state/status.js';
import { describeProblem, groupTroubles } from './state/trouble.js';
import {
  checkPasswordSource,
  checkSameShape,
  newSharding,
  withEtcdProgram,
  withMemoryLimit,
  withTiming,
} from './up-request.js';

const PORT_ATTEMPTS_MAX = 5;
/** A few split votes in a row are bad luck; more are a fault. */
const ELECTIONS_MAX = 4;
/** Nodes that are rolled back have nothing to lose, so they get little time to exit. */
const ROLLBACK_GRACE_MS = 1000;

export interface StartedCluster extends Omit<UpResult, 'ephemeral'> {
  readonly record: ClusterRecord;
}

/**
 * Creates the cluster, or starts those nodes of an existing one that are down. Throws a `UserError` after
 * rolling back everything that this call started. The exception: if nodes fail and too few are left for a quorum,
 * those that started keep running.
 */
export function bringUp(
  context: ClusterContext & DataContext,
  request: UpRequest,
  options: UpOptions,
): Promise<StartedCluster> {
  checkClusterName(request.name);
  const { home } = context;
  // Another `up` may be loading data, which takes as long as the files require. The lines of a Procfile always wait for each other.
  const keepsWaiting = (owner: LockOwner | null): boolean =>
    options.isPatient &&
    owner?.operation === 'up' &&
    (request.isForDev || (request.data ?? readClusterRecord(home, request.name)?.data ?? []).length > 0);
  return withOperationLock(home, request.name, 'up', { ...options, keepsWaiting }, async () => {
    const existing = readClusterRecord(home, request.name);
    checkEndpointChoice(request, request.sharding?.shards !== undefined);
    checkPasswordSource(request, knownEndpoint(home, request.name)?.bind);
    if (existing === null)
      return withInitialData(
        context,
        null,
        withDevEndpoint(request, request.sharding),
        options,
        (whole, fill) => createCluster(context, whole, options, fill),
      );
    if (existing.attached !== undefined) throw notStartedHere(existing.name);
    if (request.isNew === true) throw clusterExists(request.name, removalCommand(existing));
    return joinExisting(home, existing, request, async (record, fitted) => {
      checkEndpointChoice(fitted, record.sharding !== undefined);
      await checkEndpointPlace(home, fitted, Boolean(fitted.password ?? record.password));
      return withInitialData(context, record, fitted, options, (whole, fill) =>
        restartCluster(context, record, whole, options, fill),
      );
    });
  });
}

/** Loads the data if that is due, and then starts the endpoint, unless it answers already. */
async function completeStart(
  home: Home,
  started: StartedCluster,
  request: UpRequest,
  fill?: Fill,
): Promise<StartedCluster> {
  if (fill !== undefined) {
    const record = await fill(started.record);
    const status = await clusterStatus(home, record);
    return completeStart(home, { ...started, record, status, loaded: record.data }, request);
  }
  if (request.standalone === true) requireUpgraded(started.status);
  const before = started.outcome === 'created' ? null : await stopHungEndpoint(home, started.record);
  await arrangeEndpoint(home, started.record, request);
  const after = await endpointStatus(home, started.record);
  return {
    ...started,
    endpointChange: changeBetween(before, after),
    status: withEndpoint(started.status, after),
  };
}

function changeBetween(
  before: EndpointStatus | null,
  after: EndpointStatus | null,
): UpResult['endpointChange'] {
  if (after === null) return before === null ? undefined : 'removed';
  if (before === null || before.pid === null) return 'started';
  if (before.pid !== after.pid) return 'restarted';
  return before.process === 'paused' ? 'resumed' : undefined;
}

/** It is the node that answers a client of the endpoint, and one of an earlier release always calls itself a cluster. */
function requireUpgraded({ cluster, otherVersions = [] }: ClusterStatus): void {
  const older = otherVersions.find(({ command }) => command !== null);
  if (older === undefined) return;
  throw usageError(
    'CLUSTER_DIFFERS',
    `The cluster "${cluster}" still runs conclave ${older.version} on ${older.nodes.join(', ')}, so it cannot become standalone yet.`,
    `Upgrade it first: ${older.command}`,
  );
}

async function createCluster(
  context: ClusterContext,
  request: UpRequest,
  options: UpOptions,
  fill?: Fill,
): Promise<StartedCluster> {
  const timing = chooseTiming(
    request.tempo ?? request.defaults.tempo,
    request.heartbeatMs,
    request.electionTimeoutMs,
  );
  const { firstPort, passwordFile } = request.defaults;
  const engine = request.engine ?? request.defaults.engine;
  const nodes = request.nodes ?? request.defaults.nodes;
  const plan: ClusterPlan = {
    ...timing,
    name: request.name,
    nodes,
    engine,
    sharding: newSharding(request, engine, nodes),
    ephemeral: request.ephemeral ?? false,
    skipsSync: request.skipsSync,
    basePort: request.basePort,
    firstPort,
    endpointPort: request.port,
    password: request.password ?? (passwordFile === undefined ? undefined : readPasswordFile(passwordFile)),
    etcdProgram: ENGINES[engine].hasOwnData ? undefined : findEtcd(request.etcdProgram, process.env),
  };
  await checkEndpointPlace(context.home, request, Boolean(plan.password));
  const described = {
    ...withMemoryLimit(await planCluster(context.home, plan), request, true),
    ...(request.data?.length ? { data: request.data } : {}),
    ...(request.project && { project: request.project.summary }),
  };
  const planned = request.isForDev ? withDevUser(context.home, described) : described;
  const { operation } = request;
  const record =
    operation === undefined ? planned : withOperation(planned, { ...operation, worker: ownIdentity() });
  const allIds = record.members.map((member) => member.id);
  try {
    const starting = startNodes(context, record, allIds, request, options, throwFirst);
    // No client knows a port that conclave chooses, so such an endpoint can start beside the nodes. `completeStart` reports a failure.
    if (
      fill === undefined &&
      request.port === undefined &&
      readClusterRecord(context.home, record.name) !== null
    )
      await Promise.allSettled([starting, arrangeEndpoint(context.home, record, request)]);
    const ready = await starting;
    // The nodes have moved to other ports, which the endpoint must know before its first client.
    if (connectionKeyOf(ready.record) !== connectionKeyOf(record))
      await stopEndpoint(context.home, record.name);
    return await completeStart(context.home, { outcome: 'created', ...ready }, request, fill);
  } catch (error) {
    if (!request.rollback) throw error;
    await stopEndpoint(context.home, record.name);
    await stopNodes(context.home, record.name, allIds, ROLLBACK_GRACE_MS);
    removeCluster(context.home, record.name);
    throw error instanceof NodeEndedError ? error.afterRollback() : error;
  }
}

/** Starts the nodes that are down, which is also the last step of a recovery. The caller holds the operation lock. */
export async function restartCluster(
  context: ClusterContext,
  existing: ClusterRecord,
  request: UpRequest,
  options: UpOptions,
  fill?: Fill,
): Promise<StartedCluster> {
  const { home } = context;
  const started = await completeStart(
    home,
    await startMissing(context, existing, request, options),
    request,
    fill,
  );
  const recovery = request.wait ? operationOf(existing, 'recover') : undefined;
  const record = recovery === undefined ? started.record : endOperation(home, started.record, recovery);
  return { ...started, record, status: withUnfinished(home, record, started.status) };
}

/** Starts a resting cluster for a command on its data, which needs no endpoint. The caller holds the operation lock. */
export async function resumeCluster(home: Home, record: ClusterRecord, options: UpOptions): Promise<void> {
  const defaults = { nodes: 1, engine: record.engine, tempo: 'normal' } as const;
  const request = { name: record.name, defaults, wait: true, rollback: true };
  const started = await startMissing({ home, entryFile: nodeEntryFile() }, record, request, options);
  await tryStartEndpoint(home, record.name);
  saveClusterRecord(home, { ...started.record, formed: true, isResting: undefined });
}

async function startMissing(
  context: ClusterContext,
  existing: ClusterRecord,
  request: UpRequest,
  options: UpOptions,
): Promise<StartedCluster> {
  const { home } = context;
  checkSameShape(existing, request);
  const ids = neededMembersOf(existing);
  const processes = await processesBeforeStart(home, existing, ids);
  const down = ids.filter((id) => (processes.get(id) ?? []).length === 0);
  const allDown = down.length === ids.length;
  const shaped = withEtcdProgram(withTiming(existing, request, allDown), request);
  const record = withPassword(withMemoryLimit(shaped, request, allDown), request.password, allDown);
  if (request.wait) await requireAble(home, record);
  if (down.length === 0) {
    const untouched = { record, launched: [], failed: [] };
    const { status } = await awaitStart(context, untouched, request.wait, options, () => undefined);
    return { outcome: 'already running', started: [], failed: [], record, status };
  }
  // Wait until all nodes have settled, so that the error names every node that cannot start.
  const judge: Judge = (failed, isSettled) => {
    if (!isSettled) return;
    const able = ids.filter((id) => !failed.some((one) => one.id === id));
    requireQuorum(home, record, failed, able);
  };
  try {
    const ready = await startNodes(context, record, down, request, options, judge);
    return { outcome: allDown ? 'restarted' : 'completed', ...ready };
  } catch (error) {
    // The nodes that failed have exited on their own, and the others are sound: nothing to roll back.
    const isPartial = error instanceof NodesFailedError;
    if (request.rollback && !isPartial) await stopNodes(home, record.name, down, ROLLBACK_GRACE_MS);
    throw error;
  }
}

/**
 * Throws if so many nodes are paused or isolated that there can be no quorum. Someone did that on purpose, so
 * `up` does not undo it.
 */
async function requireAble(home: Home, record: ClusterRecord): Promise<void> {
  const groups = groupTroubles(await observeNodes(home, record)).filter(
    ({ trouble }) => trouble === 'paused' || trouble === 'isolated',
  );
  const stuck = groups.flatMap(({ ids }) => ids);
  const able = settledMembersOf(record)
    .map(({ id }) => id)
    .filter((id) => !stuck.includes(id));
  if (isMajority(withoutRemovedVoters(home, record), able)) return;
  const { problem, hint } = describeProblem(home, record, groups);
  throw new UserError('NO_QUORUM', `The cluster "${record.name}" cannot serve: ${problem}.`, hint);
}

/** A new cluster starts completely or not at all. */
function throwFirst(failed: readonly FailedNode[]): void {
  const [first] = failed;
  if (first !== undefined) throw first.error;
}

/**
 * Starts nodes in parallel. A cluster that was never ready moves to other ports if some turn out to be taken.
 */
async function startNodes(
  context: ClusterContext,
  planned: ClusterRecord,
  ids: readonly string[],
  { port, wait }: UpRequest,
  options: UpOptions,
  judge: Judge,
): Promise<Omit<StartedCluster, 'outcome'>> {
  const { home } = context;
  const avoid = new Set(port === undefined ? [] : [port]);
  let record = planned;
  for (let attempt = 1; ; attempt += 1) {
    options.signal?.throwIfAborted();
    const started = startEachNode(context, record, ids);
    record = started.record;
    const mayMove = canChangePorts(record, ids);
    try {
      const ready = await awaitStart(context, started, wait, options, (failed, isSettled) => {
        if (mayMove) throwFirst(failed.filter(({ error }) => isPortTaken(error)));
        judge(failed, isSettled);
      });
      if (wait && !record.formed) saveClusterRecord(home, { ...record, formed: true });
      const failed = describeFailures(ready.failed);
      const running = ids.filter((id) => !failed.some((one) => one.id === id));
      return { record, status: ready.status, started: running, failed };
    } catch (error) {
      if (!mayMove || !isPortTaken(error) || attempt === PORT_ATTEMPTS_MAX) throw error;
      await stopNodes(home, record.name, ids, ROLLBACK_GRACE_MS);
      for (const id of ids) forgetEtcdData(home, record, id);
      addPortsOf(avoid, record, error.node);
      record = await moveToFreePorts(home, record, avoid);
    }
  }
}

async function awaitStart(
  context: ClusterContext,
  started: StartedNodes,
  wait: boolean,
  options: UpOptions,
  judge: Judge,
): Promise<{ readonly status: ClusterStatus; readonly failed: readonly FailedNode[] }> {
  const { record, launched } = started;
  if (wait) {
    const electionsMs = options.isPatient ? ELECTIONS_MAX * 2 * record.electionTimeoutMs : 0;
    const timeoutMs = Math.max(options.timeoutMs, electionsMs);
    const usable = await awaitUsable(context, started, judge, { ...options, timeoutMs });
    if (!hasOwnLog(ENGINES[record.engine]) || !record.formed) return usable;
    const ids = record.members.map(({ id }) => id);
    const status = await awaitApplied(context.home, record, ids, options);
    // Applying its log may end a node, as when its data does not fit into the memory.
    const ended = findEnded(context.home, record, launched).filter(({ id }) =>
      usable.failed.every((one) => one.id !== id),
    );
    const failed = [...usable.failed, ...ended];
    judge(failed, true);
    return { status, failed };
  }
  const failed = [...started.failed, ...findEnded(context.home, record, launched)];
  judge(failed, true);
  return { status: await clusterStatus(context.home, record), failed };
}

/** Ports can change only if the user did not choose them and the cluster was never ready. */
function canChangePorts(record: ClusterRecord, ids: readonly string[]): boolean {
  return !record.formed && !record.portsFixed && ids.length === record.members.length;
}

function isPortTaken(error: unknown): error is NodeEndedError {
  return error instanceof NodeEndedError && error.fatalCode === 'PORT_TAKEN';
}

function addPortsOf(ports: Set<number>, record: ClusterRecord, node: string): void {
  for (const port of record.members.filter(({ id }) => id === node).flatMap(portsOf)) ports.add(port);
}
