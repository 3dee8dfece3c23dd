/** The flags of `conclave torture`. */

import { randomInt } from 'node:crypto';
import { boolean, custom, option } from '@oclif/core/flags';
import { usageError } from '../../../base/errors/user-error.js';
import { alternatives } from '../../../base/text/count.js';
import { durationText } from '../../../base/text/duration.js';
import { type ShardingChoice, shardingOf } from '../../../cluster/api/sharding.js';
import { modeOf } from '../../../cluster/api/status.js';
import type { ZoneFlags } from '../../../cluster/api/zones.js';
import {
  DRAWABLE_KINDS,
  DRAWN_KINDS,
  PLANNED_STOPS,
  parseDrawnKinds,
  TORTURE_KINDS,
} from '../../../cluster/schedule/draw-schedule.js';
import { ENGINE_NAMES, ENGINES, type EngineName } from '../../../contracts/report/engines.js';
import { CLUSTER_SETTINGS, NODES_MAX } from '../../../contracts/settings/cluster-settings.js';
import type { TorturePlan } from '../../../verify/torture/plan.js';
import { WORKLOAD_NAMES, type WorkloadName } from '../../../verify/workload/workload.js';
import { requireSettings, requireZones, settingFlag } from '../clusters/setting-flags.js';
import { NODES_FLAG, TIME_FLAG } from '../flags/shared-flags.js';
import { durationFlag, fileFlag, reading, wholeFlag } from '../flags/value-flags.js';

const NODES_MIN = 3;
const NODES = 5;
const CLIENTS_MAX = 256;
const KEYS_MAX = 1000;
const RATE_MAX = 10_000;
const RUNS_MAX = 100_000;
const TIME_MS_MIN = 1000;
/** Their history must fit into memory, and be checked within minutes. */
const OPERATIONS_MAX = 1_000_000;
/** Large enough that drawn seeds rarely repeat, short enough to read out loud. */
const DRAWN_SEEDS_END = 1_000_000;
const NO_FAULTS = 'none';
/** With shards, these are drawn more often: they make replicas move and recover. */
const OF_REPLICAS = ['members', 'members', 'members', 'members', 'lost-disk', 'damaged-tail'];

export const tortureFlags = {
  engine: option({
    options: ENGINE_NAMES,
    description: `Consensus engine: ${alternatives(ENGINE_NAMES)} (default: raft).`,
    helpValue: 'ENGINE',
  })(),
  nodes: wholeFlag(
    NODES_MIN,
    NODES_MAX,
  )({
    ...NODES_FLAG,
    description: `Number of nodes, ${NODES_MIN} to ${NODES_MAX} (default: ${NODES}).`,
  }),
  shards: settingFlag('shards'),
  replicas: settingFlag('replicas'),
  zones: settingFlag('zones'),
  'zone-delay': settingFlag('zone-delay'),
  sync: settingFlag('sync'),
  'lease-reads': settingFlag('lease-reads'),
  'adaptive-heartbeat': settingFlag('adaptive-heartbeat'),
  'keep-connections': {
    ...settingFlag('keep-connections'),
    description:
      'Give the cluster the proxy that keeps the connections of an endpoint, and send commands through it too (default).',
  },
  time: durationFlag({
    ...TIME_FLAG,
    default: 60_000,
    defaultHelp: async () => '60s',
    description: 'How long to put load and faults on the cluster.',
  }),
  clients: wholeFlag(
    1,
    CLIENTS_MAX,
  )({
    default: 10,
    description: 'Number of clients, spread over the nodes.',
    helpValue: 'COUNT',
  }),
  rate: wholeFlag(
    1,
    RATE_MAX,
  )({
    default: 500,
    description: 'Commands per second of all clients together.',
    helpValue: 'COUNT',
  }),
  keys: wholeFlag(
    1,
    KEYS_MAX,
  )({
    default: 8,
    description: 'Number of keys in use at a time. With fewer keys there are more conflicts.',
    helpValue: 'COUNT',
  }),
  workload: option({
    options: WORKLOAD_NAMES,
    default: 'all',
    description:
      'What the clients use: only strings, or all, which adds collections, scripts, blocking pops, messages, locks and watchers.',
    helpValue: 'NAME',
  })(),
  faults: custom<readonly string[]>({ parse: reading(parseFaults) })({
    char: 'f',
    default: async () => DRAWN_KINDS,
    defaultHelp: async () => 'all',
    description: `Kinds of faults, separated by commas, or ${NO_FAULTS}. Kinds: ${TORTURE_KINDS.join(', ')}. A restart is a rolling one. With --existing or etcd, lost-disk and members are drawn only if named; so is damaged-tail, except with --shards.`,
    helpValue: 'LIST',
  }),
  schedule: fileFlag({
    description: 'A schedule of faults instead of random ones, as for "conclave fault schedule".',
    helpValue: 'FILE',
    exclusive: ['faults'],
  }),
  seed: wholeFlag(0)({
    description: 'Seed of the commands and faults (default: a random one, which is shown).',
    helpValue: 'NUMBER',
  }),
  runs: wholeFlag(
    1,
    RUNS_MAX,
  )({
    default: 1,
    description: 'Number of runs, each with the next seed. Stops at the first violation.',
    helpValue: 'COUNT',
  }),
  existing: boolean({
    description:
      'Use the running cluster that --cluster names. Only keys that begin with "torture:" are changed.',
    exclusive: [
      'engine',
      'nodes',
      'shards',
      'replicas',
      'zones',
      'zone-delay',
      'sync',
      'lease-reads',
      'adaptive-heartbeat',
      'keep-connections',
    ],
  }),
  output: fileFlag({
    char: 'o',
    description: "Folder for the reports (default: runs, in conclave's own folder).",
    helpValue: 'FOLDER',
  }),
};

