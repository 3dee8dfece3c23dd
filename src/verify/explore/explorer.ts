/**
 * Explores a test suite in five stages, each with a folder of its own: record the baseline, plan the faults, run trials, judge them, and
 * report. The middle three repeat in `rounds.ts`, because what one round finds decides what the next one tries. Races between different calls
 * need no faults of the cluster, so `overlap/` has rounds of its own.
 */

import { isAbort } from '../../base/errors/interrupted.js';
import { UserError } from '../../base/errors/user-error.js';
import { ProgramError } from '../../base/process/run-program.js';
import { type Exploration, OVERLAP } from './exploration.js';
import { overlapAdvice } from './overlap/overlap-gaps.js';
import { type OverlapRequest, OverlapRounds } from './overlap/overlap-rounds.js';
import { strikesAnyWrite } from './plan/faults.js';
import { BaselineRecorder, BudgetSpent, type RecordEvent } from './record/recorder.js';
import { type Ending, reportOf } from './report/report.js';
import { type RoundEvent, Rounds } from './rounds.js';

export interface ExploreRequest extends Omit<OverlapRequest, 'needsWritePairs' | 'timeLeftMs'> {
  /** It has the output of each run. */
  readonly folder: string;
  readonly hasChosenPort: boolean;
  notify(event: ExploreEvent): void;
}

export type ExploreEvent =
  | RecordEvent
  | RoundEvent
  | {
      readonly type: 'planned';
      readonly exploration: Exploration;
      readonly faults: number;
      readonly mayGrow: boolean;
    };

/** After an interruption or an error of the cluster, it still resolves with what is known. */
export async function runExploration(given: ExploreRequest): Promise<Exploration> {
  const { budget, notify, only, onlyOverlap } = given;
  const others = given.effects.filter(({ words }) => words[0] !== OVERLAP);
  const hasOverlaps = onlyOverlap !== null || others.length < given.effects.length;
  const effects = onlyOverlap === null ? others : [];
  const endMs =
    performance.now() + (budget !== null && 'ms' in budget ? budget.ms : Number.POSITIVE_INFINITY);
  const needsWritePairs = (only === null ? effects : [only.effect]).some(strikesAnyWrite);
  const request = { ...given, effects, needsWritePairs, timeLeftMs: (): number => endMs - performance.now() };
  const recorder = new BaselineRecorder(request);
  let rounds = new Rounds(request, recorder.baseline);
  let overlaps: OverlapRounds | undefined;
  const report = (ending: Ending = { stop: 'budget' }): Exploration => {
    const found = reportOf(
      request,
      recorder.baseline,
      { ...rounds.results, overlaps: overlaps?.results },
      ending,
    );
    return {
      ...found,
      omissions: [...found.omissions, ...overlapAdvice(request, recorder.baseline, found.runners)],
    };
  };
  try {
    const baseline = await recorder.record();
    rounds = new Rounds(request, baseline);
    overlaps = hasOverlaps ? new OverlapRounds(request, baseline) : undefined;
    await overlaps?.plan();
    const { later, mayGrow } = rounds.outlook;
    const faultsMax = budget !== null && 'faults' in budget ? budget.faults : Number.POSITIVE_INFINITY;
    const faults = Math.min(faultsMax, later.length + (overlaps?.left.length ?? 0));
    if (baseline.tests.length > 0) notify({ type: 'planned', exploration: report(), faults, mayGrow });
    await rounds.run();
    await overlaps?.run(faultsMax - rounds.results.attempts.size);
    await recorder.restoreFiles();
    return report();
  } catch (error) {
    const ending = endingBy(
      error,
      rounds.results.attempts.size + (overlaps?.results.attempts.length ?? 0) > 0,
    );
    const files = recorder.alteredFiles();
    if (files.length > 0) notify({ type: 'changed', files });
    return report(ending);
  }
}

/** Throws the error again unless a report is of more use. */
function endingBy(error: unknown, hasResults: boolean): Ending {
  if (isAbort(error)) return { stop: 'interrupted' };
  if (error instanceof BudgetSpent) return { stop: 'budget' };
  if (error instanceof UserError && !(error instanceof ProgramError) && hasResults)
    return { stop: 'error', error: error.message };
  throw error;
}
