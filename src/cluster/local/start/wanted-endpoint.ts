/** Resolves what a start changes at the endpoint. Everything here is pure. */

import type { ClusterSettingName } from '../../../contracts/settings/cluster-settings.js';
import type { UpRequest } from '../../api/clusters.js';
import { asksForEndpoint, type EndpointChoice } from '../../api/endpoint.js';
import { LOOPBACK } from '../registry/node-ports.js';
import { type Observed, unfinishedLoad } from './observe.js';
import { projectMarks, removedKeys } from './project-edits.js';
import type { Shape } from './shape.js';

/** A cluster gets an endpoint unless its user has declined one. An endpoint that exists keeps what the request does not choose. */
export function wantedEndpoint(request: UpRequest, observed: Observed, shape: Shape): EndpointChoice {
  const { endpoint: present, record } = observed;
  const { settings } = request;
  // The start that began an unfinished load has not added its endpoint yet.
  const chosen = { ...unfinishedLoad(request, observed)?.endpoint, ...endpointChoiceOf(settings) };
  const isDeclined = shape.hasEndpoint === false && present === null && !asksForEndpoint(settings);
  if (chosen.endpoint === false || isDeclined) return { ...endpointChoiceOf(settings), endpoint: false };
  // Most applications expect a single Redis. `endpoint` on its own asks for a node of a Redis Cluster.
  const standalone = (record ?? shape).sharding === undefined && chosen.endpoint === undefined;
  if (present === null) return { endpoint: true, standalone, ...chosen };
  // A key that has left the project's file returns to its default.
  const lacks = (key: ClusterSettingName): boolean => removedKeys(request, observed).includes(key);
  const isClosing = record?.isOpenedByProject && !projectMarks(request, record).isOpenedByProject;
  return {
    ...((lacks('standalone') || lacks('endpoint')) && { standalone }),
    ...(lacks('port') && { takesFreePort: true }),
    ...((lacks('bind') || isClosing) && { bind: LOOPBACK }),
    ...chosen,
  };
}

/** Leaves out what is undefined, so that the result can be spread over another choice. */
function endpointChoiceOf({ bind, endpoint, port, standalone }: EndpointChoice): EndpointChoice {
  return Object.fromEntries(
    Object.entries({ bind, endpoint, port, standalone }).filter(([, value]) => value !== undefined),
  );
}