export interface TortureFlags extends ShardingChoice, ZoneFlags {
  readonly engine?: EngineName | undefined;
  readonly nodes?: number | undefined;
  readonly sync?: boolean | undefined;
  readonly 'lease-reads'?: boolean | undefined;
  readonly 'adaptive-heartbeat'?: boolean | undefined;
  readonly 'keep-connections'?: boolean | undefined;
  /** In milliseconds. */
  readonly time: number;
  readonly clients: number;
  readonly rate: number;
  readonly keys: number;
  readonly workload: WorkloadName;
  readonly faults: readonly string[];
  readonly existing?: boolean;
  readonly seed?: number | undefined;
}

/** `schedule`: see `TorturePlan`. Throws a usage error if the flags contradict each other. */
export function planOf(flags: TortureFlags, schedule: string | null): TorturePlan {
  const { clients, engine = 'raft', keys, nodes = NODES, rate, time, workload } = flags;
  const sharding = shardingOf(flags, { engine, nodes });
  const { canAdaptHeartbeat, canLeaseReads } = ENGINES[engine];
  const {
    'adaptive-heartbeat': adaptiveHeartbeat = canAdaptHeartbeat &&
      CLUSTER_SETTINGS['adaptive-heartbeat'].default,
    'lease-reads': leaseReads = canLeaseReads && CLUSTER_SETTINGS['lease-reads'].default,
    'keep-connections': keepsConnections = CLUSTER_SETTINGS['keep-connections'].default,
    sync,
  } = flags;
  requireSettings({ 'adaptive-heartbeat': adaptiveHeartbeat, 'lease-reads': leaseReads, sync }, engine);
  const usual = sharding === undefined ? allKinds(engine) : [...DRAWABLE_KINDS, ...OF_REPLICAS];
  const all = [...(flags.existing ? DRAWN_KINDS : usual), ...PLANNED_STOPS];
  const faults = flags.faults === DRAWN_KINDS ? all : flags.faults;
  if (time < TIME_MS_MIN) {
    throw usageError('BAD_DURATION', `--time ${time}ms is less than a second.`, 'For example: --time 60s');
  }
  if ((rate * time) / 1000 > OPERATIONS_MAX) {
    const most = durationText(Math.floor((1000 * OPERATIONS_MAX) / rate));
    throw usageError(
      'TOO_MANY_OPERATIONS',
      `At ${rate} commands per second, a run may last ${most} at most: a longer history cannot be checked.`,
      'Use a lower --rate, or several shorter runs: --runs 10',
    );
  }
  const seed = flags.seed ?? randomInt(DRAWN_SEEDS_END);
  return {
    engine,
    nodes,
    sharding,
    ...requireZones(flags, [engine], nodes),
    ...modeOf({ adaptiveHeartbeat, keepsConnections, leaseReads, sync }),
    durationMs: time,
    clients,
    ratePerSecond: rate,
    keys,
    workload,
    faults,
    schedule,
    seed,
  };
}

function parseFaults(text: string): readonly string[] {
  return text.trim().toLowerCase() === NO_FAULTS ? [] : parseDrawnKinds(text);
}

/** A temporary cluster may also lose members and, if its engine can rebuild a node, disks. What a seed draws depends on this list. */
function allKinds(engine: EngineName): readonly string[] {
  const { hasOwnData, hasSharedLog } = ENGINES[engine];
  return hasOwnData
    ? DRAWABLE_KINDS.filter((kind) => kind !== 'damaged-tail' && (hasSharedLog || kind !== 'lost-disk'))
    : DRAWN_KINDS;
}
