/**
 * Draws the plan of a run from its seed: size and settings of the cluster, behaviour of the clients, and the
 * schedule of faults. Each seed draws its own mix, so some runs have many crashes and no partitions, and
 * others the reverse ("swarm testing", Groce et al. 2012).
 */

import { Random } from '../../../base/random/random.js';
import type { StepPlan } from '../../../contracts/faults/plan-fault.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { zoneNames } from '../../../contracts/zones/zones.js';
import { drawWorkload, ofSingleKeys, withApplications } from '../../workload/workload.js';
import { drawFaults, drawLastingFaults, withLeaseFaults } from '../faults/draw-faults.js';
import { DEMOTED, drawSpareCount, KEPT } from '../faults/draw-member-changes.js';
import { withSingleFailures } from '../faults/single-failures.js';
import { withSlowness } from '../faults/slowness.js';
import {
  DEFAULT_DURATION_MS,
  type LockPlan,
  numberedNodes,
  type PaxosPlan,
  type Period,
  PLAN_NODES_MAX,
  type Plan,
  type PlanChoices,
  type PlannedSchedule,
  type PlannedSharding,
} from '../plan.js';
import { withConnections, withPrograms } from './draw-connections.js';
import { withOperations } from './draw-operations.js';
import { withoutSyncs, withRareFault } from './draw-outages.js';
import { withPeers } from './draw-peers.js';
import { withProxy, withStruckProxy } from './draw-proxy.js';
import { withZones } from './draw-zones.js';

const FOUNDERS: readonly number[] = [1, 2, 3, 3, 3, 4, 4, 5, 5, 5, 6, 7];
/** The share of runs in which the members of the cluster change. */
const CHANGING_RUNS = 0.2;
/** Most clusters have more nodes than a shard has replicas. */
const SHARDED_FOUNDERS: readonly number[] = [1, 3, 3, 4, 4, 5, 5, 6];
/** The share of runs with shards in which the nodes change, and so replicas move. */
const MOVING_RUNS = 0.75;
const SHARDED_PAUSE_MS_MAX = 400;
/** The share of runs whose clients use only strings. */
const STRING_RUNS = 0.5;
/** The share of those in which other clients compete for locks. */
const LOCK_RUNS = 0.4;
/** The share of the runs with all types in which clients watch keys. */
const WATCH_RUNS = 0.5;
const CACHES_PER_NODE = 2;
const EXPIRY_CLIENTS = 3;
const INQUIRERS = 4;
const SINGLE_FAILURE_RUNS = 0.5;
/** The share of runs that check the order within a connection. */
const ORDER_RUNS = 0.25;
/**
 * The length of a read lease, in election timeouts. Real nodes have the first. Safety must not depend on that, and under a longer
 * lease it is only the promises that prevent an election.
 */
const LEASE_TIMEOUTS: readonly number[] = [0.75, 0.75, 2, 6];
/** How late the proof of a leader's death may come, in leases. After the longest, its node may lead again. */
const PROOF_LEASES: readonly number[] = [0, 0.05, 0.5, 4];
/** The interval of an idle leader, in election timeouts. Real nodes have about the second. */
const IDLE_TIMEOUTS: readonly number[] = [1, 3, 3, 10];
/** The share of the quiet times in which only the first fault strikes, so that the cluster is idle before it and has time after it. */
const CALM_QUIET_TIMES = 0.7;
const PIPELINE_RUNS = 0.25;
const PIPELINE_MAX = 3;
/** With smaller pieces, a snapshot of long elements takes longer than a node has to catch up. */
const LONG_ELEMENTS_CHUNK_BYTES_MIN = 1_000;
/** How long a run continues after its schedule. */
const AFTER_SCHEDULE_MS = 5_000;

export function drawPlan(seed: number, chosen: PlanChoices = {}): Plan {
  const choices: PlanChoices = chosen.keepsConnections ? { ...chosen, workload: 'connections' } : chosen;
  const ofRaft = drawRaftPlan(seed, choices);
  const drawn = choices.sharding === undefined ? ofRaft : withShards(ofRaft, choices.sharding);
  const ofEngine =
    choices.engine === 'paxos'
      ? withSlowness(asPaxosPlan(drawn, choices), choices.faults)
      : asRaftPlan(withSlowness(drawn, choices.faults), choices);
  const ofClients = withoutSyncs(withBursts(withWorkload(ofEngine, choices), choices), choices);
  const { faults, schedule } = choices;
  const hasProxy = choices.workload === 'proxy' && ofClients.engine === 'raft' && !ofClients.sharding;
  if (hasProxy && !schedule) return withStruckProxy(withZones(ofClients, choices), choices);
  const faulty = schedule ? withSchedule(ofClients, schedule, choices) : withRareFault(ofClients, choices);
  const plan = withZones(faulty, choices);
  // What these draw depends on what the cluster promises, and so on the final faults.
  if (plan.connections) return withOperations(withPrograms(withPeers(withProxy(plan, choices))), choices);
  const lasting = drawLastingFaults(new Random(seed, 'lasting faults'), faults);
  return lasting === undefined || schedule || plan.keepsMajority || !ENGINES[plan.engine].hasLeader
    ? plan
    : { ...plan, lasting };
}

