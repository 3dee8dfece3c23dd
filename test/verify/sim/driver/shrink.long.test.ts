/** Shrinking with the real simulator. */
import { describe, expect, it } from 'vitest';
import { RaftCore } from '../../../../src/protocols/raft/core.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { ViolationError } from '../../../../src/verify/sim/violation.js';
import type { Sabotage } from '../../../../src/verify/sim/world/replicas.js';
import { fault, planWith, shrinkOrFail } from './shrinking.js';

describe('shrinking', () => {
  it('finds the one fault that a real run needs', async () => {
    const faults = [
      ...['pause', 'loss', 'slow-disk', 'pause'].map((name, place) =>
        fault(name, 600 * (place + 1), 600 * place + 900),
      ),
      fault('crash', 3500, 4500),
      ...['partition', 'duplication'].map((name, place) =>
        fault(name, 5000 + 600 * place, 5300 + 600 * place),
      ),
    ];
    const shrunk = await shrinkOrFail(planWith(faults), async (plan) => {
      const { violation } = await simulate(plan, { sabotage: failingRestarts(plan.nodes.length) });
      return violation;
    });
    expect(shrunk.violation.invariant).toBe('no restarts');
    expect(shrunk.plan.faults.map((each) => each.name)).toEqual(['crash']);
    const again = await simulate(shrunk.plan, { sabotage: failingRestarts(3) });
    expect(again.violation).toEqual(shrunk.violation);
  });
});

/** Makes every node fail when it is started a second time. */
function failingRestarts(nodes: number): Sabotage {
  let starts = 0;
  return {
    makeCore: () => (options, recovered) => {
      starts += 1;
      if (starts > nodes) throw new ViolationError('no restarts', 'a node restarted');
      return new RaftCore(options, recovered);
    },
  };
}
