/** Carries out a schedule on a running cluster. */

import { setMaxListeners } from 'node:events';
import { UserError } from '../../base/errors/user-error.js';
import { longSleep } from '../../base/system/long-sleep.js';
import { seconds } from '../../base/text/figures.js';
import { findKind } from '../../contracts/faults/catalogue.js';
import { faultLineOf, faultWithNodes, formatEviction } from '../../contracts/faults/fault-words.js';
import type { StepPlan } from '../../contracts/faults/plan-fault.js';
import type { Backend } from '../api/backend.js';
import type { ClusterFault } from '../api/faults/fault-control.js';
import { type BegunAction, beginAction } from './real-executor.js';
import type { FaultPeriod, ScheduledStep } from './schedule.js';

/** A node that starts again may have a long log to read. */
export const ACTION_MS_MAX = 30_000;
const END_ATTEMPTS_MAX = 4;

export interface ScheduleRun {
  readonly backend: Backend;
  readonly steps: readonly ScheduledStep[];
  /** Aborting it ends all faults that have begun. */
  readonly signal: AbortSignal;
  /** Aborting only prevents further steps, for a cluster that is about to be deleted. */
  readonly leavesFaults?: boolean;
  /** Called just before a step begins, which is late if earlier ones took long. */
  readonly reached?: (step: ScheduledStep) => void;
  /** Called once the nodes of a step are known. The step waits for it. */
  readonly planned?: (step: StepPlan) => Promise<void>;
  /** Called when a step has taken effect, with the nodes that it struck. */
  readonly began?: (text: string, nodes: readonly string[], fault?: ClusterFault) => void;
  /**
   * Called when a fault with a duration is over. Times are in milliseconds since the start of the schedule.
   */
  readonly ended?: (period: FaultPeriod) => void;
  /** Called when a step was not possible, such as `kill leader` without a leader. The schedule continues. */
  readonly skipped?: (text: string, error: UserError) => void;
}

/** The faults that will end by themselves, by the promise of their end. */
type Ongoing = Map<Promise<void>, { readonly step: ScheduledStep; readonly forMs: number }>;

/**
 * Resolves once every step has begun and every fault with a duration is over. Faults without a duration stay. Rejects with
 * AbortError if aborted, after ending everything.
 */
export async function runSchedule(run: ScheduleRun): Promise<void> {
  const startedMs = performance.now();
  const { signal } = run;
  // Each fault that is in force waits on it, and any number of them may overlap.
  setMaxListeners(0, signal);
  const ongoing: Ongoing = new Map();
  const unlimited: BegunAction[] = [];
  try {
    for (const step of run.steps) {
      await longSleep(step.atMs - (performance.now() - startedMs), signal);
      await awaitEarlierStops(step, ongoing);
      signal.throwIfAborted();
      run.reached?.(step);
      const begun = await begin(run, step);
      if (begun === null) continue;
      if (begun.forMs === null) unlimited.push(begun);
      else {
        const end = endInTime(run, step, begun, startedMs).finally(() => ongoing.delete(end));
        ongoing.set(end, { step, forMs: begun.forMs });
        // Awaited below; until then a failure must not count as unhandled.
        end.catch(() => undefined);
      }
    }
    await Promise.all(ongoing.keys());
    signal.throwIfAborted();
  } catch (error) {
    await Promise.allSettled(ongoing.keys());
    if (!run.leavesFaults) await Promise.allSettled(unlimited.map(({ end }) => end()));
    throw error;
  }
}

/**
 * Starting a node again can take long. A step that overtook that would take more nodes down at once than the schedule says, and
 * perhaps the majority that a rebuild needs. Other faults do not wait, so they can still strike a node that is coming back.
 */
async function awaitEarlierStops(next: ScheduledStep, ongoing: Ongoing): Promise<void> {
  if (!affectsProcesses(next)) return;
  const due = [...ongoing].filter(
    ([, { forMs, step }]) => affectsProcesses(step) && step.atMs + forMs <= next.atMs,
  );
  await Promise.all(due.map(([end]) => end));
}

function affectsProcesses({ words: [name = ''] }: ScheduledStep): boolean {
  return findKind(name)?.process !== undefined;
}

/** Null if the step was not possible. */
async function begin(
  { backend, began, leavesFaults, planned, signal, skipped }: ScheduleRun,
  { words }: ScheduledStep,
): Promise<BegunAction | null> {
  const text = textOf(words);
  try {
    const patience = { timeoutMs: ACTION_MS_MAX, signal: leavesFaults ? undefined : signal };
    const begun = await beginAction(backend, words, patience, planned);
    began?.(text, begun.nodes, begun.fault);
    return begun;
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof UserError)) throw error;
    skipped?.(text, error);
    return null;
  }
}

/** Ends the fault once its time is over, or at once if the schedule is aborted. */
async function endInTime(
  { ended, leavesFaults, signal, skipped }: ScheduleRun,
  { words }: ScheduledStep,
  { end, forMs, nodes }: BegunAction,
  startedMs: number,
): Promise<void> {
  const text = textOf(words);
  const fromMs = performance.now() - startedMs;
  await longSleep(forMs ?? 0, signal).catch(() => undefined);
  if (signal.aborted && leavesFaults) return;
  try {
    await endOnceFree(end);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    skipped?.(`end of ${text}`, error);
  }
  ended?.({ text, nodes, fromMs, untilMs: performance.now() - startedMs });
}

/** A change of the members may lock the cluster for long. A node whose fault could not end would stay down for the rest of the run. */
export async function endOnceFree(end: BegunAction['end']): Promise<unknown> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await end();
    } catch (error) {
      const isBusy = error instanceof UserError && error.code === 'CLUSTER_BUSY';
      if (!isBusy || attempt === END_ATTEMPTS_MAX) throw error;
    }
  }
}

/** Without the duration, which the period shows. */
function textOf(words: readonly string[]): string {
  const at = words.findIndex((word, place) => /^--for(=|$)/.test(word) && words[place - 1] !== '--key');
  return faultLineOf(at < 0 ? words : words.toSpliced(at, words[at] === '--for' ? 2 : 1));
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
      print(formatStep(period.untilMs, `end of ${faultWithNodes(period.text, period.nodes)}`));
    },
    skipped: (text, error) => {
      run.skipped?.(text, error);
      printNow(`${text}: not possible. ${error.message}`);
    },
  });
}

/** A line of a running schedule. `atMs`: since its start. */
export function formatStep(atMs: number, text: string): string {
  return `${seconds(atMs).padStart(9)}  ${text}\n`;
}
