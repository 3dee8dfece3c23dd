/** Decides what a start does. Everything here is pure, and the plan is plain data. */

import { usageError } from '../../../base/errors/user-error.js';
import { checkProtected, isBeyondLoopback } from '../../../base/system/bind-address.js';
import { formatCount, listed } from '../../../base/text/count.js';
import {
  CLUSTER_SETTINGS,
  type ClusterSettingName,
  lackingSettings,
  STORED_SETTINGS,
} from '../../../contracts/settings/cluster-settings.js';
import { DEFAULT_REPLICAS } from '../../../contracts/shards/slots.js';
import {
  clusterExists,
  type Difference,
  notStartedHere,
  type ProjectSummary,
  type UpPlan,
  type UpRequest,
} from '../../api/clusters.js';
import { checkEndpointChoice, type EndpointChoice } from '../../api/endpoint.js';
import { operationOf } from '../../api/operation.js';
import { PROJECT_FILE } from '../../api/settings.js';
import { describeSharding, shardingOf } from '../../api/sharding.js';
import { kindOf, removalCommand } from '../registry/cluster-kind.js';
import type { CommonRecord } from '../registry/cluster-record.js';
import { endpointAfter } from '../registry/endpoint-file.js';
import { LOOPBACK } from '../registry/node-ports.js';
import { differingAspects, isApplicable, reasonFor, remedyFor } from './differences.js';
import {
  type Existing,
  editedData,
  hasProjectPassword,
  opensEndpoint,
  projectMarks,
  unappliedKeys,
} from './project-edits.js';
import { restoreDefaults, restoreEndpoint } from './removed-keys.js';
import { changedShape, newShape, type Observed, type Shape, shapeOf, withRaftDefaults } from './shape.js';

export interface StartPlan extends Pick<UpPlan, 'refused' | 'unapplied'> {
  /** The settings of the cluster once it runs. */
  readonly shape: Shape;
  /** What changes in the record of an existing cluster before its nodes start. */
  readonly changes: Partial<CommonRecord>;
  /** The names of the settings in `changes`. */
  readonly changedKeys: readonly string[];
  /** The nodes to start. */
  readonly nodes: readonly string[];
  /** The files to load; null if no load is due. A load that was killed starts over, even without files. */
  readonly data: readonly string[] | null;
  readonly endpoint: EndpointChoice;
  /** What the record remembers of the project's file once the start has succeeded. */
  readonly project?: ProjectSummary | undefined;
  /** See `UpResult`. */
  readonly ignored: readonly string[];
}

/** Throws usage errors for a request that makes no sense. */
export function planStart(request: UpRequest, observed: Observed): StartPlan {
  const { endpoint, record } = observed;
  const { bind } = request.settings;
  if (record?.attached !== undefined) throw notStartedHere(record);
  if (record !== null && request.isNew) throw clusterExists(record.name, removalCommand(record));
  // Everyone with a clone may know a password that the project's file names.
  const isPasswordKnown =
    request.password === undefined
      ? record !== null && hasProjectPassword(record)
      : request.project?.usedKeys.includes('password-file');
  if (
    isPasswordKnown &&
    isBeyondLoopback(bind) &&
    !isBeyondLoopback(endpoint?.bind) &&
    !opensEndpoint(request)
  )
    throw usageError(
      'USAGE',
      `--bind ${bind} opens the cluster to other machines, so ${PROJECT_FILE} cannot choose its password.`,
      'Add --password-file FILE, with a password that is not committed.',
    );
  const { engine, sharding } = record ?? newShape(request);
  const lacking = lackingSettings(request.settings, engine, sharding !== undefined);
  const possible = withoutKeys(request, lacking);
  const plan = record === null ? planCreation(possible) : planChanges(possible, { ...observed, record });
  checkEndpointChoice(plan.endpoint, plan.shape.sharding !== undefined);
  checkProtected(endpointAfter(endpoint, plan.endpoint)?.bind, Boolean(plan.shape.password));
  const known = record?.lacking ?? [];
  const ignored = lacking.filter((name) => !known.includes(name));
  const changes = { ...plan.changes, ...(ignored.length > 0 && { lacking: [...known, ...ignored] }) };
  return { ...plan, changes, ignored };
}

