/**
 * Draws the plan of a run from its seed: size and settings of the cluster, behaviour of the clients, and the
 * schedule of faults. Each seed draws its own mix, so some runs have many crashes and no partitions, and
 * others the reverse ("swarm testing", Groce et al. 2012).
 */

import { Random } from '../../base/random/random.js';
import { drawWorkload, ofSingleKeys } from '../workload/workload.js';
import { drawFaults } from './faults/draw-faults.js';
import { drawSpareCount } from './faults/draw-member-changes.js';
import { DEMOTED, KEPT, members } from './faults/members.js';
import { drawPaxosPlan } from './paxos-plan.js';
import { DEFAULT_DURATION_MS, type Plan, type PlanChoices } from './plan.js';

const NODES_MAX = 7;
/** The share of runs in which the members of the cluster change. */
const CHANGING_RUNS = 0.2;

export function drawPlan(seed: number, choices: PlanChoices = {}): Plan {
  const plan = drawRaftPlan(seed, choices);
  return choices.engine === 'paxos' ? asPaxosPlan(plan) : plan;
}

/** Adapts the plan to Paxos, which has no leaders to strike and no commands on several keys. */
function asPaxosPlan(plan: Plan): Plan {
  const random = new Random(plan.seed, 'paxos');
  const faults = plan.faults
    .filter(({ name }) => name !== 'transfer')
    .map((fault) =>
      typeof fault.target === 'string' ? { ...fault, target: [random.pick(plan.nodes)] } : fault,
    )
    // Paxos refuses to demote voters.
    .map((fault) =>
      fault.name === members.name && fault.amount === DEMOTED ? { ...fault, amount: KEPT } : fault,
    );
  return {
    ...plan,
    engine: 'paxos',
    tickMs: random.pick([2, 5, 10]),
    workload: ofSingleKeys(plan.workload, random),
    faults,
  };
}

function drawRaftPlan(seed: number, choices: PlanChoices): Plan {
  const random = new Random(seed, 'plan');
  const durationMs = choices.durationMs ?? DEFAULT_DURATION_MS;
  const founders = choices.nodeCount ?? random.pick([1, 2, 3, 3, 3, 4, 4, 5, 5, 5, 6, NODES_MAX]);
  const spareCount = changesMembers(random, choices) ? drawSpareCount(random.stream('spares')) : 0;
  const nodes = Array.from({ length: founders + spareCount }, (_, place) => `n${place + 1}`);
  const heartbeatTicks = random.integer(1, 4);
  return {
    seed,
    engine: 'raft',
    durationMs,
    nodes,
    founders,
    tickMs: random.pick([20, 50]),
    heartbeatTicks,
    electionTimeoutTicks: heartbeatTicks * random.integer(2, 5),
    requestTimeoutMs: random.pick([1_000, 3_000]),
    snapshotLogBytes: random.pick([50, 100, 300, 1_000, 1_000_000]),
    messageBytesMax: random.pick([1, 100, 100_000]),
    inflightMessagesMax: random.integer(1, 4),
    snapshotChunkBytesMax: random.pick([64, 1_000, 100_000]),
    latency: random.pick([
      { minMs: 0.1, maxMs: 0.5 },
      { minMs: 0.5, maxMs: 5 },
      { minMs: 1, maxMs: 20 },
    ]),
    paxos: drawPaxosPlan(random.stream('paxos of the plan')),
    workload: drawWorkload(random.stream('workload of the plan')),
    faults: drawFaults(random.stream('faults of the plan'), { nodes, founders, durationMs }, choices.faults),
  };
}

/** Whether the members of the cluster change. */
function changesMembers(random: Random, { faults }: PlanChoices): boolean {
  return faults?.includes(members.name) ?? random.stream('membership').chance(CHANGING_RUNS);
}
