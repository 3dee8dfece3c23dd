/** Runs `conclave lab --dash`: the nodes and the judge as usual, but the user sends the requests and injects the faults. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LabRun } from '../../../verify/lab/lab-run.js';
import type { LabPlan } from '../../../verify/lab/plan.js';
import type { LabEvent } from '../../../verify/lab/reader/events.js';
import { type LabReport, reportOf } from '../../../verify/lab/report.js';
import { Scores } from '../../../verify/lab/scores.js';
import { LAST_WORDS_MS } from '../../../verify/lab/stages.js';
import { explain } from '../../cli/lab/explanations.js';
import { openRun, saveReport } from '../../cli/lab/run-lab.js';
import { openDashboard } from '../../dashboard/open-dashboard.js';
import { LabActions } from './lab-actions.js';
import { LabCommands } from './lab-commands.js';
import { LabSource } from './lab-source.js';

/** Resolves once the user has quit and all processes have ended. */
export async function runDash(plan: LabPlan, parent: string, signal: AbortSignal): Promise<LabReport> {
  const run = await openRun(plan, parent);
  const source = new LabSource(run);
  const reported = reportAtEnd(run, plan).then((report) => {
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
    await run.close();
  }
  const report = await reported;
  await saveReport(report);
  return report;
}

/** A finding is reported at once, since the nodes go on, and only their last lines on stderr are kept. */
async function reportAtEnd(run: LabRun, plan: LabPlan): Promise<LabReport> {
  const starts: LabEvent[] = [];
  run.subscribe((event) => {
    if (event.type === 'started') starts.push(event);
  });
  await once(run.ended, 'abort');
  await sleep(LAST_WORDS_MS);
  const scores = new Scores({ faults: [] });
  const report = reportOf({ run, plan, results: new Map(), scores, restarts: starts.slice(plan.nodes) });
  const { finding, history, rules } = report;
  const isChecked = !history.isUndecided && (history.answered > 0 || rules.some(({ checks }) => checks > 0));
  return {
    ...report,
    stages: [],
    tests: [],
    doubt: null,
    verdict: finding === null && isChecked ? 'Ok' : report.verdict,
  };
}
