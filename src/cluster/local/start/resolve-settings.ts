/** Resolves a request into the complete settings of the cluster. Everything here is pure, and no later step looks up a default. */

import { usageError } from '../../../base/errors/user-error.js';
import { checkProtected } from '../../../base/system/bind-address.js';
import {
  CLASSIC_RAFT,
  CLUSTER_SETTINGS,
  type ClusterSettingName,
  type ClusterSettings,
  lackingSettings,
  STORED_SETTINGS,
  unstoredValueOf,
} from '../../../contracts/settings/cluster-settings.js';
import { DEFAULT_REPLICAS } from '../../../contracts/shards/slots.js';
import { longestDelayMs } from '../../../contracts/zones/zone-delay.js';
import type { Difference, UpRequest } from '../../api/clusters.js';
import { asksForEndpoint, checkEndpointChoice, type EndpointChoice } from '../../api/endpoint.js';
import { shardingOf } from '../../api/sharding.js';
import { tlsAfter } from '../../api/tls.js';
import { checkZones } from '../../api/zones.js';
import type { CommonRecord } from '../registry/cluster-record.js';
import { endpointAfter } from '../registry/endpoint-file.js';
import { chooseTiming, refitTiming } from './election-timing.js';
import type { Observed } from './observe.js';
import {
  blockedEdits,
  checkProjectPassword,
  projectMarks,
  removedKeys,
  resetFields,
} from './project-edits.js';
import { fieldsOf, type Shape, shapeOf } from './shape.js';
import { wantedEndpoint } from './wanted-endpoint.js';

export interface ResolvedSettings {
  readonly shape: Shape;
  readonly endpoint: EndpointChoice;
  /** Which of them the project's file has decided, as the record remembers it. */
  readonly marks: Partial<CommonRecord>;
  /** The settings of the request that have no effect on such a cluster. */
  readonly lacking: readonly ClusterSettingName[];
  /** The edits of the project's file that the cluster cannot get now. `shape` and `endpoint` do not have them. */
  readonly unapplied: readonly Difference[];
}

/**
 * A setting has the value that the request gives it, or else the one that the cluster has, or else its default. A key that has left the
 * project's file returns to its default. Throws usage errors for a request that makes no sense.
 */
export function resolveSettings(request: UpRequest, observed: Observed): ResolvedSettings {
  const { isStopped, record } = observed;
  checkProjectPassword(request, observed);
  const usual = defaultShape(request);
  const own = record === null ? usual : shapeOf(record);
  // The engine and the shards of a cluster that exists stay, whatever the request says.
  const engine = record?.engine ?? request.settings.engine ?? usual.engine;
  const hasShards = (record === null ? request.settings.shards : record.sharding) !== undefined;
  const lackingAmong = (settings: ClusterSettings): readonly ClusterSettingName[] =>
    lackingSettings(settings, engine, hasShards);
  const lacking = lackingAmong(request.settings);
  const settings = without(request.settings, lacking);

  const removed = removedKeys(request, observed);
  const reset = resetFields(request, observed);
  const chosen = withChoices(
    { ...own, ...fieldsOf(usual, reset) },
    { ...request, settings },
    record === null,
  );
  // All nodes must agree on the settings of Raft, so a cluster that runs gets no new default.
  const isOpen = (name: ClusterSettingName): boolean =>
    settings[name] === undefined && (isStopped || removed.includes(name));
  const wanted = withRaftDefaults(chosen, own, isOpen, lackingAmong);

  const { fields, unapplied } = blockedEdits(request, observed, wanted);
  const possible = { ...wanted, ...fieldsOf(own, fields) };
  const usable = {
    ...request,
    settings: without(
      settings,
      unapplied.map(({ key }) => key),
    ),
    password: fields.includes('password') ? undefined : request.password,
  };
  const endpoint = wantedEndpoint(usable, observed, possible);
  const shape = withEndpoint(possible, request, observed, endpoint);
  check(usable.settings, observed, { ...shape, engine }, endpoint);
  return { shape, endpoint, marks: projectMarks(usable, record), lacking, unapplied };
}

/** The stored settings are left out, since an absent one means its default. */
function defaultShape({ defaults = {} }: UpRequest): Shape {
  const {
    engine = CLUSTER_SETTINGS.engine.default,
    nodes = CLUSTER_SETTINGS.nodes.default,
    tempo = CLUSTER_SETTINGS.tempo.default,
  } = defaults;
  return { ...chooseTiming(tempo), engine, nodes, ephemeral: false };
}

