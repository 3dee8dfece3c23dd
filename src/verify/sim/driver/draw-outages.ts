/** Draws the faults that may lose acknowledged writes: power failures without syncs, `recover`, and damage anywhere in a node's files. */

import { Random } from '../../../base/random/random.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { inOrder } from '../faults/draw-faults.js';
import { KEPT } from '../faults/draw-member-changes.js';
import { numberedNodes, type Plan, type PlanChoices, type PlannedFault } from '../plan.js';

/** Each loss costs one more check of the history. */
const POWER_FAILURES_MAX = 3;
/** The chance that no fault comes shortly before a power failure, so that the nodes must have synced on time. */
const CALM_CHANCE = 0.5;
const CALM_MS = 5_000;
/** The chance that the power fails again while the nodes start. */
const AGAIN_CHANCE = 0.3;
/** With shards: the chance that the power fails during the moves that follow a change of the members. */
const MOVING_CHANCE = 0.6;
/** About how many steps the nodes take to move one replica. */
const STEPS_OF_A_MOVE = 25;
/** The share of the runs with each of the rare faults. */
const RARE_RUNS = 0.1;
const ROT_GAP_MS_MAX = 3_000;
/** The chance that a leader is cut off shortly before, so that the logs differ. */
const DIFFERING_CHANCE = 0.7;

/** All nodes share one machine, so a power failure strikes them together. */
export function withoutSyncs(plan: Plan, { faults: allowed, noSync }: PlanChoices): Plan {
  if (noSync !== true) return plan;
  const random = new Random(plan.seed, 'power failures');
  const { connections, durationMs, keepsMajority, nodes } = plan;
  const mayFail = (allowed?.includes('power-loss') ?? true) && !keepsMajority;
  // The applications end with the first failure, so it comes late in their runs.
  const [countMax, fromMs] = connections ? [1, 0.8 * durationMs] : [POWER_FAILURES_MAX, 0];
  let faults = plan.faults.filter(({ name }) => name !== 'power-loss');
  const failure = (atMs: number): PlannedFault => {
    const untilMs = Math.min(durationMs, atMs + random.between(1, 300));
    return { name: 'power-loss', atMs, untilMs, target: nodes, amount: 0 };
  };
  for (let left = mayFail ? random.integer(allowed ? 1 : 0, countMax) : 0; left > 0; left -= 1) {
    const first = failure(random.between(fromMs, durationMs));
    if (random.chance(CALM_CHANCE))
      faults = faults.filter(({ atMs, untilMs }) => untilMs < first.atMs - CALM_MS || atMs > first.atMs);
    faults.push(first);
    if (random.chance(AGAIN_CHANCE))
      faults.push(failure(first.untilMs + random.pick([2, 20, 400]) * random.next()));
  }
  const moved = mayFail ? failuresDuringMoves({ ...plan, faults }) : [];
  return { ...plan, sleeps: true, syncsInBackground: true, faults: inOrder([...faults, ...moved]) };
}

/** A move takes a few round trips, so a failure at a drawn time would rarely meet one. */
function failuresDuringMoves({ faults, seed, sharding }: Plan): readonly PlannedFault[] {
  if (sharding === undefined) return [];
  const random = new Random(seed, 'power failures during moves');
  const changes = faults.filter(({ name }) => name === 'members' && random.chance(MOVING_CHANCE));
  return random.sample(changes, POWER_FAILURES_MAX).map(({ atMs }) => ({
    name: 'power-loss',
    atMs,
    untilMs: atMs + random.between(1, 300),
    target: 'moving replica',
    amount: random.integer(0, STEPS_OF_A_MOVE * random.integer(1, sharding.shards)),
  }));
}

export function withRareFault(plan: Plan, { faults, rareFault }: PlanChoices): Plan {
  const random = new Random(plan.seed, 'rare faults');
  const drawn = random.chance(2 * RARE_RUNS) ? random.pick(['recover', 'bit-rot']) : 'none';
  const name = rareFault ?? drawn;
  if (faults !== undefined || plan.connections || plan.keepsMajority || plan.founders < 2) return plan;
  if (name === 'recover') return withRecovery(random, plan);
  return name === 'bit-rot' && plan.engine === 'raft' ? withBitRot(random, plan) : plan;
}

function withBitRot(random: Random, plan: Plan): Plan {
  const faults = [...plan.faults];
  for (let atMs = ROT_GAP_MS_MAX / 2; atMs < plan.durationMs; atMs += random.between(0, ROT_GAP_MS_MAX)) {
    const isLive = random.chance(0.1);
    const target = isLive ? 'leader' : [random.pick(plan.nodes)];
    faults.push({ name: 'bit-rot', atMs, untilMs: atMs + 1, target, amount: Number(isLive) });
  }
  return { ...plan, faults: inOrder(faults) };
}

/** Afterwards, new nodes join the survivor. The former members are gone, so their planned changes are left out. */
function withRecovery(random: Random, plan: Plan): Plan {
  const { durationMs, electionTimeoutTicks, engine, nodes, tickMs } = plan;
  const atMs = random.between(0.3, 0.8) * durationMs;
  const untilMs = atMs + 1;
  const all = numberedNodes(nodes.length + random.integer(0, 2));
  const joining = all.slice(nodes.length);
  const lost = random.sample(nodes, random.integer(0, random.pick([1, plan.founders - 1])));
  const faults: PlannedFault[] = [
    ...plan.faults.filter(({ name, untilMs }) => name !== 'members' || untilMs < atMs),
    { name: 'recover', atMs, untilMs, target: nodes.filter((node) => !lost.includes(node)), amount: 0 },
  ];
  if (joining.length > 0)
    faults.push({ name: 'members', atMs: untilMs, untilMs: durationMs, target: joining, amount: KEPT });
  if (random.chance(DIFFERING_CHANCE)) {
    // Most shards are idle, so their followers wait for the idle heartbeat and the lease before they elect a successor.
    const waitMs = plan.sharding === undefined ? 0 : Math.max(plan.idleHeartbeatMs ?? 0, plan.leaseMs ?? 0);
    const cutMs = Math.max(0, atMs - waitMs - random.between(1.5, 5) * electionTimeoutTicks * tickMs);
    const { hasLeader } = ENGINES[engine];
    const cut = { atMs: cutMs, untilMs, target: hasLeader ? 'leader' : [random.pick(nodes)] } as const;
    faults.push({ ...cut, name: 'partition', amount: 0 });
    if (hasLeader) faults.push({ ...cut, name: 'long-log', amount: random.pick([5, 100]) });
  }
  return { ...plan, nodes: all, faults: inOrder(faults) };
}
