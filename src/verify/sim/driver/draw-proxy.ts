/** Adds the proxy of `keep-connections` to a run. Its other faults are drawn first, so they leave the proxy alone. */

import { Random } from '../../../base/random/random.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { recoveryMsOf } from '../connections/promises.js';
import { inOrder } from '../faults/draw-faults.js';
import { type Plan, type PlanChoices, type PlannedFault, PROXY_NAME } from '../plan.js';

/** The share of the runs in which one node fails at a time, so that the proxy must keep every connection. */
const SINGLE_FAILURE_RUNS = 0.6;
/** The share of the others in which the proxy itself fails, so that the endpoint has to do without it. */
const FAILING_PROXY_RUNS = 0.6;
const KINDS = [
  'crash',
  'crash',
  'pause',
  'stop',
  'partition',
  'one-way-partition',
  'lost-connection',
  'transfer',
];
/** Shorter than an election, long enough for the endpoint to give an ordinary node up, and longer than a request may take. */
const LENGTHS_MS = [30, 400, 1500, 4000];
/** The share of the runs of the workload `proxy` that keep their usual faults, under which the proxy rarely has a lease. */
const OTHER_FAULT_RUNS = 0.5;
/** With their amounts. Most keep entries from a proxy that still answers reads. */
const FAULTS_OF_PROXY: readonly (readonly [name: string, amount: number])[] = [
  ['clogged-link', 1],
  ['clogged-link', 1],
  ['clogged-link', 2],
  ['loss', 0.6],
  ['reorder', 100],
  ['slow-disk', 200],
  ['clock-jump', -60_000],
  ['clock-drift', 0.5],
  ['pause', 0],
  ['crash', 0],
  ['power-loss', 0],
];
/** The chance that the leader changes as such a fault begins, without waiting for its own lease. */
const NEW_LEADER_CHANCE = 0.4;
/** The proxy has joined by then. */
const JOINED_MS = 1000;

export function withProxy(plan: Plan, { faults, keepsConnections, schedule }: PlanChoices): Plan {
  const { connections } = plan;
  if (keepsConnections !== true || connections === undefined) return plan;
  const random = new Random(plan.seed, 'proxy');
  const applications = connections.applications.map((each) => ({
    ...each,
    usesEndpoint: each.usesEndpoint || random.chance(0.7),
  }));
  const proxied = {
    ...plan,
    nodes: [...plan.nodes, PROXY_NAME],
    proxy: PROXY_NAME,
    connections: { ...connections, applications },
  };
  if (faults !== undefined || schedule !== undefined) return proxied;
  if (random.chance(SINGLE_FAILURE_RUNS)) {
    const powerFailures = plan.faults.filter(({ name }) => name === 'power-loss');
    return {
      ...proxied,
      faults: inOrder([...drawSingleFailures(random, plan), ...powerFailures]),
      connections: { ...proxied.connections, deafClients: 0, endpointStops: [] },
    };
  }
  if (!random.chance(FAILING_PROXY_RUNS)) return proxied;
  const atMs = random.between(0.2, 0.7) * plan.durationMs;
  const untilMs = Math.min(plan.durationMs, atMs + random.pick(LENGTHS_MS));
  const failure = {
    name: random.pick(['crash', 'pause', 'stop']),
    atMs,
    untilMs,
    target: [PROXY_NAME],
    amount: 0,
  };
  return { ...proxied, faults: inOrder([...plan.faults, failure]) };
}

/** For the workload `proxy`, whose clients call all nodes directly. A fault that is about to begin may find the proxy with a lease. */
export function withStruckProxy(plan: Plan, { faults: allowed }: PlanChoices): Plan {
  const random = new Random(plan.seed, 'proxy');
  const { durationMs, leaseMs = plan.electionTimeoutTicks * plan.tickMs, nodes } = plan;
  const faults = random.chance(OTHER_FAULT_RUNS)
    ? [...plan.faults]
    : plan.faults.filter(({ name }) => name === 'members');
  for (let atMs = JOINED_MS; atMs < durationMs;) {
    const untilMs = Math.min(durationMs, atMs + random.between(0.2, 3) * leaseMs);
    const [name, amount] = random.pick(FAULTS_OF_PROXY);
    const added: PlannedFault[] = [{ name, atMs, untilMs, target: [PROXY_NAME], amount }];
    if (random.chance(NEW_LEADER_CHANCE)) {
      const ofLeader = {
        atMs,
        untilMs,
        target: 'leader',
        amount: random.integer(0, nodes.length - 1),
      } as const;
      added.push(
        random.chance(0.5) ? { ...ofLeader, name: 'transfer' } : { ...ofLeader, name: 'crash', amount: 0 },
      );
    }
    faults.push(...added.filter((fault) => allowed?.includes(fault.name) ?? true));
    atMs = untilMs + random.between(0.2, 3) * leaseMs;
  }
  return { ...plan, nodes: [...nodes, PROXY_NAME], proxy: PROXY_NAME, faults: inOrder(faults) };
}

function drawSingleFailures(random: Random, plan: Plan): readonly PlannedFault[] {
  const { durationMs, engine, nodes } = plan;
  const recoveryMs = recoveryMsOf(plan);
  const { hasLeader } = ENGINES[engine];
  const kinds = KINDS.filter((name) => hasLeader || name !== 'transfer');
  const faults: PlannedFault[] = [];
  for (let atMs = JOINED_MS + random.between(0, recoveryMs); atMs < durationMs;) {
    const name = random.pick(kinds);
    const untilMs = Math.min(durationMs, atMs + random.pick(LENGTHS_MS));
    const target = name === 'transfer' || (hasLeader && random.chance(0.7)) ? 'leader' : [random.pick(nodes)];
    const amountMax = name === 'transfer' ? nodes.length - 1 : Number(name === 'one-way-partition');
    faults.push({ name, atMs, untilMs, target, amount: random.integer(0, amountMax) });
    atMs = untilMs + random.between(1, 2) * recoveryMs;
  }
  return faults;
}
