/** Judges recorded runs and completes their reports. */
import type { Progress } from '../../../base/system/progress.js';
import { judge } from '../../../verify/torture/checks/judge.js';
import { readRun } from '../../../verify/torture/folder/read-run.js';
import { RunFolder, TIMELINE_FILE } from '../../../verify/torture/folder/run-folder.js';
import type { RecordedRun, TortureRun } from '../../../verify/torture/run.js';
import { timelineHtml } from '../../../verify/torture/timeline/timeline-html.js';
import { describeProgress } from '../check/history-file.js';
import { usualMemory } from '../check/sizes.js';
import { type RunJson, runToJson } from './run-json.js';

const CHECK_MS_MAX = 120_000;

export interface FinishedRun {
  readonly run: TortureRun;
  /** The path of its report. */
  readonly folder: string;
}

/** Without the history, which may be large. */
export interface RunReport extends RunJson {
  readonly folder: string;
}

export function reportOf({ folder, run }: FinishedRun): RunReport {
  return { ...runToJson(run), folder };
}

/** `path`: the folder of an earlier run. Throws a usage error if it is not one. */
export async function recheckRun(path: string, progress: Progress): Promise<FinishedRun> {
  return judgeRun(RunFolder.open(path), await readRun(path), progress);
}

export async function judgeRun(
  folder: RunFolder,
  recorded: RecordedRun,
  progress: Progress,
): Promise<FinishedRun> {
  const limits = { timeMs: CHECK_MS_MAX, memoryBytesMax: usualMemory() };
  const run = await judge(recorded, limits, (checked) => progress.update(describeProgress(checked)));
  await folder.writeResult({ ...runToJson(run), incomplete: recorded.incomplete });
  await folder.write(TIMELINE_FILE, timelineHtml(run));
  return { run, folder: folder.path };
}
