/** Runs `conclave lab --dash`: the nodes and the judge as usual, but the user sends the requests and injects the faults. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LabRun } from '../../../verify/lab/lab-run.js';
import { Observations } from '../../../verify/lab/observations.js';
import type { LabPlan } from '../../../verify/lab/plan.js';
import { type LabReport, reportOf } from '../../../verify/lab/report.js';
import { LAST_WORDS_MS, withCircumstances } from '../../../verify/lab/reported-finding.js';
import { Scores } from '../../../verify/lab/scores.js';
import type { Workbench } from '../../../verify/lab/workbench.js';
import { explain } from '../../cli/lab/explanations.js';
import { openWorkbench, saveReport } from '../../cli/lab/run-lab.js';
import { openDashboard } from '../../dashboard/open-dashboard.js';
import { LabActions } from './lab-actions.js';
import { LabCommands } from './lab-commands.js';
import { LabSource } from './lab-source.js';

/** Resolves once the user has quit and all processes have ended. */
export async function runDash(plan: LabPlan, parent: string, signal: AbortSignal): Promise<LabReport> {
  const bench = await openWorkbench(plan, parent);
  const run = await bench.freshRun();
  const source = new LabSource(run);
  const reported = reportAtEnd(bench, run, plan).then((report) => {
    if (report.finding !== null) source.showFinding(explain(report.finding, plan.nodes));
    return report;
  });
  const failed = new AbortController();
  try {
    const shown = openDashboard({
      source,
      actions: new LabActions(run),
      commandLine: new LabCommands(run),
      caption: () => source,
      leaving: 'quit, end the nodes, and print the report',
      endsCluster: true,
      signal: AbortSignal.any([signal, failed.signal]),
    });
    for (const node of run.nodes) run.start(node).catch((error: unknown) => failed.abort(error));
    await shown;
    failed.signal.throwIfAborted();
    run.checkHistory();
  } finally {
    await bench.close();
  }
  const report = await reported;
  await saveReport(report);
  return report;
}

/** A finding is reported at once, since the nodes go on, and only their last lines on stderr are kept. */
async function reportAtEnd(bench: Workbench, run: LabRun, plan: LabPlan): Promise<LabReport> {
  await once(run.ended, 'abort');
  await sleep(LAST_WORDS_MS);
  const scores = new Scores({ faults: [] });
  const report = reportOf(
    { bench, plan, scores, seen: new Observations().add(run), isInterrupted: true },
    run.finding && withCircumstances(run, run.finding, null),
  );
  const { finding, history, rules } = report;
  const isChecked = !history.isUndecided && (history.answered > 0 || rules.some(({ checks }) => checks > 0));
  return {
    ...report,
    stages: [],
    tests: [],
    doubt: null,
    isInterrupted: false,
    verdict: finding === null && isChecked ? 'Ok' : report.verdict,
  };
}
