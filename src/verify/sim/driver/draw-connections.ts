/** Draws the clients, programs, links and faults of a run with connections. Drains and the endpoint have fixed times, so the nodes get real ones. */

import { Random } from '../../../base/random/random.js';
import { zoneNames } from '../../../contracts/zones/zones.js';
import { RECEIPT_MS } from '../../../server/store/receipts/receipt-table.js';
import { programsFor } from '../connections/programs/programs.js';
import { FEW_DEAF_CLIENTS, RECOVERY_MS, STARVED_MS_MAX, TOGETHER } from '../connections/promises.js';
import { withRealTimes } from '../faults/slowness.js';
import { VARIANTS } from '../faults/variants.js';
import {
  type ConnectionPlan,
  HABITS,
  numberedNodes,
  type Plan,
  type PlanChoices,
  type PlannedFault,
} from '../plan.js';

const MEBIBYTE = 1024 * 1024;
const DAY_MS = 86_400_000;
/** The share of runs whose faults are all gentle, so that the cluster promises the most: see `promises.ts`. */
const GENTLE_RUNS = 0.5;
/** The share of the others in which one node fails at a time. */
const SINGLE_FAILURE_RUNS = 0.3;
const HARSH_KINDS = [
  'pause',
  'pause',
  'pause',
  'crash',
  'crash',
  'partition',
  'one-way-partition',
  'clogged-link',
  'lost-connection',
  'stop',
  'transfer',
];
/** Shorter than an election, long enough for the endpoint to give a node up, and longer than a request may take. */
const HARSH_MS = [30, 400, 1500, 2200, 4000];
const CALM_MS = 1000;
/** Those of real nodes. With the drawn ones, a failover may take longer than a request. */
const REAL_LEASES = { leaseMs: 225, proofMsMax: 10 };
const IDLE_HEARTBEAT_MS = 1000;
/** A node may need this long to stop, and then to catch up. */
const STOP_MS = 5000;
/** Each run has only a few programs, which keeps it cheap and varies what they meet. */
const PROGRAM_COUNTS = [1, 1, 2];

export function withConnections(drawn: Plan, { faults, nodeCount, schedule, zones }: PlanChoices): Plan {
  const random = new Random(drawn.seed, 'connections');
  const isGentle = random.chance(GENTLE_RUNS);
  const founders =
    nodeCount ?? Math.max(drawn.sharding?.replicas ?? 0, zoneNames(zones).length, random.pick([3, 3, 3, 4]));
  const own = { ...drawn, founders, nodes: numberedNodes(founders) };
  const isFree = faults === undefined && schedule === undefined;
  const drawOthers = random.chance(SINGLE_FAILURE_RUNS) ? drawSingleFailures : drawHarshFaults;
  const drawFaults = isGentle ? drawGentleFaults : drawOthers;
  const plan = isFree ? { ...own, faults: drawFaults(random.stream('faults'), own) } : drawn;
  const connections = drawConnections(random.stream('clients'), plan, isGentle);
  return {
    ...withRealTimes(plan),
    sleeps: true,
    ...(plan.leaseMs !== undefined && REAL_LEASES),
    ...(plan.idleHeartbeatMs !== undefined && { idleHeartbeatMs: IDLE_HEARTBEAT_MS }),
    snapshotLogBytes: random.pick([20_000, 64 * MEBIBYTE]),
    snapshotChunkBytesMax: 100_000,
    // The sessions of the other runs only show that the cluster stays linearizable meanwhile.
    workload: { ...plan.workload, sessions: 1, readers: 0, pauseMsMax: 2000 },
    connections: isFree ? connections : { ...connections, endpointStops: [] },
  };
}

export function withPrograms(plan: Plan): Plan {
  if (plan.connections === undefined) return plan;
  const random = new Random(plan.seed, 'programs');
  const programs = random.sample(programsFor(plan), random.pick(PROGRAM_COUNTS));
  return { ...plan, connections: { ...plan.connections, programs } };
}

