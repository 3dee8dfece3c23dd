/** The responses to clients are linearizable in random runs: see `chaos.ts` and `member-chaos.ts`. */
import * as fc from 'fast-check';
import { describe, it } from 'vitest';
import { Chaos, expectLinearizable } from './chaos.js';
import { expectSoundChanges } from './member-chaos.js';

const RUNS = 60;

describe('chaos', () => {
  it('random runs are linearizable, and every ballot has a single value', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 2 ** 31 - 1 }), (seed) => {
        expectLinearizable(new Chaos(seed).run());
      }),
      { numRuns: RUNS },
    );
  });
});

it('random runs with changes of the members are linearizable, and every change is completed', async () => {
  await expectSoundChanges(40);
});
