/** The verdict of a run whose tests have all passed depends on the check of its history. */
import { expect, test } from 'vitest';
import { exitCodeOf } from '../../../src/ui/cli/torture/finished-runs.js';
import { Observations } from '../../../src/verify/lab/observations.js';
import { Pace } from '../../../src/verify/lab/pace.js';
import { INIT_MS, type LabPlan, STALL_MS, USUAL_FAULTS } from '../../../src/verify/lab/plan.js';
import { Reader } from '../../../src/verify/lab/reader/reader.js';
import { type LabReport, reportOf } from '../../../src/verify/lab/report.js';
import { Judge } from '../../../src/verify/lab/rules/judge.js';
import { Scores } from '../../../src/verify/lab/scores.js';
import type { Workbench } from '../../../src/verify/lab/workbench.js';
import { Story } from './story.js';

const PLAN: LabPlan = {
  command: [],
  nodes: 3,
  fields: {},
  seed: 1,
  faults: USUAL_FAULTS,
  durationMs: null,
  initMs: INIT_MS,
  stallMs: STALL_MS,
};

/** The first key takes many steps to check. The second takes few, and must not hide that the first is undecided. */
function reportWithin(stepsMax: number, plan: LabPlan): LabReport {
  const story = new Story();
  for (let value = 0; value < 50; value += 1) {
    story.serve('n0', { type: 'write', value }, { type: 'write_ok' });
    story.serve('n0', { type: 'read' }, { type: 'read_ok', value });
  }
  story.serve('n0', { type: 'write', key: 2, value: 1 }, { type: 'write_ok' });
  const [judge, reader] = [new Judge(['n0', 'n1', 'n2']), new Reader()];
  for (const event of story.events) judge.observe(reader.read(event));
  expect(judge.history.check(stepsMax)).toBeNull();
  const scores = new Scores(plan);
  for (const name of scores.planned) scores.of(name).passes = 1;
  const seen = new Observations()
    .add({ judge, pace: new Pace() })
    .add({ judge: new Judge([]), pace: new Pace() });
  return reportOf({
    bench: { recording: { isCut: false } } as Workbench,
    plan,
    scores,
    seen,
    isInterrupted: false,
  });
}

test.each<[string, LabPlan]>([
  ['all tests', PLAN],
  ['one test', { ...PLAN, only: ['first-requests'] }],
])('a run of %s does not pass if the check of its history reaches its limit', (_, plan) => {
  expect(reportWithin(100_000, plan)).toMatchObject({ verdict: 'Ok', doubt: null });
  const report = reportWithin(20, plan);
  expect(report).toMatchObject({ verdict: 'Unknown', doubt: 'history', history: { isUndecided: true } });
  expect(exitCodeOf(report.verdict, null)).not.toBe(0);
});