function drawConnections(random: Random, { durationMs, engine }: Plan, isGentle: boolean): ConnectionPlan {
  // Under Paxos each read of the long value is a round that writes it again, which makes a run slow.
  const manyDeafClients = engine === 'paxos' ? 0 : 40;
  const deafClients = random.chance(0.2) ? random.pick([2, FEW_DEAF_CLIENTS, manyDeafClients]) : 0;
  // A client that writes first reads nothing for a while, so it may be closed together with the deaf ones.
  const habits = HABITS.filter(
    (habit) => habit !== 'writes first' || (deafClients === 0 && random.chance(0.3)),
  );
  const times = (most: number): number[] => Array.from({ length: random.integer(0, most) }, (_, at) => at);
  return {
    applications: random
      .sample(habits, random.integer(2, 5))
      .map((habit) => ({ habit, usesEndpoint: random.chance(0.6) })),
    tools: times(2).map(() => ({
      clockAheadMs: random.pick([0, DAY_MS, -DAY_MS]),
      hasLongReplies: random.chance(0.3),
    })),
    deafClients,
    endpointStops: times(1).map(() => ({
      atMs: random.between(CALM_MS, durationMs),
      isKill: !isGentle && random.chance(0.5),
    })),
    links: {
      bufferBytes: random.pick([16_384, 65_536, 262_144]),
      splitChance: random.pick([0, 0.1, 0.5]),
      stallChance: random.pick([0, 0, 0.01]),
    },
    workMs: random.pick([0, 0, 0.01, 1]),
    pipelineDepthMax: random.pick([4, 16_384, 16_384]),
    memoryBytesMax: 4 * MEBIBYTE,
    dataBytesMax: MEBIBYTE,
    handoverChance: random.pick([0, 0.5, 1, 1]),
  };
}

/** Nodes stop one at a time, or all together. The machine may be starved all along, and its clock may jump past the life of a receipt. */
function drawGentleFaults(random: Random, { durationMs, engine, nodes }: Plan): readonly PlannedFault[] {
  const faults: PlannedFault[] = [];
  const add = (
    name: string,
    atMs: number,
    forMs: number,
    target: PlannedFault['target'],
    amount: number,
  ): void => {
    faults.push({ name, atMs, untilMs: Math.min(durationMs, atMs + forMs), target, amount });
  };
  if (random.chance(0.4))
    add(
      'slow-node',
      CALM_MS,
      durationMs,
      random.sample(nodes, random.pick([1, nodes.length])),
      random.pick([1, STARVED_MS_MAX]),
    );
  if (random.chance(0.3))
    add(
      'clock-jump',
      random.between(CALM_MS, durationMs / 2),
      random.between(CALM_MS, durationMs),
      nodes,
      RECEIPT_MS + CALM_MS,
    );
  const stopsAll = random.chance(0.15);
  for (
    let atMs = CALM_MS + random.between(0, 2 * CALM_MS);
    atMs < durationMs;
    atMs += random.between(0.5, 1) * STOP_MS
  ) {
    const target = engine === 'raft' && random.chance(0.6) ? 'leader' : [random.pick(nodes)];
    if (stopsAll) add('stop', atMs, CALM_MS, nodes, TOGETHER);
    else add('stop', atMs, random.between(0, CALM_MS), target, 0);
  }
  return faults.sort((one, other) => one.atMs - other.atMs);
}

function drawSingleFailures(random: Random, { durationMs, engine, nodes }: Plan): readonly PlannedFault[] {
  const faults: PlannedFault[] = [];
  for (let atMs = RECOVERY_MS + random.between(0, CALM_MS); atMs < durationMs;) {
    const untilMs = Math.min(durationMs, atMs + random.pick(HARSH_MS.slice(0, 3)));
    const target = engine === 'raft' && random.chance(0.5) ? 'leader' : [random.pick(nodes)];
    faults.push({ name: random.pick(['crash', 'pause']), atMs, untilMs, target, amount: 0 });
    atMs = untilMs + RECOVERY_MS + random.between(0, CALM_MS / 2);
  }
  return faults;
}

function drawHarshFaults(random: Random, { durationMs, engine, nodes }: Plan): readonly PlannedFault[] {
  const kinds = random.sample(
    HARSH_KINDS.filter((name) => engine === 'raft' || name !== 'transfer'),
    random.integer(1, 4),
  );
  const faults: PlannedFault[] = [];
  for (let atMs = CALM_MS + random.between(0, CALM_MS); atMs < durationMs;) {
    const name = random.pick(kinds);
    const forMs = random.pick(HARSH_MS);
    const { amount, target } = VARIANTS[name]?.draw(random, nodes) ?? { amount: 0, target: 'leader' };
    const struck = engine !== 'raft' && typeof target === 'string' ? [random.pick(nodes)] : target;
    faults.push({ name, atMs, untilMs: Math.min(durationMs, atMs + forMs), target: struck, amount });
    // Some faults overlap.
    atMs += random.between(0.5, 1.5) * forMs + random.between(0, CALM_MS);
  }
  return faults;
}
