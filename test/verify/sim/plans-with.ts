/** Most seeds lack what a certain bug needs, so a short test takes the first seeds whose plans have its situation. */
import { drawPlan } from '../../../src/verify/sim/driver/draw-plan.js';
import type { Plan, PlanChoices } from '../../../src/verify/sim/plan.js';
import { TEST_SEED } from '../../seed.js';

export type Trait = (plan: Plan) => boolean;

export function* plansWith(
  choices: PlanChoices,
  traits: readonly Trait[],
  change = (plan: Plan) => plan,
): Generator<Plan, never> {
  for (let seed = TEST_SEED; ; seed += 1) {
    const plan = change(drawPlan(seed, choices));
    if (traits.every((has) => has(plan))) yield plan;
  }
}

export const fault =
  (name: string, msMin = 0): Trait =>
  ({ faults }) =>
    faults.some((each) => each.name === name && each.untilMs - each.atMs >= msMin);

export const leaderFault =
  (name: string, msMin = 0): Trait =>
  (plan) =>
    fault(name, msMin)({ ...plan, faults: plan.faults.filter(({ target }) => target === 'leader') });
