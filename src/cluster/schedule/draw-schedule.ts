/** Draws schedules of faults. The same choices give the same schedule. */

import { usageError } from '../../base/errors/user-error.js';
import { Random } from '../../base/random/random.js';
import { splitList } from '../../base/text/list.js';
import { FAULT_KINDS, requireKind } from '../../contracts/faults/catalogue.js';
import type { FaultDraw } from '../../contracts/faults/fault-kind.js';
import { CALM_MS } from '../../contracts/faults/single-fault.js';
import { PROXY_WORD } from '../../contracts/members/proxy-name.js';
import { ENGINES, type EngineName } from '../../contracts/report/engines.js';
import type { ZoneMembers } from '../../contracts/zones/zones.js';
import { isOnlySimulated } from './real-executor.js';
import { REDIS_DRAWS } from './redis-draws.js';
import { formatSeconds, type ScheduledStep } from './schedule.js';

export interface ScheduleChoices {
  readonly seed: number;
  /** All faults end within this time. */
  readonly durationMs: number;
  /** Average time from the start of a fault to the next one. */
  readonly intervalMs: number;
  /** Of `CHAOS_KINDS` and `PLANNED_STOPS`. One that is listed twice is drawn twice as often. */
  readonly kinds: readonly string[];
  readonly nodes: readonly string[];
  readonly engine: EngineName;
  /** Their number, if the cluster has shards. */
  readonly shards?: number | undefined;
  readonly zones?: ZoneMembers | undefined;
  /** Whether the proxy is killed and paused too. Default: the faults leave it alone. */
  readonly strikesProxy?: boolean | undefined;
  /** The system whose way of showing an unknown outcome holds throughout. */
  readonly like?: string | undefined;
  /** The cluster is deleted before `durationMs` are over, so no fault has to end by then. */
  readonly isOpenEnded?: boolean;
}

const DRAWABLE = FAULT_KINDS.filter(({ draw, name }) => draw !== undefined && !isOnlySimulated(name));

export const DRAWABLE_KINDS: readonly string[] = DRAWABLE.map(({ name }) => name);

/** What `all` stands for: the kinds that leave a cluster with its members and its data. */
export const DRAWN_KINDS: readonly string[] = DRAWABLE.flatMap(({ isDestructive, name }) =>
  isDestructive ? [] : name,
);

/** The links, disks and clocks of another system cannot be disturbed. */
export function kindsFor(engine: EngineName): readonly string[] {
  return ENGINES[engine].hasOwnData ? DRAWN_KINDS : ['kill', 'pause', 'client'];
}

/** Only `torture` draws these, so that the seeds of `fault chaos` keep their schedules. A drawn restart is a rolling one. */
export const PLANNED_STOPS: readonly string[] = ['stop', 'restart'];

export const TORTURE_KINDS: readonly string[] = [...DRAWABLE_KINDS, ...PLANNED_STOPS];

const ALL_KINDS = 'all';

/** Parses `kill,partition` or `all`. Throws a usage error. The order in which the kinds are typed does not matter. */
export function parseDrawnKinds(text: string): readonly string[] {
  if (text.trim().toLowerCase() === ALL_KINDS) return DRAWN_KINDS;
  const usable = FAULT_KINDS.filter(({ name }) => TORTURE_KINDS.includes(name));
  const names = splitList(text.toLowerCase()).map((name) => requireKind(name, usable).name);
  return TORTURE_KINDS.filter((kind) => names.includes(kind));
}

/** With the failures of Redis, which only the clients of applications meet. */
export const CHAOS_KINDS: readonly string[] = [...DRAWABLE_KINDS, ...REDIS_DRAWS.keys()];

/** Like `parseDrawnKinds`, for all of `CHAOS_KINDS`. */
export function parseChaosKinds(text: string): readonly string[] {
  if (text.trim().toLowerCase() === ALL_KINDS) return DRAWN_KINDS;
  const names = splitList(text.toLowerCase()).map((name) =>
    REDIS_DRAWS.has(name) ? name : requireKind(name, DRAWABLE, [...REDIS_DRAWS.keys()]).name,
  );
  return CHAOS_KINDS.filter((kind) => names.includes(kind));
}

/** Schedules are easier to read with round times. */
const TIME_MS = 100;
/** All steps are in memory. This is more than a year at the usual interval. */
const STEPS_MAX = 10_000_000;

/** About how long it takes to begin and to end a fault, which may mean stopping and starting a node. */
const OVERRUN_MS = 2000;

/** The shortest and longest fault, as shares of the average interval. */
const SHARE_MIN = 0.2;
const SHARE_MAX = 1.5;

/** These strike the proxy in turn, at every few steps, so that every run of a minute has both. */
const KINDS_OF_PROXY: readonly string[] = ['pause', 'kill'];
const STEPS_PER_PROXY_FAULT = 4;

