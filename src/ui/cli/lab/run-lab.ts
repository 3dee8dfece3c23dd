/** Runs `conclave lab`: a folder, the nodes, the stages, and the saved result. */
import { writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { Progress } from '../../../base/system/progress.js';
import { formatJson } from '../../../base/text/printable.js';
import type { LabPlan, LabSetup } from '../../../verify/lab/plan.js';
import type { LabReport } from '../../../verify/lab/report.js';
import { countsOf, Scores } from '../../../verify/lab/scores.js';
import { runStages } from '../../../verify/lab/stages.js';
import { Workbench } from '../../../verify/lab/workbench.js';
import { createRunFolder, withReason } from '../../../verify/torture/folder/run-folder.js';
import { reportToJson } from './report-json.js';

const PROGRESS_MS = 250;

/** Creates the folder of a run within `parent`. Always close the workbench. */
export async function openWorkbench(plan: LabSetup, parent: string): Promise<Workbench> {
  return withReason(
    parent,
    async () => new Workbench(plan, await createRunFolder(resolve(parent), new Date())),
    'lab',
  );
}

export async function runLab(
  plan: LabPlan,
  parent: string,
  progress: Progress,
  signal: AbortSignal,
): Promise<LabReport> {
  const bench = await openWorkbench(plan, parent);
  const scores = new Scores(plan);
  const timer = setInterval(() => {
    const test = scores.current ?? 'init';
    const { chosen, failed, passed } = countsOf(scores.results);
    const failures = failed === 0 ? '' : `${failed} failed, `;
    progress.update(
      `Testing ${test}: ${passed} of ${chosen} passed, ${failures}${Math.floor(bench.clock.nowMs / 1000)} s …`,
    );
  }, PROGRESS_MS);
  let report: LabReport;
  try {
    report = await runStages(bench, plan, signal, scores);
  } finally {
    clearInterval(timer);
    progress.clear();
    await bench.close();
  }
  await saveReport(report);
  return report;
}

export async function saveReport(report: LabReport): Promise<void> {
  const file = join(report.folder, 'report.json');
  await withReason(file, () => writeFile(file, `${formatJson(reportToJson(report), 2)}\n`), 'lab');
}
