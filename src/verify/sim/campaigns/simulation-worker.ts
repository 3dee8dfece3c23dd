/** A worker thread that simulates runs one after the other. */
import { Worker } from 'node:worker_threads';
import { builtFile } from '../../../base/system/built-file.js';
import type { TimedLine } from '../transcript/transcript-writer.js';
import type { Sighting } from '../transcript/watcher.js';
import type { RunOutcome, RunTask, WorkerReply } from './worker-protocol.js';

/** Receives the output of a run while it is simulated. */
export interface RunListener {
  readonly onLines?: (lines: readonly TimedLine[]) => void;
  readonly onSightings?: (sightings: readonly Sighting[]) => void;
}

interface Pending {
  readonly listener: RunListener;
  readonly resolve: (outcome: RunOutcome) => void;
  readonly reject: (error: Error) => void;
}

/** Worker threads are started from a file. */
const workerFile = (): string => builtFile('cli', 'simulation-worker.cjs');

/** Runs create many short-lived objects. A larger young generation reduces copying. */
const YOUNG_GENERATION_MEBIBYTES = 64;

export class SimulationWorker {
  private readonly thread: Worker;
  private pending: Pending | null = null;
  /** Why the worker has ended; null while it is running. */
  private end: Error | null = null;

  /** The worker ends as soon as `signal` is aborted, even in the middle of a run. */
  constructor(signal: AbortSignal) {
    this.thread = new Worker(workerFile(), {
      execArgv: [],
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MEBIBYTES },
    });
    this.thread.on('message', (message: WorkerReply) => this.receive(message));
    this.thread.on('error', (error) => this.ended(error));
    this.thread.on('exit', () => this.ended(new DOMException('The simulation was stopped.', 'AbortError')));
    signal.addEventListener('abort', () => void this.close(), { once: true });
  }

  /** Simulates one run at a time. Rejects with an AbortError if the worker is closed before the end. */
  run(task: RunTask, listener: RunListener = {}): Promise<RunOutcome> {
    return new Promise((resolveRun, reject) => {
      if (this.end !== null) return reject(this.end);
      this.pending = { listener, resolve: resolveRun, reject };
      this.thread.postMessage(task);
    });
  }

  async close(): Promise<void> {
    await this.thread.terminate();
  }

  private receive(message: WorkerReply): void {
    if (message.type === 'lines') this.pending?.listener.onLines?.(message.lines);
    else if (message.type === 'sightings') this.pending?.listener.onSightings?.(message.sightings);
    else if (message.type === 'failed') this.fail(new Error(message.message));
    else {
      const { pending } = this;
      this.pending = null;
      pending?.resolve(message.outcome);
    }
  }

  private ended(error: unknown): void {
    this.end ??= error instanceof Error ? error : new Error(String(error));
    this.fail(this.end);
  }

  private fail(error: Error): void {
    const { pending } = this;
    this.pending = null;
    pending?.reject(error);
  }
}

/** Runs `work` with `count` workers, and always closes them at the end. */
export async function withWorkers<T>(
  count: number,
  signal: AbortSignal,
  work: (workers: readonly SimulationWorker[]) => Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  const workers = Array.from({ length: count }, () => new SimulationWorker(signal));
  try {
    return await work(workers);
  } finally {
    await Promise.all(workers.map((worker) => worker.close()));
  }
}
