/** Compares a project's file with its existing cluster. Unlike a flag, a key that cannot be applied is no error: it comes with a pull. */

import { isDeepStrictEqual } from 'node:util';
import { usageError } from '../../../base/errors/user-error.js';
import { isBeyondLoopback } from '../../../base/system/bind-address.js';
import {
  CLUSTER_SETTINGS,
  type ClusterSettingName,
  settingsFor,
} from '../../../contracts/settings/cluster-settings.js';
import { clusterOption, type Difference, type UpRequest } from '../../api/clusters.js';
import type { WantedCluster } from '../../api/settings.js';
import { PROJECT_FILE } from '../../api/settings.js';
import type { ClusterRecord, CommonRecord } from '../registry/cluster-record.js';
import {
  ASPECTS,
  type Aspect,
  appliesAtRestart,
  differingAspects,
  isApplicable,
  reasonFor,
  rebuildRemedy,
  remedyFor,
} from './differences.js';
import type { Existing, Observed } from './observe.js';
import { type Shape, shapeOf } from './shape.js';

interface BlockedEdits {
  /** These keep the values that the cluster has. */
  readonly fields: readonly (keyof Shape)[];
  readonly unapplied: readonly Difference[];
}

/** For a start that leaves the endpoint and the data as they are. The other edits of the file wait for `up` or `dev`. */
export function forNodesOnly(wanted: WantedCluster | undefined, record: ClusterRecord | null): WantedCluster {
  if (wanted?.project === undefined) return { settings: {} };
  const isForNodes = (key: string): boolean =>
    ASPECTS.some((aspect) => appliesAtRestart(aspect) && aspect.keys.some((one) => one === key));
  const { summary, usedKeys } = wanted.project;
  const known = record?.project ?? { ...summary, keys: [] };
  const keys = [...known.keys.filter((key) => !isForNodes(key)), ...summary.keys.filter(isForNodes)];
  return {
    ...wanted,
    settings: Object.fromEntries(Object.entries(wanted.settings).filter(([key]) => isForNodes(key))),
    project: { summary: { ...known, keys }, usedKeys: usedKeys.filter(isForNodes) },
  };
}

/** Only a trusted `bind` gets into a request, and that trust covers the project's password too. */
export function opensEndpoint({ project, settings }: UpRequest): boolean {
  return isBeyondLoopback(settings.bind) && project?.usedKeys.includes('bind') === true;
}

/** Throws if a flag opens the cluster to other machines, although everyone with a clone may know its password. */
export function checkProjectPassword(request: UpRequest, { endpoint, record }: Observed): void {
  const { password, project, settings } = request;
  const isKnown =
    password === undefined ? record?.hasProjectPassword : project?.usedKeys.includes('password-file');
  if (
    !isKnown ||
    !isBeyondLoopback(settings.bind) ||
    isBeyondLoopback(endpoint?.bind) ||
    opensEndpoint(request)
  )
    return;
  throw usageError(
    'USAGE',
    `--bind ${settings.bind} opens the cluster to other machines, so ${PROJECT_FILE} cannot choose its password.`,
    'Add --password-file FILE, with a password that is not committed.',
  );
}

/** What the record has to remember of the file's part in this start. */
export function projectMarks(request: UpRequest, record: ClusterRecord | null): Partial<CommonRecord> {
  const { password, project, purpose, settings } = request;
  const isPasswordKept = password === undefined && record !== null;
  const hasPassword = isPasswordKept
    ? record.hasProjectPassword === true
    : project?.usedKeys.includes('password-file') === true;
  const ignoresBind = project === undefined || purpose === 'wake' || purpose === 'recover';
  const isOpened =
    ignoresBind && settings.bind === undefined ? record?.isOpenedByProject : opensEndpoint(request);
  return {
    ...((hasPassword || record?.hasProjectPassword) && { hasProjectPassword: hasPassword }),
    ...((isOpened || record?.isOpenedByProject) && { isOpenedByProject: isOpened }),
  };
}

/** The keys that have left the file since the last start, and return to their defaults. */
export function removedKeys(
  request: UpRequest,
  { endpoint, record }: Observed,
): readonly ClusterSettingName[] {
  const { defaults, project, settings } = request;
  if (!record?.project || project === undefined) return [];
  const [before, now] = [record.project.keys, project.summary.keys];
  // Any ports are as good as the default. A password stays if the user has chosen it, or if other machines could get in without it.
  const keepsPassword =
    !record.hasProjectPassword || defaults?.['password-file'] || isBeyondLoopback(endpoint?.bind);
  return settingsFor()
    .map(([key]) => key)
    .filter((key) => before.includes(key) && !now.includes(key) && settings[key] === undefined)
    .filter((key) => key !== 'base-port' && !(key === 'password-file' && keepsPassword));
}

