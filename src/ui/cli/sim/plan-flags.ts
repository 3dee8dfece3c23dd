/** The flags that select a plan, shared by all commands of the simulator. */

import { custom as customArgument } from '@oclif/core/args';
import { boolean, custom, option } from '@oclif/core/flags';
import { usageError } from '../../../base/errors/user-error.js';
import { readFrom } from '../../../base/errors/wrong-value.js';
import { alternatives } from '../../../base/text/count.js';
import { formatDuration, parseWhole } from '../../../base/text/duration.js';
import { splitList } from '../../../base/text/list.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { shardingOf } from '../../../cluster/api/sharding.js';
import type { ZoneFlags } from '../../../cluster/api/zones.js';
import { FAULT_KINDS, findKind, requireKind } from '../../../contracts/faults/catalogue.js';
import type { FaultKind } from '../../../contracts/faults/fault-kind.js';
import { OWN_ENGINE_NAMES, type OwnEngineName } from '../../../contracts/report/engines.js';
import { NODES_MAX } from '../../../contracts/settings/cluster-settings.js';
import { DEFAULT_REPLICAS, SHARDS_MAX } from '../../../contracts/shards/slots.js';
import { choicesOf, engineOf } from '../../../verify/sim/bugs/bugs.js';
import type { PlantedBug } from '../../../verify/sim/bugs/planted-bug.js';
import { drawPlan } from '../../../verify/sim/driver/draw-plan.js';
import { withSettings } from '../../../verify/sim/driver/draw-settings.js';
import { VARIANT_NAMES } from '../../../verify/sim/faults/variants.js';
import {
  DEFAULT_DURATION_MS,
  type Plan,
  type PlanChoices,
  SIMULATED_WORKLOADS,
  type SimulatedWorkload,
} from '../../../verify/sim/plan.js';
import { requireSettings, requireZones, settingFlag } from '../clusters/setting-flags.js';
import type { CommandContext } from '../command-context.js';
import { readTextFile } from '../faults/text-file.js';
import { NODES_FLAG, TIME_FLAG } from '../flags/shared-flags.js';
import { durationFlag, fileFlag, reading, wholeFlag } from '../flags/value-flags.js';
import { findBug } from './find-bug.js';
import { fitSchedule } from './fit-schedule.js';

const NO_FAULTS = 'none';
const WITH_VARIANTS = FAULT_KINDS.filter((kind) => variantsOf(kind).length > 0);
const ON_REQUEST = FAULT_KINDS.filter((kind) => kind.draw !== undefined && !WITH_VARIANTS.includes(kind));
const namesOf = (kinds: readonly FaultKind[]): readonly string[] => kinds.map(({ name }) => name);

export const planFlags = {
  engine: option({
    options: OWN_ENGINE_NAMES,
    description: `Consensus engine: ${alternatives(OWN_ENGINE_NAMES)}. Default: raft, or the engine of the planted bug.`,
    helpValue: 'ENGINE',
  })(),
  time: durationFlag({
    ...TIME_FLAG,
    description: `Virtual length of a run, such as 30s or 10m. Default: ${DEFAULT_DURATION_MS / 1000}s.`,
  }),
  nodes: wholeFlag(
    1,
    NODES_MAX,
  )({
    ...NODES_FLAG,
    description: `Number of nodes, 1 to ${NODES_MAX}. Default: drawn from the seed.`,
  }),
  shards: wholeFlag(
    1,
    SHARDS_MAX,
  )({
    description: `Number of shards, 1 to ${SHARDS_MAX}; only under raft. Default: none, unless the planted bug needs them.`,
    helpValue: 'COUNT',
  }),
  replicas: settingFlag('replicas'),
  zones: settingFlag(
    'zones',
    'up',
    'Put the nodes into these zones in turn, such as a,b,c. Faults then strike whole zones too.',
  ),
  'zone-delay': settingFlag('zone-delay'),
  'lease-reads': boolean({
    allowNo: true,
    description: 'Let leaders answer reads under a read lease; only under raft. Default: in most runs.',
  }),
  'adaptive-heartbeat': boolean({
    allowNo: true,
    description:
      'Let idle leaders send fewer heartbeats, and give the clients long quiet times; only under raft. Default: in most runs.',
  }),
  sync: boolean({
    allowNo: true,
    description:
      'Sync each write before acknowledging it. With --no-sync, a power loss strikes all nodes and may lose the last writes; only under raft. Default: in most runs.',
  }),
  'keep-connections': boolean({
    allowNo: true,
    description:
      'Add the proxy, whose clients must see no error and no closed connection while a majority lives. It implies --workload connections. Default: in some runs.',
  }),
  workload: option({
    options: SIMULATED_WORKLOADS,
    description:
      'What the clients use: strings, locks (with strings), all (with collections, scripts, blocking pops and messages), watch (all, with watchers under raft), order (strings, with clients that do not wait for replies), expiry (strings, with hash fields that expire), proxy (expiry, with a proxy that reads under a lease and that faults strike, under raft), failover (all, with clients that ask another node about a lost write, under raft), connections (the real Redis front end, endpoint and client over simulated connections, where stop drains), or cache (strings, with client-side caches under raft). Default: drawn from the seed, or that of the planted bug.',
    helpValue: 'NAME',
  })(),
  faults: custom<readonly string[]>({ parse: reading(parseFaults) })({
    description: `Kinds of faults to inject, separated by commas, or all or ${NO_FAULTS}. Default: ${namesOf(WITH_VARIANTS).join(', ')}. Others: ${namesOf(ON_REQUEST).join(', ')}.`,
    helpValue: 'LIST',
  }),
  schedule: fileFlag({
    description:
      'A schedule of faults instead of random ones, as for "conclave fault schedule". It sets the defaults of --nodes and --time.',
    helpValue: 'FILE',
    exclusive: ['faults'],
  }),
  bug: custom<string>({ parse: reading((text) => findBug(text).name) })({
    description:
      'Plant a bug, which leaves out one rule of the protocol; "conclave sim bugs" lists them. The runs then have the classic settings, unless the bug needs others.',
    helpValue: 'NAME',
  }),
};

