/**
 * Random runs of the simulator that must not violate any invariant. A violation prints its seed, which
 * repeats the run.
 */

import { expect, it } from 'vitest';
import { simulate } from '../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../src/verify/sim/draw-plan.js';
import type { Plan } from '../../../src/verify/sim/plan.js';
import { TEST_SEED } from '../../seed.js';

const RUNS_MS_MAX = 600_000;

interface Counts {
  /** The number of seeds that are the same each time. Default: none. */
  readonly fixed?: number;
  /** The number of new random seeds. */
  readonly fresh: number;
}

/** Defines one test for each of the given counts. */
export function itViolatesNoInvariant(engine: Plan['engine'], { fixed, fresh }: Counts): void {
  if (fixed !== undefined)
    it(`in ${fixed} fixed runs`, () => expectNoViolation(engine, 1, fixed), RUNS_MS_MAX);

  const base = TEST_SEED;
  it(`in ${fresh} fresh runs, seeds from ${base}`, () => expectNoViolation(engine, base, fresh), RUNS_MS_MAX);
}

async function expectNoViolation(engine: Plan['engine'], from: number, count: number): Promise<void> {
  const unchecked: number[] = [];
  let total = 0;
  for (let seed = from; seed < from + count; seed += 1) {
    const { violation, linearizability, operations } = await simulate(drawPlan(seed, { engine }));
    expect(violation, `conclave sim --engine ${engine} --seed ${seed}`).toBeNull();
    if (linearizability === 'Unknown') unchecked.push(seed);
    total += operations;
  }
  // A single run may have no operations: the disk of the only node may be full all the time.
  expect(total).toBeGreaterThan(0);
  const message = `not checked for linearizability: seeds ${unchecked}`;
  expect(unchecked.length, message).toBeLessThan(count / 20 + 1);
}
