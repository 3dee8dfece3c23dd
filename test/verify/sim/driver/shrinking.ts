/** Plans with chosen faults, and what is left when they are shrunk. */
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import {
  type ShrinkOptions,
  type Shrunk,
  shrink,
  type TryPlan,
} from '../../../../src/verify/sim/driver/shrink.js';
import type { Plan, PlannedFault } from '../../../../src/verify/sim/plan.js';

export function fault(name: string, atMs: number, untilMs: number): PlannedFault {
  return { name, atMs, untilMs, target: ['n2'], amount: 0 };
}

export function planWith(faults: readonly PlannedFault[], sessions = 5): Plan {
  const drawn = drawPlan(1, { nodeCount: 3, durationMs: 10_000, faults: [] });
  return { ...drawn, faults, workload: { ...drawn.workload, sessions } };
}

export async function shrinkOrFail(
  plan: Plan,
  tryPlan: TryPlan,
  options: ShrinkOptions = { runsMax: 1000 },
): Promise<Shrunk> {
  const shrunk = await shrink(plan, tryPlan, options);
  if (shrunk === null) throw new Error('the plan violates nothing');
  return shrunk;
}
