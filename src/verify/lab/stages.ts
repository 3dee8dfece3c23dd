/** Takes a program through the stages that a beginner can pass one by one. It stops at the first finding. */
import { isAbort } from '../../base/system/interruption.js';
import { isChosen, isOfSort, type NameOf, STAGES, type Stage, TESTS } from './catalog.js';
import { failingCas, firstRequests, missingKey, zeroValue } from './contract.js';
import type { LabRun } from './lab-run.js';
import { Driver } from './nemesis/driver.js';
import { stableLeader } from './nemesis/election-progress.js';
import { Nemesis } from './nemesis/nemesis.js';
import type { LabPlan } from './plan.js';
import type { LabEvent } from './reader/events.js';
import { type LabReport, reportOf, type StageResult } from './report.js';
import { Missed, type Scores } from './scores.js';

/** A program that only elects may crash on a request. So clients first wait this long for a leader. */
const UNDISTURBED_MS = 5000;
/** A node may write about a message after it has sent it. */
export const LAST_WORDS_MS = 100;

const STEPS: Readonly<Record<NameOf<'step'>, (driver: Driver) => Promise<void>>> = {
  init: (driver) => driver.finish(Promise.all(driver.run.nodes.map((node) => driver.run.start(node)))),
  'first-election': elect,
  'stable-leader': stableLeader,
  'first-requests': firstRequests,
  'missing-key': missingKey,
  'zero-value': zeroValue,
  'failing-cas': failingCas,
};

/** Does not close the run. If `signal` is aborted, the report covers what has happened until then. */
export async function runStages(
  run: LabRun,
  plan: LabPlan,
  signal: AbortSignal,
  scores: Scores,
): Promise<LabReport> {
  const driver = new Driver(run, plan, AbortSignal.any([signal, run.ended]));
  const nemesis = new Nemesis(driver, scores);
  const restarts: LabEvent[] = [];
  run.subscribe((event) => {
    if (event.type === 'started') restarts.push(event);
  });
  const results = new Map<Stage, StageResult>();
  for (const stage of STAGES) {
    const names = scores.planned.filter((name) => TESTS[name].stage === stage);
    results.set(stage, 'skipped');
    if (plan.only !== undefined && names.length === 0) continue;
    try {
      for (const name of names.filter((one) => isOfSort(one, 'step'))) {
        await scores.attempt(name, () => STEPS[name](driver));
        run.checkHistory();
        driver.signal.throwIfAborted();
      }
      if (stage === 'elects') await nemesis.strikeElections();
      if (stage === 'survives') await nemesis.strike();
      const isTested = names.length === 0 || names.some((name) => scores.of(name).completed > 0);
      if (stage !== 'elects' || run.pace.leader !== null)
        results.set(stage, isTested ? 'passed' : 'not reached');
    } catch (error) {
      if (!isAbort(error)) throw error;
      run.checkHistory();
      results.set(stage, run.finding === null ? 'interrupted' : 'failed');
      // The last stage repeats the tests of elections.
      if (run.finding !== null && scores.current !== null) results.set(TESTS[scores.current].stage, 'failed');
      break;
    }
  }
  if (run.finding !== null) await run.clock.sleep(LAST_WORDS_MS);
  return reportOf({ run, plan, results, scores, restarts: restarts.slice(run.nodes.length) });
}

async function elect(driver: Driver): Promise<void> {
  const { plan, run } = driver;
  const quietMs = isChosen('first-requests', plan.only)
    ? Math.min(UNDISTURBED_MS, plan.stallMs / 4)
    : 0.75 * plan.stallMs;
  // A leader may have been heard while another node was still starting.
  if (run.pace.leader === null) await driver.demandLeader('no-leader', -1, quietMs);
  if (run.pace.leader === null) throw new Missed('not-raft');
}
