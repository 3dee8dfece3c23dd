import { expect, test } from 'vitest';
import type { Run, RunOrder } from '../../../../src/verify/explore/suite/suite-run.js';
import { runUndisturbed } from '../../../../src/verify/explore/suite/undisturbed-run.js';
import { testRun } from '../recorded.js';

test.each([
  ['on a healthy cluster counts', 0, Number.POSITIVE_INFINITY, 1, undefined],
  ['whose cluster fails is replaced by another', 1, Number.POSITIVE_INFINITY, 2, undefined],
  ['whose cluster always fails is marked', 9, Number.POSITIVE_INFINITY, 2, true],
  ['that the budget cannot repeat is marked', 1, 0, 1, true],
])('a run %s', async (_, failures, timeLeftMs, counted, isDisturbed) => {
  let runs = 0;
  const { afterMs, tests } = await runUndisturbed({ timeLeftMs } as RunOrder, async () => {
    runs += 1;
    return {
      run: { afterMs: runs, tests: new Map([['', testRun('GET a')]]) } as Partial<Run> as Run,
      incident: runs <= failures ? { cause: 'outage', processes: [], effect: null } : null,
    };
  });
  expect([afterMs, tests.get('')?.isDisturbed]).toEqual([counted, isDisturbed]);
});
