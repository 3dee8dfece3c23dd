/** Compares a project's file with its existing cluster. Unlike a flag, a key that cannot be applied is no error: it comes with a pull. */
import { isDeepStrictEqual } from 'node:util';
import { UserError } from '../../../base/errors/user-error.js';
import { isBeyondLoopback } from '../../../base/system/bind-address.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { DEFAULT_REPLICAS } from '../../../contracts/shards/slots.js';
import { clusterOption, type UnappliedSetting, type UpRequest } from '../../api/clusters.js';
import { asksForEndpoint } from '../../api/endpoint.js';
import { chooseTiming } from '../election-timing.js';
import { type ClusterRecord, settledMembersOf } from '../registry/cluster-record.js';
import type { EndpointSettings } from '../registry/endpoint-file.js';
import { withPassword } from '../registry/password.js';
import { checkSameShape, withMemoryLimit, withTiming } from '../up-request.js';
import { withDevEndpoint } from './dev-users.js';

/** Keys that are checked together, each with its field in a request, and what it takes to change them. */
const GROUPS: readonly (readonly [
  Readonly<Record<string, keyof UpRequest>>,
  'resize' | 'restart' | 'rebuild',
])[] = [
  [{ nodes: 'nodes' }, 'resize'],
  [{ engine: 'engine' }, 'rebuild'],
  [{ shards: 'sharding' }, 'rebuild'],
  [{ standalone: 'standalone' }, 'rebuild'],
  [{ 'base-port': 'basePort' }, 'rebuild'],
  [{ tempo: 'tempo', heartbeat: 'heartbeatMs', 'election-timeout': 'electionTimeoutMs' }, 'restart'],
  [{ 'max-memory': 'dataBytesMax' }, 'restart'],
  [{ 'password-file': 'password' }, 'restart'],
];

/** Takes those values of the file out of the request that the cluster cannot get now. */
export function fitToCluster(
  record: ClusterRecord,
  request: UpRequest,
  isStopped: boolean,
  endpoint: EndpointSettings | null,
): { readonly request: UpRequest; readonly unapplied: readonly UnappliedSetting[] } {
  const { defaults, name, project, rollback, wait } = request;
  const unapplied = [...editsSinceStart(record, request, endpoint)];
  const isOpen = isBeyondLoopback(endpoint?.bind);
  const dropped: Partial<Record<keyof UpRequest, undefined>> = {};
  for (const [group, way] of GROUPS) {
    const ofFile = Object.entries(group).filter(([key]) => project?.usedKeys.includes(key));
    if (ofFile.length === 0) continue;
    const fields = Object.fromEntries(Object.values(group).map((field) => [field, request[field]]));
    if ('password' in fields && isOpen && request.password !== record.password) {
      dropped.password = undefined;
      unapplied.push({
        key: 'password-file',
        reason:
          'The endpoint is open to other machines, so a file that comes with a pull cannot replace its password.',
        hint: `To replace it yourself: conclave down${clusterOption(name)} && conclave up --password-file FILE${clusterOption(name)}`,
      });
      continue;
    }
    const obstacle = obstacleTo(record, { defaults, name, rollback, wait, ...fields }, isStopped);
    if (obstacle === null) continue;
    const hints = {
      resize: ENGINES[record.engine].hasOwnData ? obstacle.hint : null,
      restart: obstacle.code === 'CLUSTER_DIFFERS' ? restartHint(record) : null,
      rebuild: null,
    };
    for (const [key, field] of ofFile) {
      dropped[field] = undefined;
      unapplied.push({ key, reason: obstacle.message, hint: hints[way] ?? rebuildHint(record) });
    }
  }
  return { request: Object.assign({ ...request }, dropped), unapplied };
}

function obstacleTo(record: ClusterRecord, request: UpRequest, isStopped: boolean): UserError | null {
  if (request.standalone && record.sharding !== undefined)
    return new UserError('CLUSTER_DIFFERS', `The cluster "${record.name}" has shards.`);
  try {
    checkSameShape(record, request);
    withTiming(record, request, isStopped);
    withMemoryLimit(record, request, isStopped);
    withPassword(record, request.password, isStopped);
    return null;
  } catch (error) {
    if (error instanceof UserError && error.code !== 'BAD_TIMING') return error;
    throw error;
  }
}

/** The cluster itself does not show these changes, so only the first start after the edit can name them. */
function editsSinceStart(
  record: ClusterRecord,
  request: UpRequest,
  endpoint: EndpointSettings | null,
): readonly UnappliedSetting[] {
  const [before, now] = [record.project, request.project?.summary];
  if (before === undefined || now === undefined) return [];
  const differences = differencesFromNew(record, request, endpoint);
  const removed = before.keys
    .filter((key) => !now.keys.includes(key) && differences[key])
    .map((key) => ({
      key,
      reason: 'The key was removed, but the cluster keeps its last value.',
      hint: 'Put the key back with the value that you want, and conclave will apply it or tell you how.',
    }));
  if (now.data.length === 0 || isDeepStrictEqual(before.data, now.data)) return removed;
  const option = clusterOption(record.name);
  const reason = 'The list of files has changed, but a start loads them only into a new cluster.';
  const hint = `To add the keys of a file: conclave import FILE${option}\nTo delete all keys and load the list: conclave reset${option}`;
  return [...removed, { key: 'data', reason, hint }];
}

/** For each key, whether the cluster differs from one that this request would create. */
function differencesFromNew(
  record: ClusterRecord,
  request: UpRequest,
  endpoint: EndpointSettings | null,
): Readonly<Record<string, boolean>> {
  const { defaults, sharding = {} } = request;
  const wanted = withDevEndpoint(request, sharding);
  const timing = chooseTiming(
    request.tempo ?? defaults.tempo,
    request.heartbeatMs,
    request.electionTimeoutMs,
  );
  const hasOtherTiming =
    timing.heartbeatMs !== record.heartbeatMs || timing.electionTimeoutMs !== record.electionTimeoutMs;
  return {
    nodes: settledMembersOf(record).length !== (request.nodes ?? defaults.nodes),
    engine: record.engine !== (request.engine ?? defaults.engine),
    shards: record.sharding?.shards !== sharding.shards,
    replicas: (record.sharding?.replicas ?? DEFAULT_REPLICAS) !== (sharding.replicas ?? DEFAULT_REPLICAS),
    redirects: Boolean(record.sharding?.redirects) !== Boolean(sharding.redirects),
    standalone: Boolean(endpoint?.standalone) !== Boolean(wanted.standalone),
    endpoint: (endpoint !== null) !== asksForEndpoint(wanted),
    port: request.port === undefined,
    bind: endpoint?.bind !== request.bind,
    'base-port': request.basePort === undefined,
    ...{ tempo: hasOtherTiming, heartbeat: hasOtherTiming, 'election-timeout': hasOtherTiming },
    'max-memory': record.dataBytesMax !== request.dataBytesMax,
    'password-file': record.password !== request.password,
  };
}

function restartHint({ ephemeral, name }: ClusterRecord): string {
  const option = clusterOption(name);
  return `It applies from the next start: conclave ${ephemeral ? 'node stop all' : 'down'}${option} && conclave up${option}`;
}

function rebuildHint({ name }: ClusterRecord): string {
  const steps = ['backup keys.backup', 'down --wipe --keep-files', 'restore keys.backup'];
  return `To create the cluster again with its keys: ${steps.map((step) => `conclave ${step}${clusterOption(name)}`).join(' && ')}`;
}
