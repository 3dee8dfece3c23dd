/** Says how a wanted cluster differs from the one that exists, and what it takes to change that. Everything here is pure. */

import { formatCount } from '../../../base/text/count.js';
import {
  CLUSTER_SETTINGS,
  type ClusterSettingName,
  STORED_SETTINGS,
  unstoredValueOf,
} from '../../../contracts/settings/cluster-settings.js';
import type { Sharding } from '../../../contracts/shards/slots.js';
import { clusterOption, resizeCommands } from '../../api/clusters.js';
import { shardingFlags } from '../../api/sharding.js';
import { TLS_FIELDS, TLS_KEYS } from '../../api/tls.js';
import { kindOf, removalCommand, stopAllCommand } from '../registry/cluster-kind.js';
import { type ClusterRecord, countedMembersOf } from '../registry/cluster-record.js';
import type { Shape } from './shape.js';

/** Settings that are compared together. */
export interface Aspect {
  readonly keys: readonly [ClusterSettingName, ...ClusterSettingName[]];
  readonly fields: readonly (keyof Shape)[];
  /** Completes "The cluster already exists, and", or, if a restart can apply the change, "The cluster is running with". */
  readonly describe: (own: Shape, wanted: Shape) => string;
}

const NAMED_ASPECTS: readonly Aspect[] = [
  {
    keys: ['nodes'],
    fields: ['nodes'],
    describe: (own, { nodes }) => `it has ${formatCount(own.nodes, 'node')}, not ${nodes}`,
  },
  {
    keys: ['engine'],
    fields: ['engine'],
    describe: (own, { engine }) => `it runs ${own.engine}, not ${engine}`,
  },
  {
    keys: ['shards', 'replicas', 'redirects'],
    fields: ['sharding'],
    describe: (own, wanted) => describeShards(own.sharding, wanted.sharding),
  },
  {
    keys: ['base-port'],
    fields: ['basePort'],
    describe: (own, { basePort }) => `its ports start at ${own.basePort}, not ${basePort}`,
  },
  { keys: ['ephemeral'], fields: ['ephemeral'], describe: () => 'it is not ephemeral' },
  {
    keys: ['zones'],
    fields: ['zones'],
    describe: (own, { zones }) =>
      own.zones ? `its zones are ${own.zones}, not ${zones ?? 'none'}` : 'it has no zones',
  },
  {
    // The election timeout follows the delay between zones, so they change together.
    keys: ['tempo', 'heartbeat', 'election-timeout', 'zone-delay'],
    fields: ['heartbeatMs', 'electionTimeoutMs', 'messageDelayMs', 'zoneDelay'],
    describe: (own, wanted) =>
      own.zoneDelay === wanted.zoneDelay
        ? `a heartbeat of ${own.heartbeatMs} ms and an election timeout of ${own.electionTimeoutMs} ms`
        : `${own.zoneDelay ? `a delay of ${own.zoneDelay}` : 'no delay'} between its zones`,
  },
  {
    keys: TLS_KEYS,
    fields: TLS_FIELDS,
    describe: (own, wanted) =>
      own.tls ? `${wanted.tls ? 'other settings for ' : ''}TLS` : 'plain text, and not TLS',
  },
];

export const ASPECTS: readonly Aspect[] = [
  ...NAMED_ASPECTS,
  ...STORED_SETTINGS.filter(({ name }) => !NAMED_ASPECTS.some(({ keys }) => keys.includes(name))).map(
    ({ field, name, type }): Aspect => ({
      keys: [name],
      fields: [field],
      describe: (own) => {
        const { changes, noun = name } = CLUSTER_SETTINGS[name];
        const state = `${name} ${(own[field] ?? unstoredValueOf(name)) ? 'on' : 'off'}`;
        return `${changes === 'restart' ? '' : 'it has '}${type === 'boolean' ? state : `another ${noun}`}`;
      },
    }),
  ),
  {
    keys: ['password-file'],
    fields: ['password'],
    describe: (own) => `${own.password ? 'a different' : 'no'} password`,
  },
];