/** In a cluster with zones, this share of these kinds strikes a whole zone. */
const KINDS_OF_ZONES: readonly string[] = ['kill', 'pause', 'partition'];
const ZONE_SHARE = 0.5;

/** Steps in order of time, each with its duration. */
export function drawSchedule(choices: ScheduleChoices): readonly ScheduledStep[] {
  const { durationMs, engine, intervalMs, isOpenEnded, kinds, like, seed, shards } = choices;
  if (durationMs / Math.max(intervalMs, TIME_MS) > STEPS_MAX) {
    throw usageError(
      'SCHEDULE_TOO_LONG',
      `The schedule would have more than ${STEPS_MAX} steps.`,
      'Use a shorter --time.',
    );
  }
  let { nodes } = choices;
  const random = new Random(seed, 'schedule');
  const ofZones = new Random(seed, 'zones');
  const { hasLeader } = ENGINES[engine];
  const leader = (): string => {
    const shard = shards === undefined ? undefined : random.integer(0, shards);
    // The metadata group counts like one more shard.
    return shard === shards ? 'leader' : `leader:${shard}`;
  };
  const target = (): string => (hasLeader && random.chance(0.5) ? leader() : random.pick(nodes));
  const steps: ScheduledStep[] = [];
  let atMs = drawTime(random, 0, intervalMs);
  let calmMs = 0;
  while (kinds.length > 0) {
    const ofProxy = proxyStep(choices, steps.length + 1);
    const kind = ofProxy?.[0] ?? random.pick(kinds);
    const forMs = drawTime(random, SHARE_MIN * intervalMs, SHARE_MAX * intervalMs);
    // A drain is judged only if no other fault disturbs it.
    if (PLANNED_STOPS.includes(kind)) atMs = Math.max(atMs, calmMs);
    if (atMs + forMs > durationMs) break;
    calmMs = Math.max(calmMs, atMs + forMs + OVERRUN_MS + CALM_MS);
    const restMs = isOpenEnded ? null : durationMs - atMs;
    const words =
      ofProxy?.concat('--for', formatSeconds(forMs)) ??
      REDIS_DRAWS.get(kind)?.({ random, forMs, restMs }) ??
      zoneStep(kind, choices, ofZones, forMs) ??
      drawStep(kind, { random, nodes, target }, forMs);
    steps.push({ atMs, words });
    // From now on, any name may be that of a former member.
    if (isReplacement(words)) nodes = ['random'];
    atMs += drawTime(random, 0.5 * intervalMs, 1.5 * intervalMs);
  }
  if (like === undefined || steps.length === 0) return steps;
  return [
    { atMs: 0, words: ['like', like, ...(isOpenEnded ? [] : ['--for', formatSeconds(durationMs)])] },
    ...steps,
  ];
}

/** The kind and the target of the step with this number, if it strikes the proxy. */
function proxyStep({ kinds, strikesProxy }: ScheduleChoices, number: number): readonly string[] | undefined {
  if (!strikesProxy || number % STEPS_PER_PROXY_FAULT !== 0) return undefined;
  const allowed = KINDS_OF_PROXY.filter((kind) => kinds.includes(kind));
  const kind = allowed[(number / STEPS_PER_PROXY_FAULT) % allowed.length];
  return kind === undefined ? undefined : [kind, PROXY_WORD];
}

/** Like a node, a zone is struck whether or not a majority is left. Only a zone that has all nodes is not, since nothing could be cut off from it. */
function zoneStep(
  kind: string,
  { zones }: ScheduleChoices,
  random: Random,
  forMs: number,
): readonly string[] | undefined {
  const names = [...(zones ?? [])].flatMap(([name, nodes]) => (nodes.length > 0 ? name : []));
  if (names.length < 2 || !KINDS_OF_ZONES.includes(kind) || !random.chance(ZONE_SHARE)) return undefined;
  return [kind, `zone:${random.pick(names)}`, '--for', formatSeconds(forMs)];
}

function drawStep(kind: string, draw: FaultDraw, forMs: number): readonly string[] {
  if (kind === 'restart') return [kind, 'all', '--rolling'];
  const words = [
    kind,
    ...(kind === 'stop' ? [draw.target()] : (requireKind(kind, DRAWABLE).draw?.(draw) ?? [])),
  ];
  return isReplacement(words) ? words : [...words, '--for', formatSeconds(forMs)];
}

function isReplacement([kind, change]: readonly string[]): boolean {
  return kind === 'members' && change === 'replace';
}

/** A multiple of `TIME_MS`, and never 0. */
function drawTime(random: Random, minMs: number, maxMs: number): number {
  return TIME_MS * Math.max(1, Math.round(random.between(minMs, maxMs) / TIME_MS));
}
