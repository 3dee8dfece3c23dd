/** Carries out the schedule of a run, and records what each step did. */

import type { UserError } from '../../../base/errors/user-error.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { RollingStoppedError } from '../../../cluster/api/control.js';
import { runSchedule } from '../../../cluster/schedule/run-schedule.js';
import type { ScheduledStep } from '../../../cluster/schedule/schedule.js';
import type { DrainClients } from '../availability/drain-clients.js';
import type { FaultLog } from './fault-log.js';
import type { LostNodes } from './lost-nodes.js';
import type { MoveKills } from './move-kills.js';
import { isPlannedStop } from './stopping-faults.js';

export interface StrikeContext {
  readonly backend: Backend;
  readonly faults: FaultLog;
  readonly lost: LostNodes;
  readonly drains: DrainClients;
  readonly moveKills: MoveKills | null;
  readonly signal: AbortSignal;
}

/** Resolves with the reason if steps were skipped and no fault struck, and otherwise with null. */
export async function runFaults(
  steps: readonly ScheduledStep[],
  { backend, drains, faults, lost, moveKills, signal }: StrikeContext,
): Promise<string | null> {
  const notEnded = new Set<string>();
  let requested = faults.moment();
  let refusal: string | null = null;
  const skipped = (text: string, error: UserError): void => {
    if (text.startsWith('end of ')) {
      notEnded.add(text);
      faults.doubt(text, faults.moment().fromMs);
      return;
    }
    refusal ??= `No fault was possible. ${text}: ${error.message}`;
    drains.stop();
    if (!isPlannedStop({ text })) return;
    // It may have failed halfway. Only a rolling restart says whether a node has stayed down.
    const rolling = error instanceof RollingStoppedError ? error.rolling : null;
    faults.doubt(text, requested.fromMs, rolling?.notBack.length === 0 ? faults.moment().fromMs : undefined);
    if (rolling !== null)
      lost.awaitRecovery({ nodes: [...rolling.restarted, ...rolling.notBack], fromMs: requested.fromMs });
  };
  await runSchedule({
    backend,
    steps,
    signal,
    reached: ({ words }) => {
      requested = faults.moment();
      if (words[0] === 'members') moveKills?.plan();
    },
    planned: async (step) => {
      if ('action' in step && isPlannedStop(step) && faults.now.length === 0) await drains.start(step.nodes);
    },
    began: (text, nodes, fault) => {
      drains.stop();
      const [, ...smallerSides] = fault?.sides?.toSorted((one, other) => other.length - one.length) ?? [
        [],
        nodes,
      ];
      faults.begin(text, nodes, requested, smallerSides.flat());
    },
    skipped,
    ended: (period) => {
      if (notEnded.delete(`end of ${period.text}`)) lost.awaitRecovery(period);
      faults.end(period.text, period.nodes);
    },
  }).finally(() => Promise.all([drains.finish(), moveKills?.finish()]));
  return faults.periods.length + faults.now.length === 0 ? refusal : null;
}
