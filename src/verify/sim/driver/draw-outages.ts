/** Draws the faults that may lose acknowledged writes: power failures without syncs, and `recover`. */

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
const RECOVERING_RUNS = 0.1;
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
  return { ...plan, syncsInBackground: true, faults: inOrder(faults) };
}

/** Afterwards, new nodes join the survivor. The former members are gone, so their planned changes are left out. */
export function withRecovery(plan: Plan, choices: PlanChoices): Plan {
  const random = new Random(plan.seed, 'recovery');
  const { connections, durationMs, electionTimeoutTicks, engine, keepsMajority, nodes, tickMs } = plan;
  const isFree = choices.faults === undefined && !connections && !keepsMajority;
  if (!(choices.recovers ?? random.chance(RECOVERING_RUNS)) || !isFree || plan.founders < 2) return plan;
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
    const cutMs = Math.max(0, atMs - random.between(1.5, 5) * electionTimeoutTicks * tickMs);
    const { hasLeader } = ENGINES[engine];
    const cut = { atMs: cutMs, untilMs, target: hasLeader ? 'leader' : [random.pick(nodes)] } as const;
    faults.push({ ...cut, name: 'partition', amount: 0 });
    if (hasLeader) faults.push({ ...cut, name: 'long-log', amount: random.pick([5, 100]) });
  }
  return { ...plan, nodes: all, faults: inOrder(faults) };
}
