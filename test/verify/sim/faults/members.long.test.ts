/** An operator finishes a change of the members after a power loss. */
import { expect, it } from 'vitest';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import { VARIANT_NAMES } from '../../../../src/verify/sim/faults/variants.js';

it.each([9, 397, 888, 1091])(
  'after a power loss of all nodes, the operator confirms the torn logs of members that joined later (seed %i)',
  async (seed) => {
    // These seeds were found with shared streams.
    const plan = drawPlan(seed, { faults: VARIANT_NAMES });
    const { violation } = await simulate({ ...plan, sharesStreams: true });
    expect(violation).toBeNull();
  },
);
