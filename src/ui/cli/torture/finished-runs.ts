/** The results of several torture runs: text, verdict and exit code. */
import { join } from 'node:path';
import type { Interruption } from '../../../base/system/interruption.js';
import type { Paint } from '../../../base/text/paint.js';
import { TIMELINE_FILE } from '../../../verify/torture/folder/run-folder.js';
import type { TortureRun } from '../../../verify/torture/run.js';
import { EXIT_REFUSED } from '../error-report.js';
import type { FinishedRun, RunReport } from './judge-run.js';
import { formatRun, formatRunLine } from './run-text.js';

const EXIT_UNKNOWN = 3;

/** One line for a successful run among several. Ends with a line break. */
export function formatFinished({ folder, run }: FinishedRun, runs: number, paint: Paint): string {
  if (runs > 1 && run.verdict === 'Ok') return formatRunLine(run, paint);
  return `${formatRun(run, paint)}\nReport: ${folder}\nTimeline: ${join(folder, TIMELINE_FILE)}\n`;
}

/** The worst verdict of all. */
export function verdictOf(reports: readonly RunReport[]): TortureRun['verdict'] {
  const verdicts = reports.map(({ verdict }) => verdict);
  return (['Illegal', 'Unknown'] as const).find((verdict) => verdicts.includes(verdict)) ?? 'Ok';
}

/** An interrupted run that found nothing ends like any interrupted command. */
export function exitCodeOf(verdict: TortureRun['verdict'], interruption: Interruption | null): number {
  if (verdict === 'Illegal') return EXIT_REFUSED;
  if (interruption !== null) return interruption.exitCode;
  return verdict === 'Unknown' ? EXIT_UNKNOWN : 0;
}
