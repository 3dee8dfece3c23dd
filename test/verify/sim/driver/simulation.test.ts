/** The Raft engine under simulated faults; `random-runs.long.test.ts` has random runs. */
import { describe, expect, it } from 'vitest';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { Step } from '../../../../src/verify/sim/driver/steps.js';
import { VARIANT_NAMES } from '../../../../src/verify/sim/faults/variants.js';

describe('a run', () => {
  it('follows its plan', async () => {
    const steps: Step[] = [];
    const plan = drawPlan(11, { nodeCount: 3, faults: ['crash', 'partition'], durationMs: 10_000 });
    const result = await simulate(plan, { onStep: (step) => steps.push(step) });
    const begun = steps.filter((step) => step.type === 'fault' && step.phase === 'begins');
    expect(plan.faults.length).toBeGreaterThan(0);
    expect(begun.length).toBeGreaterThan(0);
    expect(new Set(plan.faults.map((fault) => fault.name)).size).toBeLessThanOrEqual(2);
    expect(result.operations).toBeGreaterThan(5);
    expect(result.committed).toBeGreaterThan(5);
    expect(result.simulatedMs).toBeGreaterThanOrEqual(10_000);
    expect(steps).toHaveLength(result.steps);
  });

  it('has 1 to 7 founders and any kind of fault, depending on the seed', () => {
    const plans = Array.from({ length: 300 }, (_, seed) => drawPlan(seed));
    expect(new Set(plans.map((plan) => plan.founders)).size).toBe(7);
    expect(new Set(plans.flatMap((plan) => plan.faults.map((fault) => fault.name)))).toEqual(
      new Set([...VARIANT_NAMES, 'recover', 'long-log', 'bit-rot']),
    );
  });
});
