/** Runs a command again and again on one temporary cluster, which is emptied in between: a new one would take a second. */
import { closeSync, openSync } from 'node:fs';
import { UserError, withFileErrors } from '../../../../base/errors/user-error.js';
import { runProgram } from '../../../../base/process/run-program.js';
import { GRACE_MS, type Supervisor } from '../../../../base/process/supervisor.js';
import { DATABASE_COUNT } from '../../../../base/resp/limits.js';
import { WAIT_MS_MAX } from '../../../../base/text/duration.js';
import { type Backend, controlOf } from '../../../../cluster/api/backend.js';
import { ClientError } from '../../../../cluster/api/client-error.js';
import { environmentOf } from '../../../../cluster/api/environment.js';
import { beginFault } from '../../../../cluster/api/faults/begin-fault.js';
import type { Keys } from '../../../../cluster/api/keys.js';
import type { Recorder } from '../../../../cluster/api/recorder.js';
import type { Repeats } from '../../../../contracts/faults/repeats.js';
import type { Recording, RecordingDetail } from '../../../../contracts/recording/recording.js';
import type { TrialSetup } from '../trial.js';

const SINGLY_DELETED_MAX = 1000;

interface RunOrder {
  /** Null: none besides those of `--fault`. */
  readonly fault: readonly string[] | null;
  readonly timeLimitMs: number | null;
  /** Gets the standard output and the standard error of the command. */
  readonly file: string;
}

export interface Run {
  /** Null if the command hung. */
  readonly exitCode: number | null;
  readonly durationMs: number;
  readonly recording: Recording;
  readonly hasStruck: boolean;
  readonly repeats: Repeats;
}

/** A cluster, until it is released. */
interface Held {
  readonly backend: Backend;
  /** Its nodes and its endpoint when it was new. */
  readonly layout: string;
  /** Of the last run; null before the first. */
  recorder: Recorder | null;
  release(): Promise<void>;
}

export class ReusedCluster {
  private held: Held | null = null;

  constructor(
    private readonly setup: TrialSetup,
    private readonly detail: RecordingDetail,
    private readonly supervisor: Supervisor,
    private readonly signal: AbortSignal,
  ) {}

  /** Rejects with the reason of the signal if that has cut the run short. */
  async run({ fault, file, timeLimitMs }: RunOrder): Promise<Run> {
    const { faults, timeoutMs } = this.setup;
    const held = await this.emptyCluster();
    const { backend } = held;
    const control = controlOf(backend);
    const recorder = held.recorder ?? (await control.record(this.detail, { timeoutMs }));
    held.recorder = recorder;
    for (const words of faults) await beginFault(backend, words, timeoutMs);
    const begun = fault === null ? null : await beginFault(backend, fault, timeoutMs);
    const end = await this.runCommand(backend, file, timeLimitMs);
    this.signal.throwIfAborted();
    const journal = begun === null ? null : await control.faults.journal(begun);
    return {
      ...end,
      recording: recorder.read(),
      hasStruck: journal !== null && journal.strikes > 0,
      repeats: journal?.repeats ?? { sent: 0, applied: 0, identical: 0 },
    };
  }

  async close(): Promise<void> {
    const { held } = this;
    this.held = null;
    await held?.release();
  }

  /** A cluster whose processes or members the command has touched is replaced, which undoes whatever it did. */
  private async emptyCluster(): Promise<Held> {
    const { held } = this;
    try {
      if (held?.recorder?.hasSameProcesses() && (await layoutOf(held.backend)) === held.layout) {
        const control = controlOf(held.backend);
        await control.faults.heal({ ids: null, nodes: null });
        held.recorder = await control.record(this.detail, this.setup);
        if (await this.deleteData(held.backend)) return held;
      }
    } catch (error) {
      if (!(error instanceof UserError || error instanceof ClientError)) throw error;
    }
    await this.close();
    this.held = await this.start();
    return this.held;
  }

  /** False if a new cluster would be quicker. */
  private async deleteData(backend: Backend): Promise<boolean> {
    const { context, timeoutMs } = this.setup;
    const using = <Result>(database: number, work: (keys: Keys) => Promise<Result>): Promise<Result> =>
      context.withKeys(backend, { nodes: null, consistency: 'linearizable', timeoutMs, database }, work);
    const { hasTransactions } = backend.traits;
    await using(0, async (keys) => {
      if (hasTransactions) await keys.send(['FLUSHALL']);
      await keys.send(['SCRIPT', 'FLUSH']);
      await breakLocks(keys);
    });
    if (hasTransactions) return true;
    const databases = Array.from({ length: DATABASE_COUNT }, (_, database) => using(database, deleteSingly));
    return (await Promise.all(databases)).every(Boolean);
  }

  private start(): Promise<Held> {
    const { cluster, context } = this.setup;
    return new Promise((resolve, reject) => {
      const removed: Promise<void> = context.clusters.withEphemeral('run', async (start) => {
        const backend = await start(cluster, this.signal);
        const layout = await layoutOf(backend);
        await new Promise<void>((released) => {
          const release = (): Promise<void> => {
            released();
            return removed;
          };
          resolve({ backend, layout, recorder: null, release });
        });
      });
      removed.catch(reject);
    });
  }

  private async runCommand(
    backend: Backend,
    file: string,
    timeLimitMs: number | null,
  ): Promise<Pick<Run, 'durationMs' | 'exitCode'>> {
    const { setup, signal, supervisor } = this;
    await supervisor.ready;
    signal.throwIfAborted();
    const environment = { ...process.env, ...environmentOf(backend, setup.context.clusters.files.folder) };
    const output = withFileErrors(file, () => openSync(file, 'w'));
    const stdio = setup.stdio.toSpliced(0, 3, 'ignore', output, output);
    let startedMs = 0;
    let endedMs: number | null = null;
    let hasHung = false;
    let timer: NodeJS.Timeout | undefined;
    const end = (): void => void supervisor.end(GRACE_MS);
    const giveUp = (): void => {
      hasHung = true;
      end();
    };
    const started = (): void => {
      startedMs = performance.now();
      if (timeLimitMs !== null) timer = setTimeout(giveUp, Math.min(timeLimitMs, WAIT_MS_MAX));
      // The command may ignore the signal that has interrupted conclave.
      if (signal.aborted) end();
      else signal.addEventListener('abort', end);
    };
    const exited = (): void => {
      endedMs = performance.now();
      clearTimeout(timer);
    };
    try {
      const order = { command: setup.command, environment, stdio };
      const { exitCode } = await runProgram(order, supervisor, { started, exited, endsChildren: true });
      return { exitCode: hasHung ? null : exitCode, durationMs: (endedMs ?? startedMs) - startedMs };
    } finally {
      clearTimeout(timer);
      signal.removeEventListener('abort', end);
      closeSync(output);
    }
  }
}

async function layoutOf(backend: Backend): Promise<string> {
  const { endpoint, nodes } = await backend.describe();
  return JSON.stringify([endpoint, nodes.map(({ id, pid, role }) => [id, pid, role === 'learner'])]);
}

/** For an engine that cannot change several keys at once. False if there are too many. */
async function deleteSingly(keys: Keys): Promise<boolean> {
  const found = await keys.scan('', SINGLY_DELETED_MAX + 1);
  if (found.length > SINGLY_DELETED_MAX) return false;
  if (found.length > 0) await keys.delete(found);
  return true;
}

/** A broken lock goes to its next waiter. */
async function breakLocks({ locks }: Keys): Promise<void> {
  for (let held = await locks.list(); held.length > 0; held = await locks.list())
    for (const { name } of held) await locks.break(name);
}