function asRaftPlan(plan: Plan, choices: PlanChoices): Plan {
  return withPipelines(withIdling(withLeases(withFailovers(plan, choices), choices), choices));
}

function withShards(plan: Plan, sharding: PlannedSharding): Plan {
  const { workload } = plan;
  return {
    ...plan,
    sharding,
    // The groups fill the log together.
    snapshotLogBytes: new Random(plan.seed, 'shards').pick([500, 2_000, 5_000, 1_000_000]),
    workload: { ...workload, pauseMsMax: Math.min(workload.pauseMsMax, SHARDED_PAUSE_MS_MAX) },
  };
}

/** The other runs keep their faults, under which writes may fail, but must still happen at most once. */
function withFailovers(plan: Plan, { faults, nodeCount = 3, schedule, workload }: PlanChoices): Plan {
  if (workload !== 'failover') return plan;
  const isFree = faults === undefined && schedule === undefined && nodeCount >= 3;
  const isSingle = isFree && new Random(plan.seed, 'failovers').chance(SINGLE_FAILURE_RUNS);
  return { ...(isSingle ? withSingleFailures(plan) : plan), inquirers: INQUIRERS };
}

function withLeases(plan: Plan, { faults, leaseReads }: PlanChoices): Plan {
  if (leaseReads !== true) return plan;
  const random = new Random(plan.seed, 'leases');
  const leaseMs = Math.round(random.pick(LEASE_TIMEOUTS) * plan.electionTimeoutTicks * plan.tickMs);
  const proofMsMax = new Random(plan.seed, 'proofs').pick(PROOF_LEASES) * leaseMs;
  if (plan.keepsMajority)
    return { ...plan, leaseMs: Math.min(leaseMs, plan.electionTimeoutTicks * plan.tickMs), proofMsMax };
  return { ...plan, leaseMs, proofMsMax, faults: withLeaseFaults(random, { ...plan, leaseMs }, faults) };
}

/** A leader becomes idle only if the clients leave it alone, and if faults do for a moment. */
function withIdling(plan: Plan, { adaptiveHeartbeat }: PlanChoices): Plan {
  if (adaptiveHeartbeat !== true) return plan;
  const random = new Random(plan.seed, 'idling');
  const idleHeartbeatMs = random.pick(IDLE_TIMEOUTS) * plan.electionTimeoutTicks * plan.tickMs;
  const quietTimes: Period[] = [];
  let { faults } = plan;
  for (let atMs = random.between(500, 3_000); atMs < plan.durationMs;) {
    const quiet = { atMs, untilMs: atMs + random.between(2_000, 8_000) };
    const idleMs = atMs + random.between(0, (quiet.untilMs - atMs) / 2);
    const within = faults.filter((fault) => fault.atMs >= quiet.atMs && fault.atMs < quiet.untilMs);
    const first = within.find((fault) => fault.atMs >= idleMs);
    if (random.chance(CALM_QUIET_TIMES))
      faults = faults.filter(
        (fault) => fault === first || fault.name === 'members' || !within.includes(fault),
      );
    quietTimes.push(quiet);
    atMs = quiet.untilMs + random.between(200, 4_000);
  }
  // With shards, the sleep is what brings the heartbeats of idle groups together.
  return { ...plan, idleHeartbeatMs, quietTimes, faults, ...(plan.sharding && { sleeps: true }) };
}

/** Without pipelines, a node would rarely take two writes in one turn. */
function withPipelines(plan: Plan): Plan {
  if (!new Random(plan.seed, 'pipelines').chance(PIPELINE_RUNS)) return plan;
  return { ...plan, workload: { ...plan.workload, pipelineMax: PIPELINE_MAX } };
}

function withBursts(plan: Plan, { workload }: PlanChoices): Plan {
  const random = new Random(plan.seed, 'bursts');
  const isDrawn = random.chance(ORDER_RUNS) && workload === undefined;
  return isDrawn || workload === 'order' || workload === 'failover'
    ? { ...plan, burstMax: random.pick([3, 6, 12]) }
    : plan;
}

/** Draws from streams of its own, so that the rest of the plan is the same for every workload. */
function withWorkload(plan: Plan, choices: PlanChoices): Plan {
  const types = new Random(plan.seed, 'types');
  const drawn = !types.chance(STRING_RUNS) ? 'all' : types.chance(LOCK_RUNS) ? 'locks' : 'strings';
  const name = choices.workload ?? (drawn === 'all' && types.chance(WATCH_RUNS) ? 'watch' : drawn);
  if (name === 'strings' || name === 'order') return plan;
  const traits = ENGINES[plan.engine];
  if (name === 'cache') return traits.hasSharedLog ? { ...plan, caches: CACHES_PER_NODE } : plan;
  if (name === 'connections') return withConnections(plan, choices);
  if (name === 'expiry' || name === 'proxy') return { ...plan, expiryClients: EXPIRY_CLIENTS };
  if (name === 'locks') return { ...plan, locks: drawLockPlan(new Random(plan.seed, 'locks')) };
  const workload = withApplications(plan.workload, traits, new Random(plan.seed, 'applications'));
  const chunkBytesMin = workload.elementBytes === 0 ? 0 : LONG_ELEMENTS_CHUNK_BYTES_MIN;
  const snapshotChunkBytesMax = Math.max(plan.snapshotChunkBytesMax, chunkBytesMin);
  const isWatched = name === 'watch' && traits.hasSharedLog;
  const watchers = new Random(plan.seed, 'watchers').pick([2, 4, 12]);
  return { ...plan, workload, snapshotChunkBytesMax, ...(isWatched && { watchers }) };
}

