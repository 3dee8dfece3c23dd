/** One run of a command: a new cluster, the command, and a schedule of faults for as long as the command runs. */

import type { ProgramOrder } from '../../../base/process/program-thread.js';
import { type ProgramEnd, runProgram } from '../../../base/process/run-program.js';
import { Supervisor } from '../../../base/process/supervisor.js';
import { isAbort } from '../../../base/system/interruption.js';
import type { Backend } from '../../../cluster/api/backend.js';
import type { EphemeralRequest } from '../../../cluster/api/clusters.js';
import { environmentOf } from '../../../cluster/api/environment.js';
import { beginFault } from '../../../cluster/api/faults/begin-fault.js';
import type { NodeLogLine } from '../../../cluster/api/watch.js';
import type { ScheduledStep } from '../../../cluster/schedule/schedule.js';
import type { CommandContext } from '../command-context.js';
import { formatStep } from '../faults/fault-text.js';
import { narrateSchedule } from '../faults/run-schedule-command.js';
import { DataLosses } from './data-losses.js';

export interface TrialSetup extends Omit<ProgramOrder, 'environment'> {
  readonly context: CommandContext;
  readonly cluster: EphemeralRequest;
  /** In force before the command starts. */
  readonly faults: readonly (readonly string[])[];
  readonly timeoutMs: number;
}

export type Planner = (backend: Backend) => Promise<readonly ScheduledStep[]>;

export interface Trial extends ProgramEnd {
  readonly durationMs: number;
  /** The steps that began before the command ended. */
  readonly steps: readonly ScheduledStep[];
  /** The steps that were not possible, and why. */
  readonly skipped: readonly string[];
  /** What happened when, as lines for people. */
  readonly timeline: string;
  /** The data that faults took on purpose, as sentences. */
  readonly losses: readonly string[];
  /** Empty unless the command failed under a schedule. */
  readonly logs: readonly NodeLogLine[];
}

/** The cluster is deleted before this returns. */
export function runTrial(setup: TrialSetup, plan?: Planner): Promise<Trial> {
  const supervisor = new Supervisor();
  return runSupervised(setup, supervisor, plan).finally(() => supervisor.dismiss());
}

async function runSupervised(setup: TrialSetup, supervisor: Supervisor, plan?: Planner): Promise<Trial> {
  const { command, context, stdio } = setup;
  return context.clusters.withEphemeral('run', async (start) => {
    const losses = new DataLosses();
    const [backend, steps] = await context.interruptible(async (signal) => {
      const started = await start(setup.cluster, signal);
      for (const words of setup.faults)
        losses.note(started, await beginFault(started, words, setup.timeoutMs));
      const planned = (await plan?.(started)) ?? [];
      await supervisor.ready;
      signal.throwIfAborted();
      return [started, planned] as const;
    });
    const environment = { ...process.env, ...environmentOf(backend, context.clusters.files.folder) };
    const trial = await runUnder(backend, steps, { command, environment, stdio }, supervisor, losses);
    const needsLogs = plan !== undefined && trial.exitCode !== 0;
    return { ...trial, logs: needsLogs ? await backend.watch.readLogs(null, {}) : [] };
  });
}

async function runUnder(
  backend: Backend,
  steps: readonly ScheduledStep[],
  order: ProgramOrder,
  supervisor: Supervisor,
  losses: DataLosses,
): Promise<Omit<Trial, 'logs'>> {
  const over = new AbortController();
  const lines: string[] = [];
  const skipped: string[] = [];
  const reached: ScheduledStep[] = [];
  let startedMs = 0;
  let failure: Promise<unknown> = Promise.resolve();
  const started = (): void => {
    startedMs = performance.now();
    const run = { backend, steps, signal: over.signal, leavesFaults: true };
    failure = narrateSchedule(
      {
        ...run,
        began: (_text, _nodes, fault) => fault && losses.note(backend, fault),
        reached: (step) => reached.push(step),
        skipped: (text, { message }) => skipped.push(`${text}: ${message}`),
      },
      (line) => lines.push(line),
    ).catch((error: unknown) => error);
  };
  const end = await runProgram(order, supervisor, { started }).finally(() => over.abort());
  const durationMs = performance.now() - startedMs;
  const when = reached.length === 0 ? ', before the first fault' : '';
  lines.push(formatStep(durationMs, `the command exited with code ${end.exitCode}${when}`));
  const error = await failure;
  if (error !== undefined && !isAbort(error)) throw error;
  return {
    ...end,
    durationMs,
    steps: reached,
    skipped,
    timeline: lines.join(''),
    losses: await losses.sentences(backend),
  };
}
