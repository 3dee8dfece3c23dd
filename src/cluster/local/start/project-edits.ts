/** Compares a project's file with its existing cluster. Unlike a flag, a key that cannot be applied is no error: it comes with a pull. */
import { isDeepStrictEqual } from 'node:util';
import { isBeyondLoopback } from '../../../base/system/bind-address.js';
import { CLUSTER_SETTINGS } from '../../../contracts/settings/cluster-settings.js';
import { clusterOption, type Difference, type UpRequest } from '../../api/clusters.js';
import type { ClusterRecord, CommonRecord } from '../registry/cluster-record.js';
import { differingAspects, isApplicable, reasonFor, rebuildRemedy, remedyFor } from './differences.js';
import { changedShape, type Observed, shapeOf } from './shape.js';

export type Existing = Observed & { readonly record: ClusterRecord };

/** Only a trusted `bind` gets into a request, and that trust covers the project's password too. */
export function opensEndpoint({ project, settings }: UpRequest): boolean {
  return isBeyondLoopback(settings.bind) && project?.usedKeys.includes('bind') === true;
}

/** Version 0.6 noted only the keys of the file. */
export function hasProjectPassword(record: ClusterRecord): boolean {
  return record.hasProjectPassword ?? record.project?.keys.includes('password-file') ?? false;
}

/** What the record has to remember of the file's part in this start. */
export function projectMarks(request: UpRequest, record: ClusterRecord | null): Partial<CommonRecord> {
  const { password, project, settings } = request;
  const isPasswordKept = password === undefined && record !== null;
  const hasPassword = isPasswordKept
    ? hasProjectPassword(record)
    : project?.usedKeys.includes('password-file') === true;
  const isOpened =
    project === undefined && settings.bind === undefined ? record?.isOpenedByProject : opensEndpoint(request);
  return {
    ...((hasPassword || (record && hasProjectPassword(record))) && { hasProjectPassword: hasPassword }),
    ...((isOpened || record?.isOpenedByProject) && { isOpenedByProject: isOpened }),
  };
}

/** The keys of the file that the cluster cannot get now. */
export function unappliedKeys(
  request: UpRequest,
  { endpoint, isStopped, record }: Existing,
): readonly Difference[] {
  const usedKeys = request.project?.usedKeys ?? [];
  const own = shapeOf(record);
  const wanted = changedShape(own, request);
  const option = clusterOption(record);
  const differences = differingAspects(own, wanted).flatMap((aspect): readonly Difference[] => {
    const [first] = aspect.keys;
    const refusal = CLUSTER_SETTINGS[first].refusedBy?.[record.engine];
    if (refusal !== undefined) return [{ key: first, reason: refusal, hint: rebuildRemedy(record) }];
    if (first === 'password-file' && isBeyondLoopback(endpoint?.bind) && !opensEndpoint(request)) {
      const reason =
        'The endpoint is open to other machines, so a file that comes with a pull cannot replace its password.';
      const hint = `To replace it yourself: conclave down${option} && conclave up --password-file FILE${option}`;
      return [{ key: first, reason, hint }];
    }
    if (isApplicable(aspect, isStopped)) return [];
    const [reason, hint] = [
      reasonFor(record, aspect, own, wanted),
      remedyFor(record, aspect, wanted, 'file'),
    ];
    // The endpoint opens only together with its password.
    const others = first === 'password-file' && opensEndpoint(request) ? ['bind'] : aspect.keys.slice(1);
    return [first, ...(first === 'shards' ? [] : others)].map((key) => ({ key, reason, hint }));
  });
  if (request.settings.standalone && record.sharding !== undefined)
    differences.push({
      key: 'standalone',
      reason: `The cluster "${record.name}" has shards.`,
      hint: rebuildRemedy(record),
    });
  return differences.filter(({ key }) => usedKeys.includes(key));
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
