/**
 * Draws the schedule of faults for a run. Each run uses only a few kinds ("swarm testing"). They strike
 * either independently or in storms: together and mostly on the same nodes, as when an overloaded machine
 * also loses its network. Many bugs only show where two faults meet.
 */

import type { Random } from '../../../base/random/random.js';
import { findKind } from '../../../contracts/faults/catalogue.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { FaultTarget, LastingFaults, Period, Plan, PlanChoices, PlannedFault } from '../plan.js';
import { CALM_AT_START_MS, drawMemberChanges } from './draw-member-changes.js';
import { drawTarget, VARIANT_NAMES, VARIANTS } from './variants.js';

const KINDS_MAX = 8;

/** Faults of the whole network continue for this long after the last other fault of their storm. */
const AFTER_STORM_MS = 500;

/** Combinations of faults that have caused data loss in real systems. */
const THEMES: readonly (readonly string[])[] = [
  // A leader is replaced without learning of it.
  ['partition', 'clock-drift', 'clock-jump'],
  // Old messages arrive late and twice, at nodes that restarted before the others detected the crash.
  ['crash', 'reorder', 'duplication'],
  // Disks are slow, and lose power before they have finished their writes.
  ['power-loss', 'slow-disk', 'duplication'],
  // Leaders change often, and write entries that are never replicated.
  ['partition', 'one-way-partition', 'crash'],
];

/**
 * Kinds that destroy acknowledged data. They are drawn separately from the others and only in some runs,
 * because they dominate every run in which they occur.
 */
const DAMAGES: readonly string[] = ['damaged-tail', 'lost-disk'];
const DAMAGED_RUNS = 0.3;
const SEPARATE: readonly string[] = [...DAMAGES, 'members'];

/** The share of the runs under Raft that end with lasting faults. */
const LASTING_RUNS = 0.25;

/** The chance of each pattern of faults in a run with read leases that has none yet. */
const LEASE_FAULT_RUNS = 0.3;
/** A leader without a majority steps down within this many of the shortest election timeouts. */
const CUT_TIMEOUTS = 4;

/** Settings shared by all faults of a run. */
interface Weather {
  readonly nodes: readonly NodeId[];
  readonly durationMs: number;
  /** The longest time without faults. */
  readonly quietMsMax: number;
  readonly lengthMsMax: number;
}

/**
 * `allowed`: names of variants and of kinds without one; all variants if undefined. The members change only if there are spare nodes, and
 * then always. The result is sorted by start time.
 */
export function drawFaults(
  random: Random,
  { nodes, founders, durationMs }: Pick<Plan, 'nodes' | 'founders' | 'durationMs'>,
  allowed: readonly string[] | undefined,
): readonly PlannedFault[] {
  const isAllowed = (name: string): boolean => allowed?.includes(name) ?? true;
  const usual = [...new Set([...VARIANT_NAMES, ...(allowed ?? [])])].filter(
    (name) => isAllowed(name) && !SEPARATE.includes(name),
  );
  const isDamaged = allowed !== undefined || random.stream('damages').chance(DAMAGED_RUNS);
  const damages = DAMAGES.filter((name) => isDamaged && isAllowed(name));
  return inOrder([
    ...drawUsual(random, nodes, durationMs, usual),
    ...damages.flatMap((name) => drawTimes(random.stream(name), name, nodes, durationMs)),
    ...(founders < nodes.length
      ? drawMemberChanges(random.stream('members'), nodes, founders, durationMs)
      : []),
  ]);
}