export function differingAspects(own: Shape, wanted: Shape): readonly Aspect[] {
  return ASPECTS.filter(({ fields }) =>
    fields.some((field) => valueInForce(own, field) !== valueInForce(wanted, field)),
  );
}

function valueInForce(shape: Shape, field: keyof Shape): string {
  const stored = STORED_SETTINGS.find((setting) => setting.field === field);
  return JSON.stringify(shape[field] ?? (stored && unstoredValueOf(stored.name)));
}

/** Nodes read such settings when they start, and all must have the same. */
export function appliesAtRestart({ keys: [key] }: Aspect): boolean {
  return CLUSTER_SETTINGS[key].changes === 'restart';
}

/** Whether a start can give it to the cluster. */
export function isApplicable(aspect: Aspect, isStopped: boolean): boolean {
  return CLUSTER_SETTINGS[aspect.keys[0]].changes === 'at once' || (isStopped && appliesAtRestart(aspect));
}

export function reasonFor({ name }: ClusterRecord, aspect: Aspect, own: Shape, wanted: Shape): string {
  const state = appliesAtRestart(aspect) ? 'is running with' : 'already exists, and';
  return `The cluster "${name}" ${state} ${aspect.describe(own, wanted)}.`;
}

/** A flag is meant for one command, so its remedy may be another cluster. A key of a project's file needs this cluster to change. */
export function remedyFor(
  record: ClusterRecord,
  aspect: Aspect,
  wanted: Shape,
  source: 'flag' | 'file',
  endpointPort?: number,
): string {
  const [key] = aspect.keys;
  const option = clusterOption(record);
  if (appliesAtRestart(aspect)) {
    const stop = record.ephemeral ? stopAllCommand(record) : `conclave down${option}`;
    return source === 'file'
      ? `It applies from the next start: ${stop} && conclave up${option}`
      : `Take it down first (${stop}), then bring it up with the new setting.`;
  }
  if (key === 'nodes' && kindOf(record).hasOwnData) {
    const ids = countedMembersOf(record).map(({ id }) => id);
    const change =
      wanted.nodes > ids.length
        ? `add ${wanted.nodes - ids.length}`
        : `remove ${ids.slice(wanted.nodes).join(',')}`;
    return `To change its size while it runs: conclave node ${change}${option}`;
  }
  if (source === 'file') return rebuildRemedy(record, endpointPort);
  if (key === 'nodes')
    return `To change its size, copy the data to another cluster: ${resizeCommands(record)}`;
  if (key === 'shards' && wanted.sharding !== undefined)
    return `Shards are fixed when a cluster is created. Copy the data to another one: conclave up ${shardingFlags(wanted.sharding)} -c NAME ; conclave move --from ${record.name} --to NAME`;
  return `Delete it first (${removalCommand(record)}), or create another one with --cluster NAME.`;
}

export function rebuildRemedy(record: ClusterRecord, endpointPort?: number): string {
  const port = endpointPort === undefined ? '' : ` --port ${endpointPort}`;
  const steps = ['backup keys.backup', 'down --wipe --keep-files', `restore keys.backup${port}`];
  // Once the cluster is deleted, only the working directory leads to the config file.
  const place = record.project === undefined ? '' : ', run this in the folder of its project';
  return `To create the cluster again with its keys${place}: ${steps.map((step) => `conclave ${step}${clusterOption(record)}`).join(' && ')}`;
}

function describeShards(own: Sharding | undefined, wanted: Sharding | undefined): string {
  if (own === undefined) return 'it has no shards';
  if (own.shards !== wanted?.shards)
    return `it has ${formatCount(own.shards, 'shard')}, not ${wanted?.shards}`;
  if (own.replicas !== wanted.replicas)
    return `its shards have ${formatCount(own.replicas, 'replica')}, not ${wanted.replicas}`;
  return `it ${own.redirects ? 'redirects' : 'does not redirect'} clients`;
}
