/** The two things that a start compares: the cluster that it finds, and the wanted one with all defaults filled in. */
import type { EngineName } from '../../../contracts/report/engines.js';
import {
  CLASSIC_RAFT,
  CLUSTER_SETTINGS,
  lackingSettings,
  STORED_SETTINGS,
  type StoredSettings,
  storedSettingsOf,
  unstoredValueOf,
} from '../../../contracts/settings/cluster-settings.js';
import { DEFAULT_REPLICAS, type Sharding } from '../../../contracts/shards/slots.js';
import type { UpRequest } from '../../api/clusters.js';
import { type ClusterRecord, countedMembersOf } from '../registry/cluster-record.js';
import type { EndpointSettings } from '../registry/endpoint-file.js';
import { chooseTiming, type Timing } from './election-timing.js';

/** What a start finds. */
export interface Observed {
  /** Null if the cluster does not exist. */
  readonly record: ClusterRecord | null;
  readonly endpoint: EndpointSettings | null;
  readonly isEndpointRunning: boolean;
  /** It runs an earlier release, and no node does. */
  readonly isEndpointOutdated?: boolean;
  /** The nodes that the cluster needs and that have no process. */
  readonly down: readonly string[];
  /** All nodes are down. */
  readonly isStopped: boolean;
  /** The data still has the cluster version of an earlier release. */
  readonly hasEarlierData?: boolean;
  /** Nodes run another release than the installed one. Only observed if the start could add a proxy. */
  readonly hasOtherRelease?: boolean;
}

export interface Shape extends Timing, StoredSettings {
  readonly nodes: number;
  readonly engine: EngineName;
  readonly sharding?: Sharding | undefined;
  readonly ephemeral: boolean;
  /** Undefined: the next free ports. */
  readonly basePort?: number | undefined;
  readonly password?: string | undefined;
}

type Wanted = Pick<UpRequest, 'defaults' | 'password' | 'settings'>;

export function shapeOf(record: ClusterRecord): Shape {
  const {
    electionTimeoutMs,
    engine,
    ephemeral,
    heartbeatMs,
    messageDelayMs = 0,
    password,
    sharding,
  } = record;
  const members = countedMembersOf(record);
  const own = { electionTimeoutMs, engine, ephemeral, heartbeatMs, messageDelayMs, password, sharding };
  return { ...own, ...storedSettingsOf(record), nodes: members.length, basePort: members[0]?.clientPort };
}

export function newShape({ defaults = {}, password, settings }: Wanted): Shape {
  const { engine = CLUSTER_SETTINGS.engine.default, nodes = CLUSTER_SETTINGS.nodes.default } = defaults;
  const tempo = settings.tempo ?? defaults.tempo ?? CLUSTER_SETTINGS.tempo.default;
  const base = { ...chooseTiming(tempo), engine, nodes, ephemeral: false };
  const chosen = changedShape(base, { password, settings: { ...settings, tempo } });
  return withRaftDefaults(chosen, settings);
}

/** Keeps what the request does not set. Throws `BAD_TIMING`. */
export function changedShape(base: Shape, { password = base.password, settings }: Wanted): Shape {
  const { 'election-timeout': electionTimeoutMs, heartbeat, shards, tempo } = settings;
  const {
    replicas = base.sharding?.replicas ?? DEFAULT_REPLICAS,
    redirects = base.sharding?.redirects ?? false,
  } = settings;
  const stored = STORED_SETTINGS.flatMap(({ field, name }) => {
    const value = settings[name];
    const isImplied = value === CLUSTER_SETTINGS[name].default && value === unstoredValueOf(name);
    return value === undefined ? [] : [[field, isImplied ? undefined : value]];
  });
  return {
    ...base,
    ...Object.fromEntries(stored),
    ...((tempo ?? heartbeat ?? electionTimeoutMs) !== undefined &&
      chooseTiming(tempo ?? 'normal', heartbeat, electionTimeoutMs)),
    nodes: settings.nodes ?? base.nodes,
    engine: settings.engine ?? base.engine,
    sharding: shards === undefined ? base.sharding : { shards, replicas, redirects },
    ephemeral: settings.ephemeral || base.ephemeral,
    basePort: settings['base-port'] ?? base.basePort,
    password,
  };
}

/**
 * Turns on what the user has not turned off, where the engine has it. Slow motion gets classic Raft, which it is there to show.
 * All nodes must agree on these settings, so this is only for a cluster that is new or stopped. `before` is its shape so far.
 */
export function withRaftDefaults(shape: Shape, settings: Wanted['settings'], before: Timing = shape): Shape {
  const { engine, messageDelayMs, sharding } = shape;
  const open = STORED_SETTINGS.filter(({ name }) => name in CLASSIC_RAFT && settings[name] === undefined);
  const fields = open.flatMap(({ field, name }) => {
    const isSlowedDown = messageDelayMs > 0 && before.messageDelayMs === 0;
    if (isSlowedDown && shape[field]) return [[field, undefined]];
    const usual = CLUSTER_SETTINGS[name].default;
    const isLacking = lackingSettings({ [name]: usual }, engine, sharding !== undefined).length > 0;
    return messageDelayMs > 0 || isLacking ? [] : [[field, shape[field] ?? usual]];
  });
  return { ...shape, ...Object.fromEntries(fields) };
}
