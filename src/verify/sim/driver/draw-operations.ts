/** Draws what an operator does to the data in a run with connections. */

import { Random } from '../../../base/random/random.js';
import { keepsPast } from '../connections/operations/kept-past.js';
import { promisesOf } from '../connections/promises.js';
import type { ConnectionPlan, Plan, PlanChoices, PlannedFault, PlannedOperation } from '../plan.js';

const RUNS = 1 / 3;
/** The share of the runs with a past that have no other clients, so that all keys can be rewound. */
const ALONE_RUNS = 0.35;
const FIRST_MS = 1000;
const OF_THE_PAST = [
  'questions',
  'questions',
  'rewind',
  'rewind',
  'interrupted rewind',
  'interrupted rewind',
  'snapshot',
];
/** Most make the nodes drop files several times in a run. */
const SNAPSHOT_LOG_BYTES = [5000, 20_000, 20_000, 64 * 1024 * 1024];

export function withOperations(plan: Plan, { faults, schedule }: PlanChoices): Plan {
  const random = new Random(plan.seed, 'operations');
  if (plan.connections === undefined || !random.chance(RUNS)) return plan;
  const hasPast = keepsPast({ ...plan, connections: { ...plan.connections, operations: [] } });
  const operations = hasPast
    ? drawOperations(random, plan, [...OF_THE_PAST, ...(random.chance(0.3) ? ['damage to the past'] : [])], 6)
    : drawOperations(random, plan, ['snapshot'], 3);
  const { knowsOutcomes, losesNoReply } = promisesOf(plan);
  const mayAddFaults =
    faults === undefined &&
    schedule === undefined &&
    !knowsOutcomes &&
    !losesNoReply &&
    plan.proxy === undefined;
  const added = mayAddFaults ? operations.flatMap((one) => drawFault(random, plan, one)) : [];
  const struck = { ...plan, faults: [...plan.faults, ...added].sort((one, other) => one.atMs - other.atMs) };
  const connections = { ...plan.connections, operations };
  return hasPast ? withPast(random, struck, connections) : { ...struck, connections };
}

/** The writer of the own keys takes the place of some other clients, so that the run costs no more. */
function withPast(random: Random, plan: Plan, connections: ConnectionPlan): Plan {
  const own = { ...plan, snapshotLogBytes: random.pick(SNAPSHOT_LOG_BYTES) };
  if (!random.chance(ALONE_RUNS))
    return {
      ...own,
      connections: { ...connections, applications: connections.applications.slice(0, 2), deafClients: 0 },
    };
  return {
    ...own,
    quietTimes: [{ atMs: 0, untilMs: plan.durationMs }],
    connections: { ...connections, applications: [], tools: [], programs: [], deafClients: 0 },
  };
}

/** Many begin just before a fault. */
function drawOperations(
  random: Random,
  { durationMs, faults }: Plan,
  names: readonly string[],
  countMax: number,
): readonly PlannedOperation[] {
  const drawMs = (): number =>
    faults.length > 0 && random.chance(0.3)
      ? Math.max(0, random.pick(faults).atMs - random.between(0, 100))
      : random.between(Math.min(FIRST_MS, durationMs / 2), 0.9 * durationMs);
  return Array.from({ length: random.integer(Math.ceil(countMax / 2), countMax) }, () => ({
    name: random.pick(names),
    atMs: drawMs(),
  })).sort((one, other) => one.atMs - other.atMs);
}

/** Strikes the files while an operation works on them. */
function drawFault(
  random: Random,
  { durationMs, nodes, syncsInBackground }: Plan,
  { atMs }: PlannedOperation,
): readonly PlannedFault[] {
  if (!random.chance(0.3)) return [];
  const name = random.pick(['crash', 'crash', 'crash', 'power-loss', 'full-disk', 'read-error']);
  // That would end the operation together with the nodes.
  if (name === 'power-loss' && syncsInBackground) return [];
  const beginMs = Math.min(durationMs, atMs + random.between(0, random.pick([10, 100])));
  const target = random.sample(nodes, random.pick([1, 1, nodes.length]));
  return [
    {
      name,
      atMs: beginMs,
      untilMs: Math.min(durationMs, beginMs + random.pick([30, 400, 1500])),
      target,
      amount: 0,
    },
  ];
}
