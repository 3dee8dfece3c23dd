/** Compares a project's file with its existing cluster. Unlike a flag, a key that cannot be applied is no error: it comes with a pull. */
import { isDeepStrictEqual } from 'node:util';
import { UserError } from '../../../base/errors/user-error.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { clusterOption, type UnappliedSetting, type UpRequest } from '../../api/clusters.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import { withPassword } from '../registry/password.js';
import { checkSameShape, withMemoryLimit, withTiming } from '../up-request.js';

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
): { readonly request: UpRequest; readonly unapplied: readonly UnappliedSetting[] } {
  const { defaults, name, project, rollback, wait } = request;
  const unapplied = [...editsSinceStart(record, request)];
  const dropped: Partial<Record<keyof UpRequest, undefined>> = {};
  for (const [group, way] of GROUPS) {
    const ofFile = Object.entries(group).filter(([key]) => project?.usedKeys.includes(key));
    if (ofFile.length === 0) continue;
    const fields = Object.fromEntries(Object.values(group).map((field) => [field, request[field]]));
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
function editsSinceStart(record: ClusterRecord, { project }: UpRequest): readonly UnappliedSetting[] {
  const [before, now] = [record.project, project?.summary];
  if (before === undefined || now === undefined) return [];
  const removed = before.keys
    .filter((key) => key !== 'data' && !now.keys.includes(key))
    .map((key) => ({
      key,
      reason: 'The key was removed, but the cluster keeps its last value.',
      hint: `Set the value that you want, or start from the defaults. ${rebuildHint(record)}`,
    }));
  if (now.data.length === 0 || isDeepStrictEqual(before.data, now.data)) return removed;
  const option = clusterOption(record.name);
  const reason = 'The list of files has changed, but a start loads them only into a new cluster.';
  const hint = `To add the keys of a file: conclave import FILE${option}\nTo delete all keys and load the list: conclave reset${option}`;
  return [...removed, { key: 'data', reason, hint }];
}

function restartHint({ ephemeral, name }: ClusterRecord): string {
  const option = clusterOption(name);
  return `It applies from the next start: conclave ${ephemeral ? 'node stop all' : 'down'}${option} && conclave up${option}`;
}

function rebuildHint({ name }: ClusterRecord): string {
  const steps = ['backup keys.backup', 'down --wipe --keep-files', 'restore keys.backup'];
  return `To create the cluster again with its keys: ${steps.map((step) => `conclave ${step}${clusterOption(name)}`).join(' && ')}`;
}
