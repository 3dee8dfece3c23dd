/** Gives a cluster the defaults of the keys that were removed from its project's file since the last start. Everything here is pure. */
import { isBeyondLoopback } from '../../../base/system/bind-address.js';
import type { ClusterSettingName } from '../../../contracts/settings/cluster-settings.js';
import type { Difference, UpRequest } from '../../api/clusters.js';
import { asksForEndpoint, type EndpointChoice } from '../../api/endpoint.js';
import { LOOPBACK } from '../registry/node-ports.js';
import {
  ASPECTS,
  type Aspect,
  appliesAtRestart,
  differingAspects,
  isApplicable,
  reasonFor,
  remedyFor,
} from './differences.js';
import { type Existing, hasProjectPassword } from './project-edits.js';
import { newShape, type Shape, shapeOf } from './shape.js';

export interface Restored {
  /** The shape of the cluster with the defaults that it can get now. */
  readonly shape: Shape;
  readonly unapplied: readonly Difference[];
  /** The keys whose defaults wait for a start after a stop. The record must keep them until then. */
  readonly pending: readonly string[];
}

function isRemoved(key: ClusterSettingName, { project, settings }: UpRequest, { record }: Existing): boolean {
  const wasSet = record.project?.keys.includes(key) === true;
  return wasSet && project?.summary.keys.includes(key) === false && settings[key] === undefined;
}

export function restoreDefaults(request: UpRequest, existing: Existing): Restored {
  const { isStopped, record } = existing;
  const own = shapeOf(record);
  // The engine decides which defaults there are, and it stays whatever the file says.
  const usual = newShape({ ...request, defaults: { ...request.defaults, engine: own.engine } });
  const removedOf = ({ keys }: Aspect): readonly ClusterSettingName[] =>
    keys.filter((key) => isRemoved(key, request, existing) && hasDefault(key, request, existing));
  const removed = ASPECTS.filter((aspect) => removedOf(aspect).length > 0);
  const wanted = newShape(request);
  const blocked = differingAspects(own, wanted).filter(
    (aspect) => removed.includes(aspect) && !isApplicable(aspect, isStopped),
  );
  const fields = removed.flatMap((aspect) => (isApplicable(aspect, isStopped) ? aspect.fields : []));
  return {
    shape: { ...own, ...Object.fromEntries(fields.map((field) => [field, usual[field]])) },
    unapplied: blocked.map((aspect) => ({
      key: removedOf(aspect)[0] ?? aspect.keys[0],
      reason: reasonFor(record, aspect, own, wanted),
      hint: remedyFor(record, aspect, wanted, 'file'),
      isRemoved: true,
    })),
    pending: isStopped ? [] : removed.filter(appliesAtRestart).flatMap(removedOf),
  };
}

/** Whether a start after a stop would leave the cluster without a password, unless the request brings one. */
export function lacksPassword(request: UpRequest, existing: Existing): boolean {
  const key = 'password-file';
  const isDropped = isRemoved(key, request, existing) && hasDefault(key, request, existing);
  return existing.record.password === undefined || isDropped;
}

/** Any ports are as good as the default. A password stays if the user has chosen it, or if other machines could get in without it. */
function hasDefault(
  key: ClusterSettingName,
  { defaults }: UpRequest,
  { endpoint, record }: Existing,
): boolean {
  if (key !== 'password-file') return key !== 'base-port';
  return hasProjectPassword(record) && !defaults?.['password-file'] && !isBeyondLoopback(endpoint?.bind);
}

/** What changes at the endpoint. `fresh` is the endpoint that a new cluster would get. */
export function restoreEndpoint(
  request: UpRequest,
  existing: Existing,
  fresh: EndpointChoice,
): EndpointChoice {
  const lacks = (key: ClusterSettingName): boolean => isRemoved(key, request, existing);
  if (existing.endpoint === null) return lacks('endpoint') ? fresh : {};
  if (lacks('endpoint') && !asksForEndpoint({ ...request.settings, ...fresh })) return { endpoint: false };
  return {
    ...(lacks('standalone') && { standalone: fresh.standalone === true && !existing.record.sharding }),
    ...(lacks('port') && { takesFreePort: true }),
    ...(lacks('bind') && { bind: LOOPBACK }),
  };
}
