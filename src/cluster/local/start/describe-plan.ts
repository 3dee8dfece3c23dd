/** The plan of a start in words, for `up --dry-run`. It shows no password. */

import { formatCount, listed } from '../../../base/text/count.js';
import type { UpPlan, UpRequest } from '../../api/clusters.js';
import { describeSharding } from '../../api/sharding.js';
import { roleIn } from '../registry/cluster-record.js';
import { endpointAfter } from '../registry/endpoint-file.js';
import type { Observed } from './observe.js';
import type { StartPlan } from './plan.js';

export function describePlan({ name }: UpRequest, observed: Observed, plan: StartPlan): UpPlan {
  const { changedKeys, data, nodes, refused, shape, unapplied } = plan;
  const { endpoint: present, isEndpointRunning, record } = observed;
  const endpoint = endpointAfter(present, plan.endpoint);
  const isSame =
    plan.endpointStep !== 'replace' &&
    JSON.stringify(endpoint) === JSON.stringify(endpointAfter(present, {}));
  const verb = present === null ? 'Add' : isSame ? 'Start' : 'Restart';
  const kind = endpoint?.standalone ? 'standalone endpoint' : 'endpoint';
  const place = `${endpoint?.port ? `port ${endpoint.port}` : 'a free port'}${endpoint?.bind ? `, also at ${endpoint.bind}` : ''}`;
  const shards = shape.sharding === undefined ? '' : ` and ${describeSharding(shape.sharding)}`;
  const steps: readonly (readonly [UpPlan['steps'][number]['action'], string | false])[] = [
    [
      'create',
      record === null &&
        `Create the ${shape.engine} cluster "${name}" with ${formatCount(shape.nodes, 'node')}${shards}.`,
    ],
    ['change', changedKeys.length > 0 && `Change ${listed(changedKeys)}.`],
    [
      'change',
      plan.upgradesData && 'Upgrade the data, after which the release that wrote it cannot open it.',
    ],
    [
      'start',
      nodes.length > 0 &&
        `Start ${nodes.map((id) => (record !== null && roleIn(record, id) === 'proxy' ? 'the proxy' : id)).join(', ')}.`,
    ],
    [
      'load',
      data !== null &&
        `${record === null ? 'Load' : 'Delete the keys of an unfinished load, and load'} ${listed(data) || 'nothing'}.`,
    ],
    ['endpoint', record === null && shape.keepsConnections === true && 'Add the proxy of the endpoint.'],
    ['endpoint', endpoint === null && present !== null && 'Remove the endpoint.'],
    ['endpoint', endpoint !== null && !(isSame && isEndpointRunning) && `${verb} the ${kind} on ${place}.`],
    [
      'keep',
      record?.dev?.stopsAfterLast === true && 'Keep the cluster running after its last user has ended.',
    ],
  ];
  const taken =
    refused.length > 0 ? [] : steps.flatMap(([action, text]) => (text === false ? [] : { action, text }));
  const isMoved = present?.port !== endpoint?.port || present?.bind !== endpoint?.bind;
  const changesAddress = record !== null && (isMoved || shape.password !== record.password);
  return { cluster: name, changesAddress, steps: taken, unapplied, refused };
}
