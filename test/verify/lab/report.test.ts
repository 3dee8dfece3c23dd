/** The verdict of a run whose tests have all passed depends on the check of its history. */
import { expect, test } from 'vitest';
import { exitCodeOf } from '../../../src/ui/cli/torture/finished-runs.js';
import { STAGES } from '../../../src/verify/lab/catalog.js';
import type { LabRun } from '../../../src/verify/lab/lab-run.js';
import { Pace } from '../../../src/verify/lab/pace.js';
import { INIT_MS, type LabPlan, STALL_MS, USUAL_FAULTS } from '../../../src/verify/lab/plan.js';
import { Reader } from '../../../src/verify/lab/reader/reader.js';
import { type LabReport, reportOf } from '../../../src/verify/lab/report.js';
import { Judge } from '../../../src/verify/lab/rules/judge.js';
import { Scores } from '../../../src/verify/lab/scores.js';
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
  const finding = judge.history.check(stepsMax);
  const run = { judge, finding, pace: new Pace(), recording: { isCut: false } } as LabRun;
  const scores = new Scores(plan);
  for (const name of scores.planned) scores.of(name).completed = 1;
  const results = new Map(STAGES.map((stage) => [stage, 'passed'] as const));
  return reportOf({ run, plan, scores, results, restarts: [] });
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
