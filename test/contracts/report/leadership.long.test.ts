/** Who leads, from random reports. */
import * as fc from 'fast-check';
import { test } from 'vitest';
import { agreedFigures, CRASHED, HIDDEN, IDS, REFUSING } from './agreed-figures.js';

test('status and the dashboard agree on leader, term and quorum, whatever the nodes report', async () => {
  const id = fc.constantFrom(...IDS);
  const claim = fc.record(
    {
      role: fc.constantFrom('leader', 'follower', 'candidate'),
      term: fc.integer({ min: 1, max: 3 }),
      leader: fc.option(id),
      recovering: fc.constantFrom(null, null, 'it lost its disk'),
      isRecovering: fc.constantFrom(false, false, true),
      votersOutgoing: fc.subarray(IDS),
    },
    { requiredKeys: [] },
  );
  const silence = fc.oneof(
    fc.constant(null),
    fc.constantFrom(null, REFUSING, CRASHED, HIDDEN, { report: null }),
  );
  const changes = fc.tuple(...IDS.map(() => fc.record({ claim, silence })));
  await fc.assert(
    fc.property(changes, fc.array(fc.tuple(id, id)), (drawn, cut) => void agreedFigures(drawn, cut)),
    { seed: 1, numRuns: 100 },
  );
});