/** Adds the faults that put a read lease to the test, which other faults rarely do by chance. */
export function withLeaseFaults(
  random: Random,
  plan: Plan,
  allowed: PlanChoices['faults'],
): readonly PlannedFault[] {
  const { durationMs, faults, nodes } = plan;
  const timeoutMs = plan.electionTimeoutTicks * plan.tickMs;
  // A short lease leaves little time in which it matters whether the leader counts as dead.
  const ofLongLease = (plan.leaseMs ?? 0) > timeoutMs ? [seemingDeath] : [];
  const draw = [forgottenPromises, lateTimeoutNow, ...ofLongLease].find(() =>
    random.chance(LEASE_FAULT_RUNS),
  );
  if (draw === undefined || nodes.length < 3) return faults;
  const cutMs = CUT_TIMEOUTS * timeoutMs;
  const added: PlannedFault[] = [];
  for (let atMs = CALM_AT_START_MS + cutMs; atMs + cutMs < durationMs; atMs += random.between(2, 4) * cutMs)
    added.push(...draw(random, nodes, atMs, timeoutMs));
  return added.every(({ name }) => allowed?.includes(name) ?? true) ? inOrder([...faults, ...added]) : faults;
}

/** The leader is cut off, and a moment later all nodes but one restart. If that one is the leader, no process remembers a promise. */
function forgottenPromises(
  random: Random,
  nodes: Plan['nodes'],
  atMs: number,
  timeoutMs: number,
): PlannedFault[] {
  const crashMs = atMs + random.between(0, timeoutMs / 4);
  const target = random.sample(nodes, nodes.length - 1);
  return [
    { name: 'partition', atMs, untilMs: atMs + CUT_TIMEOUTS * timeoutMs, target: 'leader', amount: 0 },
    { name: 'crash', atMs: crashMs, untilMs: crashMs + 1, target, amount: 0 },
  ];
}

/** The leader is cut off and its connections close, as if its process had ended. In half of the cases, it really has, and restarts. */
function seemingDeath(
  random: Random,
  _nodes: Plan['nodes'],
  atMs: number,
  timeoutMs: number,
): PlannedFault[] {
  const untilMs = atMs + CUT_TIMEOUTS * timeoutMs;
  const closeMs = atMs + random.between(0, timeoutMs / 4);
  const ofLeader = { target: 'leader', amount: 0 } as const;
  return [
    { ...ofLeader, name: 'partition', atMs, untilMs },
    { ...ofLeader, name: random.pick(['lost-connection', 'crash']), atMs: closeMs, untilMs: closeMs + 1 },
  ];
}

/** The messages to a successor are held until the leader has given up the transfer. From then on, those to the leader are. */
function lateTimeoutNow(
  random: Random,
  nodes: Plan['nodes'],
  atMs: number,
  timeoutMs: number,
): PlannedFault[] {
  const successor = random.pick(nodes);
  const arrivalMs = atMs + random.between(1.2, 2) * timeoutMs;
  const held = { name: 'clogged-link', amount: 1 };
  return [
    { name: 'transfer', atMs, untilMs: atMs, target: 'leader', amount: nodes.indexOf(successor) },
    { ...held, atMs, untilMs: arrivalMs, target: [successor] },
    { ...held, atMs: arrivalMs - 1, untilMs: atMs + CUT_TIMEOUTS * timeoutMs, target: 'leader' },
  ];
}

/** `allowed`: the kinds of faults that the user chose. */
export function drawLastingFaults(random: Random, allowed: PlanChoices['faults']): LastingFaults | undefined {
  const draw = (kind: string, amounts: readonly number[]): number =>
    allowed?.includes(kind) === false ? 0 : random.pick(amounts);
  if (!random.chance(LASTING_RUNS)) return undefined;
  const lasting = {
    delayMs: draw('delay', [0, 150, 350, 1_000]),
    diskMs: draw('slow-disk', [0, 0, 100, 500]),
  };
  return lasting.delayMs + lasting.diskMs === 0 ? undefined : lasting;
}

function drawUsual(
  random: Random,
  nodes: readonly NodeId[],
  durationMs: number,
  allowed: readonly string[],
): readonly PlannedFault[] {
  const isAllowed = (name: string): boolean => allowed.includes(name);
  const themes = THEMES.filter((kinds) => kinds.every(isAllowed));
  const weather = drawWeather(random.stream('weather'), nodes, durationMs);
  if (themes.length > 0 && random.chance(0.5)) {
    return drawStorms(random.stream('storms'), random.pick(themes), 1, weather);
  }
  const chosen = random.sample(allowed, random.integer(1, KINDS_MAX));
  if (random.chance(0.5)) return drawStorms(random.stream('storms'), chosen, 0.7, weather);
  return chosen.flatMap((name) => drawTimes(random.stream(name), name, nodes, durationMs));
}