function planCreation(request: UpRequest): Omit<StartPlan, 'ignored'> {
  const { settings } = request;
  const chosen = newShape(request);
  const endpoint = newEndpoint(request, chosen);
  const shape = withProxyDefault(chosen, endpointAfter(null, endpoint) !== null);
  // The default fits a cluster of any size: a small one gets more replicas as it grows.
  shardingOf(settings, {
    engine: shape.engine,
    nodes: settings.replicas === DEFAULT_REPLICAS ? undefined : shape.nodes,
  });
  checkEngine(request, shape);
  const nodes = Array.from({ length: shape.nodes }, (_, position) => `n${position + 1}`);
  const data = settings.data?.length ? settings.data : null;
  return {
    shape,
    changes: projectMarks(request, null),
    changedKeys: [],
    nodes,
    data,
    endpoint,
    project: request.project?.summary,
    unapplied: [],
    refused: [],
  };
}

function planChanges(wanted: UpRequest, existing: Existing): Omit<StartPlan, 'ignored'> {
  const { down, isStopped, record } = existing;
  const unapplied = unappliedKeys(wanted, existing);
  const request = withoutKeys(
    wanted,
    unapplied.map(({ key }) => key),
  );
  const { purpose, settings } = request;
  const own = shapeOf(record);
  checkEngine(request, own);
  const restored = restoreDefaults(wanted, existing);
  const changed = changedShape(restored.shape, request);
  const marks = projectMarks(request, record);
  const load = purpose === 'wake' || purpose === 'recover' ? undefined : operationOf(record, 'load');
  const endpoint = changedEndpoint(request, existing, changed, load?.endpoint);
  // A proxy joins only with a majority, for which a start that just brings nodes back need not wait.
  const mayGetProxy =
    purpose !== 'wake' && !existing.hasOtherRelease && (request.wait || existing.endpoint === null);
  const shape = withProxyDefault(
    isStopped ? withRaftDefaults(changed, settings, own) : changed,
    endpointAfter(existing.endpoint, endpoint) !== null,
    mayGetProxy,
  );
  const isGiven = (key: ClusterSettingName): boolean => settings[key] !== undefined;
  const aspects = differingAspects(own, shape);
  const applied = aspects.filter((aspect) => isApplicable(aspect, isStopped));
  const refused: Difference[] = aspects
    .filter((aspect) => !applied.includes(aspect))
    .map((aspect) => ({
      key: aspect.keys.find((key) => settings[key] !== undefined) ?? aspect.keys[0],
      reason: reasonFor(record, aspect, own, shape),
      hint: remedyFor(record, aspect, shape, 'flag'),
    }));
  if (settings['etcd-binary'] !== undefined && !kindOf(record).runsEtcd)
    refused.push({
      key: 'etcd-binary',
      reason: `The cluster "${record.name}" does not run etcd, so it needs no etcd program.`,
      hint: 'Leave out --etcd-binary, or create another cluster: conclave up --engine etcd --cluster NAME',
    });
  // A choice that changes nothing now must still be stored, since it keeps a later default away.
  const stored = STORED_SETTINGS.map(({ field }) => field).filter((field) => shape[field] !== own[field]);
  const fields = [...applied.flatMap((aspect) => aspect.fields), ...(refused.length === 0 ? stored : [])];
  const summary = wanted.project?.summary;
  return {
    shape,
    changes: {
      ...Object.fromEntries(fields.map((field) => [field, shape[field]])),
      ...marks,
      ...(marks.hasProjectPassword && shape.password === undefined && { hasProjectPassword: false }),
    },
    changedKeys: [
      ...applied.flatMap(({ keys }) => (keys.some(isGiven) ? keys.filter(isGiven) : keys[0])),
      ...(isGiven('etcd-binary') ? ['etcd-binary'] : []),
    ],
    nodes: down,
    data: load === undefined ? null : (settings.data ?? record.data ?? []),
    endpoint,
    project: summary && { ...summary, keys: [...summary.keys, ...restored.pending] },
    unapplied: [
      ...restored.unapplied,
      ...(load === undefined ? editedData(wanted, existing) : []),
      ...unapplied,
    ],
    refused,
  };
}

