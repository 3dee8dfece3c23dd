/** The steps that the plan of a rewind has. */
import { expect, test } from 'vitest';
import { RANGE_COUNT, StepKind, StepReader } from '../../../src/server/store/rewind/plan.js';
import { History, NodeFiles } from './histories.js';

test('a key that had expired at the point gets no spare, although no entry had removed it yet', async () => {
  const history = new History().write('SET lasting 1', 'SET expired 1 PX 100');
  const since = { timeMs: history.nowMs + 500 };
  const past = await history.past([await new NodeFiles().follow(history.write('SET added 1'))]);
  await past.compare({ since, separator: ':' });
  await past.planRewind();
  await past.addSpares(Array.from({ length: RANGE_COUNT }, (_, range) => range));
  const steps: [StepKind, string][] = [];
  for (const step = new StepReader(Buffer.from((await past.nextPart())!, 'latin1')); step.next();)
    steps.push([step.kind, step.key]);
  expect(steps).toEqual([[StepKind.Spare, 'lasting']]);
});