export function inOrder(faults: readonly PlannedFault[]): readonly PlannedFault[] {
  return [...faults].sort((left, right) => left.atMs - right.atMs);
}

function drawWeather(random: Random, nodes: readonly NodeId[], durationMs: number): Weather {
  const quietMsMax = random.pick([200, 500, 1_000, 4_000]);
  return { nodes, durationMs, quietMsMax, lengthMsMax: random.pick([100, 300, 1_000, 4_000]) };
}

/** Schedules one kind of fault independently of the others. */
function drawTimes(
  random: Random,
  name: string,
  nodes: readonly NodeId[],
  durationMs: number,
): readonly PlannedFault[] {
  const weather = drawWeather(random, nodes, durationMs);
  const planned: PlannedFault[] = [];
  let atMs = CALM_AT_START_MS + random.between(0, weather.quietMsMax);
  while (atMs < durationMs) {
    const period = drawPeriod(random, weather, atMs);
    planned.push(...drawFault(random, weather, name, period, null));
    atMs = period.untilMs + random.between(0, weather.quietMsMax);
  }
  return planned;
}

/** Schedules repeated storms of several kinds. Each kind is part of a storm with the probability `share`. */
function drawStorms(
  random: Random,
  names: readonly string[],
  share: number,
  weather: Weather,
): readonly PlannedFault[] {
  const { nodes, durationMs, quietMsMax } = weather;
  const delayMsMax = random.pick([10, 100, 500, 2_000]);
  const planned: PlannedFault[] = [];
  let atMs = CALM_AT_START_MS + random.between(0, quietMsMax);
  while (atMs < durationMs) {
    const target = drawTarget(random, nodes);
    const storm = names.flatMap((name) => {
      const period = drawPeriod(random, weather, atMs + random.between(0, delayMsMax));
      return random.chance(share) ? drawFault(random, weather, name, period, target) : [];
    });
    planned.push(
      ...storm.map((fault) => (isForAll(fault.target, nodes) ? lasting(fault, storm, weather) : fault)),
    );
    atMs = Math.max(atMs, ...planned.map((fault) => fault.untilMs)) + random.between(1, quietMsMax);
  }
  return planned;
}

function drawPeriod(random: Random, { durationMs, lengthMsMax }: Weather, atMs: number): Period {
  return { atMs, untilMs: Math.min(durationMs, atMs + random.between(10, lengthMsMax)) };
}

/** `shared`: the target, unless the fault affects all nodes; null: the kind draws its own target. */
function drawFault(
  random: Random,
  { nodes, durationMs }: Weather,
  name: string,
  { atMs, untilMs }: Period,
  shared: FaultTarget | null,
): readonly PlannedFault[] {
  const drawn = VARIANTS[name]?.draw(random, nodes);
  if (atMs >= durationMs) return [];
  if (drawn === undefined) {
    const words = findKind(name)?.draw?.({ random, nodes, target: () => 'random' }) ?? [];
    return [{ name, atMs, untilMs, target: [], amount: 0, words: [name, ...words] }];
  }
  const target = shared === null || isForAll(drawn.target, nodes) ? drawn.target : shared;
  return [{ name, atMs, untilMs, target, amount: drawn.amount }];
}

function isForAll(target: FaultTarget, nodes: readonly NodeId[]): boolean {
  return typeof target !== 'string' && target.length === nodes.length;
}

/** Extends a fault beyond the others of its storm, because their aftermath matters too. */
function lasting(fault: PlannedFault, storm: readonly PlannedFault[], { durationMs }: Weather): PlannedFault {
  const untilMs = Math.max(...storm.map((each) => each.untilMs)) + AFTER_STORM_MS;
  return { ...fault, untilMs: Math.min(durationMs, untilMs) };
}