/** `ofLoad`: what the start that began an unfinished load wanted. */
function changedEndpoint(
  request: UpRequest,
  existing: Existing,
  shape: Shape,
  ofLoad: EndpointChoice | undefined,
): EndpointChoice {
  const { endpoint, isStopped, record } = existing;
  const fresh = newEndpoint(request, { ...shape, keepsConnections: request.settings['keep-connections'] });
  // The command that created the cluster was killed before it could add the endpoint.
  const isStillNew = isStopped && !record.formed && endpoint === null;
  const chosen = {
    ...(isStillNew ? newEndpoint(request, shape) : endpointChoiceOf(request.settings, shape)),
    ...restoreEndpoint(request, existing, fresh),
  };
  if (chosen.endpoint === false) return chosen;
  const isClosing =
    record.isOpenedByProject && !projectMarks(request, record).isOpenedByProject && endpoint !== null;
  return { ...ofLoad, ...(isClosing && { bind: LOOPBACK }), ...chosen };
}

/** The endpoint keeps its connections unless the user has turned that off. The proxy goes with the endpoint, but that choice stays. */
function withProxyDefault(shape: Shape, hasEndpoint: boolean, mayGetProxy = true): Shape {
  if (!hasEndpoint) return shape.keepsConnections ? { ...shape, keepsConnections: undefined } : shape;
  const { keepsConnections = CLUSTER_SETTINGS['keep-connections'].default } = shape;
  return mayGetProxy ? { ...shape, keepsConnections } : shape;
}

function withoutKeys(request: UpRequest, keys: readonly string[]): UpRequest {
  const settings = Object.fromEntries(
    Object.entries(request.settings).filter(([key]) => !keys.includes(key)),
  );
  const isGenerated = request.settings['password-file'] === undefined && keys.includes('bind');
  return {
    ...request,
    settings,
    password: isGenerated || keys.includes('password-file') ? undefined : request.password,
  };
}

function checkEngine({ settings }: UpRequest, { engine }: Shape): void {
  for (const { name } of STORED_SETTINGS) {
    const refusal = CLUSTER_SETTINGS[name].refusedBy?.[engine];
    if (refusal !== undefined && settings[name]) throw usageError('USAGE', refusal, `Leave out --${name}.`);
  }
}

/** Applications expect one address, and most of them a single Redis. */
function newEndpoint({ purpose, settings }: UpRequest, shape: Shape): EndpointChoice {
  const isForDev = purpose === 'dev' && settings.endpoint === undefined;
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

/** The plan in words. It shows no password. */
export function describePlan({ name }: UpRequest, observed: Observed, plan: StartPlan): UpPlan {
  const { changedKeys, data, nodes, refused, shape, unapplied } = plan;
  const { endpoint: present, isEndpointOutdated, isEndpointRunning, record } = observed;
  const endpoint = endpointAfter(present, plan.endpoint);
  const isSame =
    !isEndpointOutdated && JSON.stringify(endpoint) === JSON.stringify(endpointAfter(present, {}));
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
      observed.isStopped &&
        observed.hasEarlierData === true &&
        'Upgrade the data, after which earlier releases cannot open it.',
    ],
    [
      'start',
      nodes.length > 0 && `Start ${nodes.map((id) => (id === record?.proxy ? 'the proxy' : id)).join(', ')}.`,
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
