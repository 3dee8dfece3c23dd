/** Reduces a schedule to the faults that still make a command fail. */

import { formatSchedule, type ScheduledStep } from '../../../cluster/schedule/schedule.js';
import { findKind } from '../../../contracts/faults/catalogue.js';
import { reduceList } from '../../../verify/sim/reduce-list.js';

/**
 * Real processes do not fail at every try, so a schedule counts as harmless only after `tries` runs. Steps such as `heal` stay as
 * long as a fault comes before them: without them, the command might wait for ever.
 */
export async function shrinkSchedule(
  steps: readonly ScheduledStep[],
  tries: number,
  fails: (candidate: readonly ScheduledStep[]) => Promise<boolean>,
): Promise<readonly ScheduledStep[]> {
  const harmless = new Set<string>();
  const withRepairs = (faults: readonly ScheduledStep[]): readonly ScheduledStep[] =>
    steps.filter((step) =>
      isRepair(step.words) ? faults.some(({ atMs }) => atMs <= step.atMs) : faults.includes(step),
    );
  const needed = await reduceList(faultsOf(steps), async (faults) => {
    const name = formatSchedule(faults);
    if (harmless.has(name)) return false;
    for (let tried = 0; tried < tries; tried += 1) if (await fails(withRepairs(faults))) return true;
    harmless.add(name);
    return false;
  });
  return withRepairs(needed);
}

export function faultsOf(steps: readonly ScheduledStep[]): readonly ScheduledStep[] {
  return steps.filter(({ words }) => !isRepair(words));
}

function isRepair([name = '']: readonly string[]): boolean {
  return findKind(name)?.isRepair === true;
}
