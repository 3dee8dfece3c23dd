/** One run of a command: a new cluster, the command, and a schedule of faults for as long as the command runs. */

import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { isAbort } from '../../base/errors/interrupted.js';
import type { ProgramOrder } from '../../base/process/program-thread.js';
import { type ProgramEnd, runProgram } from '../../base/process/run-program.js';
import { Supervisor } from '../../base/process/supervisor.js';
import { makeFolder } from '../../base/system/make-folder.js';
import { formatCount } from '../../base/text/count.js';
import type { Paint } from '../../base/text/paint.js';
import { shellWord } from '../../base/text/shell-word.js';
import { type Backend, controlOf } from '../../cluster/api/backend.js';
import type { Clusters, TemporaryRequest } from '../../cluster/api/clusters.js';
import { programEnvironmentOf, type VariableTemplates } from '../../cluster/api/environment.js';
import { beginFault } from '../../cluster/api/faults/begin-fault.js';
import type { ClusterFault } from '../../cluster/api/faults/fault-control.js';
import type { NodeLogLine } from '../../cluster/api/observer.js';
import { awaitMistakes } from '../../cluster/api/tls.js';
import { formatStep, narrateSchedule } from '../../cluster/schedule/run-schedule.js';
import type { ScheduledStep } from '../../cluster/schedule/schedule.js';
import { settingWords } from '../../cluster/settings/read-settings.js';
import { faultLineOf } from '../../contracts/faults/fault-words.js';
import { repeatsText } from '../../contracts/faults/repeats.js';
import type { TrafficCounts } from '../../contracts/recording/recording.js';
import { DataLosses } from './data-losses.js';
import { Encounters, stepKindOf } from './encounters.js';
import { withoutTaskCaches, withTaskRunnerPreload } from './task-runners/task-caches.js';

/** Tells the user if the command does not use its cluster, or sends what that does not support. */
export interface TrialNotes {
  beginRun(
    backend: Backend,
    variables: Readonly<Record<string, string>>,
    write: (text: string) => void,
  ): Promise<void>;
  /** Until `endRun`, a failure of the cluster gets a note too. An exploration follows those itself. */
  noteIncident?(backend: Backend, write: (text: string) => void): Promise<void>;
  /** The command has ended, and its cluster is still running. */
  endRun(): Promise<void>;
}

export interface TrialSetup extends Omit<ProgramOrder, 'environment'> {
  readonly context: {
    readonly clusters: Clusters;
    readonly paintMessage: Paint;
    writeMessage(text: string): void;
    interruptible<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T>;
  };
  readonly cluster: TemporaryRequest;
  /** The variables of the project; present with `--project`. */
  readonly env?: VariableTemplates | undefined;
  readonly notes?: TrialNotes | undefined;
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
  /** What the faults for single commands among `--fault` have struck, as sentences. Empty under a schedule. */
  readonly strikes: readonly string[];
  /** How many commands applications sent, and how many steps were faults that met one. Both are 0 without a schedule. */
  readonly commands: number;
  readonly faultsMet: number;
  /** Empty unless the command failed under a schedule. */
  readonly logs: readonly NodeLogLine[];
}

/** With `flags` for its faults. */
export function repeatingCommand(setup: TrialSetup, flags: string): string {
  return ['conclave run', ...clusterWords(setup), flags, '--', ...setup.command.map(shellWord)].join(' ');
}

/** The flags that give the same cluster, quoted for a shell. They name size and engine, since settings may differ elsewhere. */
export function clusterWords({
  cluster,
  env,
  faults,
}: Pick<TrialSetup, 'cluster' | 'env' | 'faults'>): readonly string[] {
  return [
    ...(env === undefined ? [] : ['--project']),
    ...settingWords({ ...cluster, sync: cluster.sync || undefined }),
    ...faults.map((fault) => `--fault ${shellWord(faultValueOf(fault))}`),
  ];
}

/** A new folder in `parent`, named after the time. Throws the errors of the file system. */
export function makeDatedFolder(parent: string): string {
  makeFolder(parent, 0o777);
  return mkdtempSync(join(parent, `${new Date().toISOString().slice(0, 19).replaceAll(':', '-')}-`));
}