/** The seed of one run. */
export const seedArgument = customArgument<number>({
  parse: async (text) => readFrom('SEED', text, parseSeed),
});

export interface PlanFlags extends ZoneFlags {
  readonly engine?: OwnEngineName | undefined;
  /** In milliseconds. */
  readonly time?: number | undefined;
  readonly nodes?: number | undefined;
  readonly shards?: number | undefined;
  readonly replicas?: number | undefined;
  readonly 'lease-reads'?: boolean | undefined;
  readonly 'adaptive-heartbeat'?: boolean | undefined;
  readonly sync?: boolean | undefined;
  readonly 'keep-connections'?: boolean | undefined;
  readonly workload?: SimulatedWorkload | undefined;
  readonly schedule?: string | undefined;
  readonly faults?: readonly string[] | undefined;
  /** Name of a planted bug. */
  readonly bug?: string | undefined;
}

/** The choices that apply to all runs, whatever their seeds. */
export interface PlanRequest {
  readonly choices: PlanChoices;
  readonly scheduleFile?: string;
  /** Name of a planted bug. */
  readonly bug: string | null;
}

/** Like `parsePlanFlags`, and reads the schedule. */
export async function readPlanFlags(flags: PlanFlags, context: CommandContext): Promise<PlanRequest> {
  const { bug, choices } = parsePlanFlags(flags);
  if (flags.schedule === undefined) return { bug, choices };
  const schedule = await fitSchedule(await readTextFile(flags.schedule, context), choices);
  return { bug, choices: { ...choices, schedule }, scheduleFile: flags.schedule };
}

/** Throws usage errors. */
export function parsePlanFlags(flags: PlanFlags): PlanRequest {
  const { engine, time, nodes, workload, faults, bug } = flags;
  const planted = bug === undefined ? null : findBug(bug);
  const chosen = engineChoice(engine, planted);
  const sharding = shardingOf(flags, { ...chosen, nodes });
  const {
    'adaptive-heartbeat': adaptiveHeartbeat,
    'keep-connections': keepsConnections,
    'lease-reads': leaseReads,
  } = flags;
  const noSync = flags.sync === false;
  if (keepsConnections) requireConnections(workload);
  requireSettings(
    { 'adaptive-heartbeat': adaptiveHeartbeat, 'lease-reads': leaseReads, sync: !noSync },
    chosen.engine ?? 'raft',
  );
  return {
    choices: {
      ...chosen,
      ...requireZones({ ...flags, zones: flags.zones ?? planted?.needs?.zones }, [], nodes ?? NODES_MAX),
      ...(leaseReads !== undefined && { leaseReads }),
      ...(adaptiveHeartbeat !== undefined && { adaptiveHeartbeat }),
      ...(flags.sync !== undefined && { noSync }),
      ...(keepsConnections !== undefined && { keepsConnections }),
      ...(sharding && { sharding: { shards: sharding.shards, replicas: sharding.replicas } }),
      ...(time === undefined ? {} : { durationMs: time }),
      ...(nodes === undefined ? {} : { nodeCount: nodes }),
      ...(workload === undefined ? {} : { workload }),
      ...(faults === undefined ? {} : { faults }),
    },
    bug: planted?.name ?? null,
  };
}

