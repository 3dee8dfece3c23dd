/** The picture of a very long run. */
import { describe, expect, it } from 'vitest';
import type { TortureRun } from '../../../../src/verify/torture/run.js';
import { incidentsOf } from '../../../../src/verify/torture/timeline/incidents.js';
import type { Picture } from '../../../../src/verify/torture/timeline/picture.js';
import { pictureOf } from '../../../../src/verify/torture/timeline/picture-of-run.js';
import { busyRun, violatedRun } from './sample-run.js';

const draw = (run: TortureRun): Picture => pictureOf(run, incidentsOf(run, run.findings));

describe('a violation', () => {
  const run = violatedRun();
  const [incident] = incidentsOf(run, run.findings);

  it('is drawn with all operations on its keys, however many others there are', () => {
    const others = busyRun(80_000, 63).operations.map((operation) => ({
      ...operation,
      client: `busy ${operation.client}`,
    }));
    const picture = draw({ ...run, operations: [...run.operations, ...others] });
    const [drawn] = picture.incidents;
    expect(drawn?.contradicting).toHaveLength(incident?.contradicting.size ?? 0);
    expect(drawn?.related).toHaveLength(incident?.related.size ?? 0);
    const [, , invokedMs] = picture.operations[drawn?.contradicting[0] ?? -1] ?? [];
    expect(invokedMs).toBeCloseTo([...(incident?.contradicting ?? [])][0]?.invokedMs ?? 0, 2);
  });
});