/** The fields of the removed keys. A default that cannot be applied must not make a flag fail that belongs with it. */
export function resetFields(request: UpRequest, observed: Observed): readonly (keyof Shape)[] {
  const removed = removedKeys(request, observed);
  return ASPECTS.filter(({ keys }) => keys.some((key) => removed.includes(key)))
    .filter((aspect) => isApplicable(aspect, observed.isStopped) || !hasFlag(aspect.keys, request))
    .flatMap(({ fields }) => fields);
}

function hasFlag(keys: readonly ClusterSettingName[], { project, settings }: UpRequest): boolean {
  return keys.some((key) => settings[key] !== undefined && !project?.usedKeys.includes(key));
}

/** The differences between the cluster and `wanted` that come from the file, and that the cluster cannot get now. */
export function blockedEdits(request: UpRequest, observed: Observed, wanted: Shape): BlockedEdits {
  const { record } = observed;
  if (record === null) return { fields: [], unapplied: [] };
  const blocked = differingAspects(shapeOf(record), wanted).flatMap((aspect) => {
    const edits = editsOf(aspect, request, observed);
    const obstacle = edits.length > 0 && obstacleTo(aspect, request, { ...observed, record }, wanted);
    return obstacle
      ? { fields: aspect.fields, unapplied: edits.map((edit) => ({ ...edit, ...obstacle })) }
      : [];
  });
  const unapplied: Difference[] = blocked.flatMap((one) => one.unapplied);
  if (request.settings.standalone && record.sharding && request.project?.usedKeys.includes('standalone'))
    unapplied.push({
      key: 'standalone',
      reason: `The cluster "${record.name}" has shards.`,
      hint: rebuildRemedy(record, portToKeep(request, observed.endpoint)),
    });
  return { fields: blocked.flatMap((one) => one.fields), unapplied };
}

/** The keys of the file that decide an aspect. There are none if a flag has a part in it, since the user then insists. */
function editsOf(
  { keys }: Aspect,
  request: UpRequest,
  observed: Observed,
): readonly Pick<Difference, 'key' | 'isRemoved'>[] {
  if (hasFlag(keys, request)) return [];
  const isUsed = (key: string): boolean => request.project?.usedKeys.includes(key) === true;
  const removed = removedKeys(request, observed).find((key) => keys.includes(key));
  // The endpoint opens only together with its password.
  const opening = keys[0] === 'password-file' && opensEndpoint(request) ? [{ key: 'bind' }] : [];
  if (removed !== undefined) return [{ key: removed, isRemoved: true }, ...opening];
  const named = keys[0] === 'shards' ? keys.slice(0, 1) : keys;
  return [...named.filter(isUsed).map((key) => ({ key })), ...opening];
}

/** A restored cluster would take any free port, but the project may have saved what `env` has printed. */
function portToKeep({ settings }: UpRequest, endpoint: Observed['endpoint']): number | undefined {
  return settings.port === undefined && settings.endpoint !== false ? endpoint?.port : undefined;
}

/** Null if the file can change the aspect now. */
function obstacleTo(
  aspect: Aspect,
  request: UpRequest,
  { endpoint, isStopped, record }: Existing,
  wanted: Shape,
): Pick<Difference, 'reason' | 'hint'> | null {
  const [key] = aspect.keys;
  const port = portToKeep(request, endpoint);
  const refusal = CLUSTER_SETTINGS[key].refusedBy?.[record.engine];
  if (refusal !== undefined) return { reason: refusal, hint: rebuildRemedy(record, port) };
  if (key === 'password-file' && isBeyondLoopback(endpoint?.bind) && !opensEndpoint(request)) {
    const option = clusterOption(record);
    return {
      reason:
        'The endpoint is open to other machines, so a file that comes with a pull cannot replace its password.',
      hint: `To replace it yourself: conclave down${option} && conclave up --password-file FILE${option}`,
    };
  }
  if (aspect.fields.includes('zoneDelay') && wanted.zoneDelay !== undefined && wanted.zones !== record.zones)
    return {
      reason: `The delay is for zones that the cluster "${record.name}" does not have.`,
      hint: rebuildRemedy(record, port),
    };
  if (isApplicable(aspect, isStopped)) return null;
  return {
    reason: reasonFor(record, aspect, shapeOf(record), wanted),
    hint: remedyFor(record, aspect, wanted, 'file', port),
  };
}

/** The cluster itself does not show this edit, so only the first start after it can name it. */
export function editedData({ project }: UpRequest, { record }: Existing): readonly Difference[] {
  const [before, now] = [record.project?.data, project?.summary.data ?? []];
  if (before === undefined || now.length === 0 || isDeepStrictEqual(before, now)) return [];
  const option = clusterOption(record);
  const reason = 'The list of files has changed, but a start loads them only into a new cluster.';
  const hint = `To add the keys of a file: conclave import FILE${option}\nTo delete all keys and load the list: conclave reset${option}`;
  return [{ key: 'data', reason, hint }];
}