/** The cluster is deleted before this returns. */
export function runTrial(setup: TrialSetup, plan?: Planner): Promise<Trial> {
  const supervisor = new Supervisor();
  return runSupervised(setup, supervisor, plan).finally(() => supervisor.dismiss());
}

async function runSupervised(setup: TrialSetup, supervisor: Supervisor, plan?: Planner): Promise<Trial> {
  const { command, context, stdio } = setup;
  const variablesOf = (backend: Backend): Readonly<Record<string, string>> =>
    programEnvironmentOf(backend, context.clusters.files.folder, setup.env);
  return context.clusters.withTemporary('run', async (start) => {
    const losses = new DataLosses();
    const begun: ClusterFault[] = [];
    const [backend, steps, recorder] = await context.interruptible(async (signal) => {
      const started = await start(setup.cluster, signal);
      const recording =
        plan === undefined
          ? null
          : await controlOf(started).record({ notesRequests: false, keepsClients: false }, setup);
      for (const words of setup.faults) begun.push(await beginFault(started, words, setup.timeoutMs));
      for (const fault of begun) losses.note(started, fault);
      const planned = (await plan?.(started)) ?? [];
      await supervisor.ready;
      await setup.notes?.beginRun(started, variablesOf(started), context.writeMessage);
      await setup.notes?.noteIncident?.(started, context.writeMessage);
      signal.throwIfAborted();
      return [started, planned, recording] as const;
    });
    const hasFaults = plan !== undefined || setup.faults.length > 0;
    const inherited = hasFaults ? withoutTaskCaches(withTaskRunnerPreload(process.env)) : process.env;
    const environment = { ...inherited, ...variablesOf(backend) };
    const counts = (): TrafficCounts => recorder?.counts() ?? { commands: 0, connections: 0 };
    const trial = await runUnder(backend, steps, { command, environment, stdio }, supervisor, losses, counts);
    if (trial.interruption === null && trial.exitCode !== 0) await awaitMistakes(backend);
    if (trial.interruption === null) await setup.notes?.endRun();
    const needsLogs = plan !== undefined && trial.exitCode !== 0;
    const aimed = plan === undefined ? begun.filter(({ text }) => /^command /i.test(text)) : [];
    const strikes = await Promise.all(aimed.map((fault) => strikesText(backend, fault)));
    return { ...trial, strikes, logs: needsLogs ? await backend.observer.readLogs(null, {}) : [] };
  });
}

async function strikesText(backend: Backend, fault: ClusterFault): Promise<string> {
  const { repeats, strikes: count } = await controlOf(backend).faults.journal(fault);
  if (count === 0) return `Warning: The fault never struck: ${fault.text}`;
  const repeated = repeats.sent === 0 ? '' : `\n${repeatsText(repeats)}`;
  return `The fault struck ${formatCount(count, 'command')}: ${fault.text}${repeated}`;
}

async function runUnder(
  backend: Backend,
  steps: readonly ScheduledStep[],
  order: ProgramOrder,
  supervisor: Supervisor,
  losses: DataLosses,
  counts: () => TrafficCounts,
): Promise<Omit<Trial, 'logs' | 'strikes'>> {
  const encounters = new Encounters(counts);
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
        reached: (step) => {
          reached.push(step);
          encounters.reached(stepKindOf(step));
        },
        began: (text, _nodes, fault) => {
          encounters.began(text);
          if (fault) losses.note(backend, fault);
        },
        ended: ({ text }) => encounters.ended(text),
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
    commands: counts().commands,
    faultsMet: encounters.total(),
    durationMs,
    steps: reached,
    skipped,
    timeline: lines.join(''),
    losses: await losses.sentences(backend),
  };
}

/** Quotes within quotes are hard to read, so they are used only where a word needs them. */
function faultValueOf(words: readonly string[]): string {
  return words.some((word) => /[\s'"\\]/.test(word)) ? faultLineOf(words) : words.join(' ');
}