function withSchedule(drawn: Plan, { founders, steps }: PlannedSchedule, choices: PlanChoices): Plan {
  const endMs = steps.reduce((last, { atMs, plan }) => Math.max(last, atMs + (plan.forMs ?? 0)), 0);
  const durationMs = choices.durationMs ?? endMs + AFTER_SCHEDULE_MS;
  const faults = steps
    .filter(({ atMs }) => atMs < durationMs)
    .map(({ atMs, plan: { forMs, kind, text } }) => {
      const isOverAtOnce = kind.isInstant || (kind.isDestructive && !/ add$/i.test(text));
      const untilMs = Math.min(durationMs, atMs + (forMs ?? (isOverAtOnce ? 0 : durationMs)));
      return { name: kind.name, atMs, untilMs, target: [], amount: 0, words: text.split(' ') };
    });
  const joining = steps.reduce((count, { plan }) => count + joiningMax(plan, founders.length), 0);
  // Any zone may need all of the new nodes.
  const spareCount = joining * Math.max(1, zoneNames(choices.zones).length);
  const names = [...new Set([...founders, ...numberedNodes(PLAN_NODES_MAX - founders.length)])];
  return {
    ...drawn,
    durationMs,
    nodes: names.slice(0, founders.length + spareCount),
    founders: founders.length,
    faults,
  };
}

/** The most nodes that a step can bring into the cluster. */
function joiningMax(step: StepPlan, members: number): number {
  if (!('action' in step) || (step.action !== 'add' && step.action !== 'replace')) return 0;
  return / (all|followers|majority|minority)$/i.test(step.text) ? members : Math.max(1, step.nodes.length);
}

/** Adapts the plan to Paxos, which has no leaders to strike and no commands on several keys. */
function asPaxosPlan(plan: Plan, { hasDuels }: PlanChoices): Plan {
  const random = new Random(plan.seed, 'paxos');
  const faults = plan.faults
    .filter(({ name }) => name !== 'transfer')
    .map((fault) =>
      typeof fault.target === 'string' ? { ...fault, target: [random.pick(plan.nodes)] } : fault,
    )
    // Paxos refuses to demote voters.
    .map((fault) =>
      fault.name === 'members' && fault.amount === DEMOTED ? { ...fault, amount: KEPT } : fault,
    );
  return {
    ...plan,
    engine: 'paxos',
    paxos: { ...plan.paxos, takesTurns: hasDuels !== true },
    tickMs: random.pick([2, 5, 10]),
    workload: ofSingleKeys(plan.workload, random),
    faults,
  };
}

function drawRaftPlan(seed: number, choices: PlanChoices): Plan {
  const random = new Random(seed, 'plan');
  const durationMs = choices.durationMs ?? DEFAULT_DURATION_MS;
  const sizes = choices.sharding === undefined ? FOUNDERS : SHARDED_FOUNDERS;
  const founders = choices.nodeCount ?? Math.max(zoneNames(choices.zones).length, random.pick(sizes));
  const spareCount = changesMembers(random, choices) ? drawSpareCount(random.stream('spares')) : 0;
  const nodes = numberedNodes(founders + spareCount);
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
function changesMembers(random: Random, { faults, sharding }: PlanChoices): boolean {
  const share = sharding === undefined ? CHANGING_RUNS : MOVING_RUNS;
  return faults?.includes('members') ?? random.stream('membership').chance(share);
}

function drawLockPlan(random: Random): LockPlan {
  return {
    contenders: random.integer(2, 4),
    locks: random.pick([1, 1, 2]),
    ttlMs: random.pick([150, 400, 1_000]),
  };
}

/** The limits are small on purpose, so that they are reached often. */
function drawPaxosPlan(random: Random): PaxosPlan {
  return {
    resendTicks: random.integer(2, 10),
    roundsMax: random.pick([3, 10, 100]),
    backoffTicksMax: random.pick([1, 4, 16]),
    waitingPerKeyMax: random.pick([1, 8, 64]),
    requestsMax: 64,
    preparesAhead: random.pick([false, true, true, true]),
    countersReserved: random.pick([2, 10, 1_000]),
    collectAfterTicks: random.pick([2, 10, 50]),
    collectedAtOnceMax: random.pick([1, 2, 8]),
  };
}
