/** Runs `conclave lab`: a folder, the nodes, the stages, and the saved result. */
import { writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { Progress } from '../../../base/system/progress.js';
import { formatJson } from '../../../base/text/printable.js';
import { LabRun } from '../../../verify/lab/lab-run.js';
import type { LabPlan, LabSetup } from '../../../verify/lab/plan.js';
import type { LabReport } from '../../../verify/lab/report.js';
import { Scores } from '../../../verify/lab/scores.js';
import { runStages } from '../../../verify/lab/stages.js';
import { createRunFolder, withReason } from '../../../verify/torture/folder/run-folder.js';
import { reportToJson } from './report-json.js';

const PROGRESS_MS = 250;

/** Creates the folder of a run within `parent`. Always close the run. */
export async function openRun(plan: LabSetup, parent: string): Promise<LabRun> {
  return withReason(
    parent,
    async () => new LabRun(plan, await createRunFolder(resolve(parent), new Date())),
    'lab',
  );
}

export async function runLab(
  plan: LabPlan,
  parent: string,
  progress: Progress,
  signal: AbortSignal,
): Promise<LabReport> {
  const run = await openRun(plan, parent);
  const scores = new Scores(plan);
  const timer = setInterval(() => {
    const test = scores.current ?? 'init';
    const passed = scores.planned.filter((name) => scores.of(name).completed > 0).length;
    progress.update(
      `Testing ${test}: ${passed} of ${scores.planned.length} passed, ${Math.floor(run.nowMs / 1000)} s …`,
    );
  }, PROGRESS_MS);
  let report: LabReport;
  try {
    report = await runStages(run, plan, signal, scores);
  } finally {
    clearInterval(timer);
    progress.clear();
    await run.close();
  }
  await saveReport(report);
  return report;
}

export async function saveReport(report: LabReport): Promise<void> {
  const file = join(report.folder, 'report.json');
  await withReason(file, () => writeFile(file, `${formatJson(reportToJson(report), 2)}\n`), 'lab');
}
