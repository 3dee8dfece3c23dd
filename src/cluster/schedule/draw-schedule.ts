/** Draws schedules of faults. The same choices give the same schedule. */

import { suggest } from '../../base/errors/did-you-mean.js';
import { usageError } from '../../base/errors/user-error.js';
import { quoted } from '../../base/errors/wrong-value.js';
import { Random } from '../../base/random/random.js';
import { splitList } from '../../base/text/list.js';
import { ENGINES, type EngineName } from '../../contracts/report/engines.js';
import { formatSeconds, type ScheduledStep } from './schedule.js';

export interface ScheduleChoices {
  readonly seed: number;
  /** All faults end within this time. */
  readonly durationMs: number;
  /** Average time from the start of a fault to the next one. */
  readonly intervalMs: number;
  /** Of `DRAWN_KINDS`. */
  readonly kinds: readonly string[];
  readonly nodes: readonly string[];
  readonly engine: EngineName;
}

interface Draw {
  readonly random: Random;
  readonly nodes: readonly string[];
  /** One node: often the leader, if there is one. */
  readonly target: () => string;
}

const KINDS: Readonly<Record<string, (draw: Draw) => readonly string[]>> = {
  kill: ({ target }) => [target()],
  pause: ({ target }) => [target()],
  partition: ({ nodes, random, target }) => {
    const group = random.chance(0.5) ? target() : part(random, nodes);
    return random.chance(0.3) ? [group, '--one-way'] : [group];
  },
  isolate: ({ target }) => [target()],
  delay: ({ random }) => [`${random.pick([5, 50, 200])}ms`, '--jitter', `${random.pick([5, 100])}ms`],
  drop: ({ random }) => ['--probability', String(random.pick([0.01, 0.1, 0.3]))],
  duplicate: ({ random }) => ['--probability', String(random.pick([0.1, 0.5]))],
  reorder: ({ random }) => [`${random.pick([5, 50])}ms`],
  throttle: ({ random }) => [random.pick(['20KB/s', '1MB/s'])],
  'slow-disk': ({ random, target }) => [target(), `${random.pick([5, 50, 500])}ms`],
  'full-disk': ({ target }) => [target()],
  'failing-disk': ({ target }) => [target()],
  clock: ({ random, target }) =>
    random.chance(0.5)
      ? [target(), random.pick(['+1m', '+1s', '-1s', '-1m'])]
      : [target(), '--drift', random.pick(['0.8', '1.2', '2'])],
  client: ({ random, target }) => [target(), random.pick(['cut', 'reset', 'refuse', 'half-open'])],
};

/** The kinds of faults that can be drawn, including `kill` and `pause`. */
export const DRAWN_KINDS: readonly string[] = Object.keys(KINDS);

/** The links, disks and clocks of another system cannot be disturbed. */
export function kindsFor(engine: EngineName): readonly string[] {
  return ENGINES[engine].hasOwnData ? DRAWN_KINDS : ['kill', 'pause', 'client'];
}

const ALL_KINDS = 'all';

/** Parses `kill,partition` or `all`. Throws a usage error. The order in which the kinds are typed does not matter. */
export function parseDrawnKinds(text: string): readonly string[] {
  if (text.trim().toLowerCase() === ALL_KINDS) return DRAWN_KINDS;
  const names = splitList(text.toLowerCase());
  const unknown = names.find((name) => !DRAWN_KINDS.includes(name));
  if (unknown === undefined) return DRAWN_KINDS.filter((kind) => names.includes(kind));
  const known = [...DRAWN_KINDS, ALL_KINDS];
  throw usageError('UNKNOWN_FAULT', `Unknown fault ${quoted(unknown)}.`, suggest(unknown, known));
}

/** Schedules are easier to read with round times. */
const TIME_MS = 100;

/** The shortest and longest fault, as shares of the average interval. */
const SHARE_MIN = 0.2;
const SHARE_MAX = 1.5;

/** Steps in order of time, each with its duration. */
export function drawSchedule(choices: ScheduleChoices): readonly ScheduledStep[] {
  const { durationMs, engine, intervalMs, kinds, nodes, seed } = choices;
  const random = new Random(seed, 'schedule');
  const { hasLeader } = ENGINES[engine];
  const target = (): string => (hasLeader && random.chance(0.5) ? 'leader' : random.pick(nodes));
  const steps: ScheduledStep[] = [];
  let atMs = drawTime(random, 0, intervalMs);
  while (kinds.length > 0) {
    const kind = random.pick(kinds);
    const forMs = drawTime(random, SHARE_MIN * intervalMs, SHARE_MAX * intervalMs);
    const words = KINDS[kind]?.({ random, nodes, target });
    if (words === undefined) throw new Error(`"${kind}" cannot be drawn`);
    if (atMs + forMs > durationMs) break;
    steps.push({ atMs, words: [kind, ...words, '--for', formatSeconds(forMs)] });
    atMs += drawTime(random, 0.5 * intervalMs, 1.5 * intervalMs);
  }
  return steps;
}

/** A multiple of `TIME_MS`, and never 0. */
function drawTime(random: Random, minMs: number, maxMs: number): number {
  return TIME_MS * Math.max(1, Math.round(random.between(minMs, maxMs) / TIME_MS));
}

/** Some of the nodes, but not all. */
function part(random: Random, nodes: readonly string[]): string {
  return random.sample(nodes, random.integer(1, Math.max(1, nodes.length - 1))).join();
}
