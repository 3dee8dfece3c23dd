/** The load generator in a thread of its own. It stays the same for a whole benchmark, so that its code is warm. */
import { Worker } from 'node:worker_threads';
import { builtFile } from '../../../base/system/built-file.js';
import type { LoadReport, LoadResult, LoadTask } from './load-task.js';

/** Called with the number of requests that have succeeded so far. */
export type OnProgress = (requests: number) => void;

export class LoadWorker {
  private readonly thread = new Worker(builtFile('cli', 'bench-worker.js'), { execArgv: [] });

  private constructor(private readonly signal: AbortSignal) {}

  /** Runs `work` with a worker, and ends the worker afterwards. */
  static async use<T>(signal: AbortSignal, work: (worker: LoadWorker) => Promise<T>): Promise<T> {
    signal.throwIfAborted();
    const worker = new LoadWorker(signal);
    try {
      return await work(worker);
    } finally {
      await worker.thread.terminate();
    }
  }

  /** One task at a time. Rejects as soon as the signal is aborted; the worker cannot be used afterwards. */
  run(task: LoadTask, onProgress: OnProgress = () => undefined): Promise<LoadResult> {
    const { signal, thread } = this;
    return new Promise((resolve, reject) => {
      const settle = (): void => {
        thread.off('message', receive);
        thread.off('error', fail);
        signal.removeEventListener('abort', abort);
      };
      const fail = (error: unknown): void => {
        settle();
        reject(error);
      };
      const abort = (): void => fail(signal.reason);
      const receive = (report: LoadReport): void => {
        if (report.type === 'progress') onProgress(report.requests);
        else {
          settle();
          resolve(report.result);
        }
      };
      thread.on('message', receive);
      thread.on('error', fail);
      signal.addEventListener('abort', abort);
      if (signal.aborted) abort();
      else thread.postMessage(task);
    });
  }
}
