/** Adds the proxy of `keep-connections` to a run with connections. Its other faults are drawn first, so they leave the proxy alone. */

import { Random } from '../../../base/random/random.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { RECOVERY_MS } from '../connections/promises.js';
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

function drawSingleFailures(random: Random, { durationMs, engine, nodes }: Plan): readonly PlannedFault[] {
  const { hasLeader } = ENGINES[engine];
  const kinds = KINDS.filter((name) => hasLeader || name !== 'transfer');
  const faults: PlannedFault[] = [];
  for (let atMs = JOINED_MS + random.between(0, RECOVERY_MS); atMs < durationMs;) {
    const name = random.pick(kinds);
    const untilMs = Math.min(durationMs, atMs + random.pick(LENGTHS_MS));
    const target = name === 'transfer' || (hasLeader && random.chance(0.7)) ? 'leader' : [random.pick(nodes)];
    const amountMax = name === 'transfer' ? nodes.length - 1 : Number(name === 'one-way-partition');
    faults.push({ name, atMs, untilMs, target, amount: random.integer(0, amountMax) });
    atMs = untilMs + random.between(1, 2) * RECOVERY_MS;
  }
  return faults;
}
