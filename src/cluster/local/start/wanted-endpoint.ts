/** Resolves what a start changes at the endpoint. Everything here is pure. */

import type { ClusterSettingName } from '../../../contracts/settings/cluster-settings.js';
import type { UpRequest } from '../../api/clusters.js';
import { asksForEndpoint, type EndpointChoice } from '../../api/endpoint.js';
import { LOOPBACK } from '../registry/node-ports.js';
import { type Existing, type Observed, unfinishedLoad } from './observe.js';
import { projectMarks, removedKeys } from './project-edits.js';
import type { Shape } from './shape.js';

export function wantedEndpoint(request: UpRequest, observed: Observed, shape: Shape): EndpointChoice {
  const { endpoint, isStopped, record } = observed;
  if (record === null) return newEndpoint(request, shape);
  // The command that created the cluster was killed before it could add the endpoint.
  const isStillNew = isStopped && !record.formed && endpoint === null;
  const chosen = {
    ...(isStillNew ? newEndpoint(request, shape) : endpointChoiceOf(request.settings, shape)),
    ...defaultsOfRemoved(request, { ...observed, record }, shape),
  };
  if (chosen.endpoint === false) return chosen;
  const isClosing =
    record.isOpenedByProject && !projectMarks(request, record).isOpenedByProject && endpoint !== null;
  // The start that began an unfinished load has not added its endpoint yet.
  return { ...unfinishedLoad(request, observed)?.endpoint, ...(isClosing && { bind: LOOPBACK }), ...chosen };
}

/** Applications expect one address, and most of them a single Redis. */
function newEndpoint({ project, purpose, settings }: UpRequest, shape: Shape): EndpointChoice {
  // `dev` adds no endpoint to a cluster that exists, so a restore has to do that for it.
  const isRestoredProject = purpose === 'restore' && project !== undefined;
  const isForDev = (purpose === 'dev' || isRestoredProject) && settings.endpoint === undefined;
  return {
    ...(isForDev && { endpoint: true, standalone: shape.sharding === undefined }),
    ...endpointChoiceOf(settings, shape),
  };
}

/** Leaves out what is undefined, so that the result can be spread over another choice. */
function endpointChoiceOf(choice: EndpointChoice, { keepsConnections }: Shape): EndpointChoice {
  const { bind, endpoint = keepsConnections || undefined, port, standalone } = choice;
  return Object.fromEntries(
    Object.entries({ bind, endpoint, port, standalone }).filter(([, value]) => value !== undefined),
  );
}

/** For the keys that have left the project's file, the endpoint gets what that of a new cluster would have. */
function defaultsOfRemoved(request: UpRequest, existing: Existing, shape: Shape): EndpointChoice {
  const fresh = newEndpoint(request, { ...shape, keepsConnections: request.settings['keep-connections'] });
  const lacks = (key: ClusterSettingName): boolean => removedKeys(request, existing).includes(key);
  if (existing.endpoint === null) return lacks('endpoint') ? fresh : {};
  if (lacks('endpoint') && !asksForEndpoint({ ...request.settings, ...fresh })) return { endpoint: false };
  return {
    ...(lacks('standalone') && { standalone: fresh.standalone === true && !existing.record.sharding }),
    ...(lacks('port') && { takesFreePort: true }),
    ...(lacks('bind') && { bind: LOOPBACK }),
  };
}