/** Keeps what the request does not set. Throws `BAD_TIMING`. */
function withChoices(base: Shape, { defaults, password, settings }: UpRequest, isNew: boolean): Shape {
  const { 'election-timeout': electionTimeoutMs, heartbeat, shards } = settings;
  const {
    replicas = base.sharding?.replicas ?? DEFAULT_REPLICAS,
    redirects = base.sharding?.redirects ?? false,
    tempo = isNew ? defaults?.tempo : undefined,
  } = settings;
  const stored = STORED_SETTINGS.flatMap(({ field, name }) => {
    const value = settings[name];
    const isImplied = value === CLUSTER_SETTINGS[name].default && value === unstoredValueOf(name);
    return value === undefined ? [] : [[field, isImplied ? undefined : value]];
  });
  const chosen: Shape = { ...base, ...Object.fromEntries(stored), ...tlsAfter(base, settings) };
  const distanceMs = longestDelayMs(chosen);
  const timing =
    (tempo ?? heartbeat ?? electionTimeoutMs) === undefined
      ? refitTiming(chosen, longestDelayMs(base), distanceMs)
      : chooseTiming(tempo ?? 'normal', heartbeat, electionTimeoutMs, distanceMs);
  return {
    ...chosen,
    ...timing,
    nodes: settings.nodes ?? base.nodes,
    engine: settings.engine ?? base.engine,
    sharding: shards === undefined ? base.sharding : { shards, replicas, redirects },
    ephemeral: settings.ephemeral || base.ephemeral,
    basePort: settings['base-port'] ?? base.basePort,
    password: password ?? base.password,
  };
}

/** Turns on what the user has not turned off, where the engine has it. Slow motion gets classic Raft, which it is there to show. */
function withRaftDefaults(
  shape: Shape,
  before: Shape,
  isOpen: (name: ClusterSettingName) => boolean,
  lackingAmong: (settings: ClusterSettings) => readonly ClusterSettingName[],
): Shape {
  const isSlow = shape.messageDelayMs > 0;
  const open = STORED_SETTINGS.filter(({ name }) => name in CLASSIC_RAFT && isOpen(name));
  const fields = open.flatMap(({ field, name }) => {
    if (isSlow) return before.messageDelayMs === 0 && shape[field] ? [[field, undefined]] : [];
    const usual = CLUSTER_SETTINGS[name].default;
    return lackingAmong({ [name]: usual }).length > 0 ? [] : [[field, shape[field] ?? usual]];
  });
  return { ...shape, ...Object.fromEntries(fields) };
}

/**
 * The cluster remembers that its user wants no endpoint. An endpoint keeps its connections unless the user has turned that off. The proxy
 * goes with the endpoint, but that choice stays.
 */
function withEndpoint(
  chosen: Shape,
  { purpose, settings, wait }: UpRequest,
  { endpoint, hasOtherRelease }: Observed,
  choice: EndpointChoice,
): Shape {
  if (choice.endpoint === false)
    return { ...chosen, hasEndpoint: false, ...(chosen.keepsConnections && { keepsConnections: undefined }) };
  const { hasEndpoint: _, ...shape } = chosen;
  // A proxy joins only with a majority. Whoever does not want to wait for one does so only for an endpoint that they have asked for.
  const mayWait = wait || (endpoint === null && (asksForEndpoint(settings) || settings.data?.length));
  if (purpose === 'wake' || hasOtherRelease || !mayWait) return shape;
  return {
    ...shape,
    keepsConnections: shape.keepsConnections ?? CLUSTER_SETTINGS['keep-connections'].default,
  };
}

function check(settings: ClusterSettings, observed: Observed, shape: Shape, endpoint: EndpointChoice): void {
  const { engine, nodes, password, sharding } = shape;
  // The default fits a cluster of any size: a small one gets more replicas as it grows.
  if (observed.record === null)
    shardingOf(settings, { engine, nodes: settings.replicas === DEFAULT_REPLICAS ? undefined : nodes });
  for (const { name } of STORED_SETTINGS) {
    const refusal = CLUSTER_SETTINGS[name].refusedBy?.[engine];
    if (refusal !== undefined && settings[name]) throw usageError('USAGE', refusal, `Leave out --${name}.`);
  }
  checkZones(shape, observed.record === null ? nodes : undefined);
  checkEndpointChoice(endpoint, sharding !== undefined);
  checkProtected(endpointAfter(observed.endpoint, endpoint)?.bind, Boolean(password));
}

function without(settings: ClusterSettings, keys: readonly string[]): ClusterSettings {
  return Object.fromEntries(Object.entries(settings).filter(([key]) => !keys.includes(key)));
}