function requireConnections(workload: SimulatedWorkload = 'connections'): void {
  if (workload !== 'connections')
    throw usageError(
      'USAGE',
      `The clients of the workload "${workload}" have no connections to keep.`,
      'Leave out --workload or --keep-connections.',
    );
}

/** Empty for Raft, the default. */
function engineChoice(
  engine: OwnEngineName | undefined,
  bug: PlantedBug | null,
): { readonly engine?: OwnEngineName } {
  const ofBug = bug === null ? null : engineOf(bug);
  if (engine === undefined) return ofBug === 'paxos' ? { engine: ofBug } : {};
  if (bug !== null && ofBug !== null && ofBug !== engine) {
    throw usageError(
      'WRONG_ENGINE',
      `${bug.name} is a bug of ${ofBug}, not of ${engine}.`,
      'Leave out --engine.',
    );
  }
  return engine === 'raft' ? {} : { engine };
}

/** Parses a whole number that a double represents exactly. Throws a usage error. */
export function parseSeed(text: string): number {
  return parseWhole(text, 0, Number.MAX_SAFE_INTEGER);
}

/** A planted bug gets the classic settings unless it needs others, so that its seed keeps showing it. */
export function planOf(seed: number, { choices, bug }: PlanRequest): Plan {
  return drawPlan(
    seed,
    bug === null ? withSettings(seed, choices) : { ...choicesOf(findBug(bug)), ...choices },
  );
}

/** The flags that reproduce the plan, each with a space before it; may be empty. */
export function flagWords({ choices, bug, scheduleFile }: PlanRequest): string {
  const { engine, durationMs, leaseReads, nodeCount, noSync, sharding, workload, faults } = choices;
  const words: string[] = [];
  const isOfBug = bug !== null && engineOf(findBug(bug)) === engine;
  if (engine !== undefined && !isOfBug) words.push(`--engine ${engine}`);
  if (durationMs !== undefined) words.push(`--time ${formatDuration(durationMs)}`);
  if (nodeCount !== undefined) words.push(`--nodes ${nodeCount}`);
  if (sharding !== undefined) words.push(`--shards ${sharding.shards}`);
  if (sharding !== undefined && sharding.replicas !== DEFAULT_REPLICAS)
    words.push(`--replicas ${sharding.replicas}`);
  const zonesOfBug = bug === null ? undefined : findBug(bug).needs?.zones;
  if (choices.zones !== undefined && choices.zones !== zonesOfBug) words.push(`--zones ${choices.zones}`);
  if (choices.zoneDelay !== undefined) words.push(`--zone-delay ${choices.zoneDelay}`);
  const switches = {
    'lease-reads': leaseReads,
    'adaptive-heartbeat': choices.adaptiveHeartbeat,
    sync: noSync === undefined ? undefined : !noSync,
    'keep-connections': choices.keepsConnections,
  };
  for (const [name, isOn] of Object.entries(switches))
    if (isOn !== undefined) words.push(`--${isOn ? '' : 'no-'}${name}`);
  if (workload !== undefined) words.push(`--workload ${workload}`);
  if (faults !== undefined) words.push(`--faults ${faults.length === 0 ? NO_FAULTS : faults.join(',')}`);
  if (scheduleFile !== undefined) words.push(`--schedule ${shellWord(scheduleFile)}`);
  if (bug !== null) words.push(`--bug ${bug}`);
  return words.map((word) => ` ${word}`).join('');
}

/** Returns the kinds in a fixed order, so the order in which they are typed does not matter. */
function parseFaults(text: string): readonly string[] {
  if (text.trim().toLowerCase() === NO_FAULTS) return [];
  const known = [...VARIANT_NAMES, ...namesOf(ON_REQUEST)];
  if (text.trim().toLowerCase() === 'all') return known;
  const names = splitList(text.toLowerCase()).flatMap((name) =>
    known.includes(name) ? name : variantsOf(requireKind(name, [...WITH_VARIANTS, ...ON_REQUEST])),
  );
  return known.filter((name) => names.includes(name));
}

function variantsOf(kind: FaultKind): readonly string[] {
  return VARIANT_NAMES.filter((name) => findKind(name) === kind);
}
