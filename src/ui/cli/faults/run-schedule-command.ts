/** Runs a schedule of faults for `fault schedule` and `fault chaos`, and prints what happens when. */

import type { Backend } from '../../../cluster/api/backend.js';
import { runSchedule, type ScheduleRun } from '../../../cluster/schedule/run-schedule.js';
import type { FaultPeriod, ScheduledStep } from '../../../cluster/schedule/schedule.js';
import type { CommandContext } from '../command-context.js';
import { faultWithNodes, formatEviction, formatPeriodEnd, formatStep } from './fault-text.js';

export interface ScheduleOutcome {
  readonly faults: readonly FaultPeriod[];
  readonly skipped: ReadonlyArray<{ readonly text: string; readonly message: string }>;
}

/** `print`: for the lines that people read while it runs. */
export async function runScheduleFor(
  context: CommandContext,
  backend: Backend,
  steps: readonly ScheduledStep[],
  print: (text: string) => void,
): Promise<ScheduleOutcome> {
  if (steps.length === 0) print('There are no faults in this schedule.\n');
  const faults: FaultPeriod[] = [];
  const skipped: { readonly text: string; readonly message: string }[] = [];
  const notes: Partial<ScheduleRun> = {
    ended: (period) => faults.push(period),
    skipped: (text, { message }) => skipped.push({ text, message }),
  };
  await context.interruptible((signal) => narrateSchedule({ ...notes, backend, steps, signal }, print));
  return { faults, skipped };
}

/** Like `runSchedule`, with a line for all that happens. */
export function narrateSchedule(run: ScheduleRun, print: (line: string) => void): Promise<void> {
  const startedMs = performance.now();
  const printNow = (text: string): void => print(formatStep(performance.now() - startedMs, text));
  return runSchedule({
    ...run,
    began: (text, nodes, fault) => {
      run.began?.(text, nodes, fault);
      printNow(
        fault?.evicted === undefined
          ? faultWithNodes(text, nodes, fault?.sides)
          : formatEviction(text, fault.evicted),
      );
    },
    ended: (period) => {
      run.ended?.(period);
      print(formatPeriodEnd(period));
    },
    skipped: (text, error) => {
      run.skipped?.(text, error);
      printNow(`${text}: not possible. ${error.message}`);
    },
  });
}
