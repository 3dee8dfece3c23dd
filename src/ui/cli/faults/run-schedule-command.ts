/** Runs a schedule of faults for `fault schedule` and `fault chaos`, and prints what happens when. */

import type { Backend } from '../../../cluster/api/backend.js';
import { narrateSchedule, type ScheduleRun } from '../../../cluster/schedule/run-schedule.js';
import type { FaultPeriod, ScheduledStep } from '../../../cluster/schedule/schedule.js';
import type { CommandContext } from '../command-context.js';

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
