/** The part of the adapter for Vitest that runs in a worker: a subclass of the runner that the project would use. */
import { Connection } from './connection.js';
import { creatorOf } from './errors.js';
import { hookVitestWorker } from './overlap/node-hooks.js';
import { OVERLAP_VARIABLE } from './overlap/protocol.js';
import type { TestId } from './protocol.js';
import { isRerun, Selection } from './selection.js';
import { importVitest } from './vitest-address.js';

interface Task {
  readonly name: string;
  readonly tasks?: Task[];
  readonly fails?: boolean;
  readonly result?: { state: string; errors?: Error[] };
  mode: string;
  concurrent?: boolean;
  retry?: number;
  repeats?: number;
}
type File = Task & { filepath: string; projectName?: string };

const { manifest, runner } = JSON.parse(process.env.CONCLAVE_VITEST ?? '{}');

if (process.env[OVERLAP_VARIABLE]) hookVitestWorker();

// Vitest 4.1 has moved both to its main entry point.
const Standard =
  (await importVitest(manifest, '.')).TestRunner ??
  (await importVitest(manifest, './runners')).VitestTestRunner;
const bodyOf = Standard.getTestFn ?? (await importVitest(manifest, './suite')).getFn;
const Base = runner ? (await import(runner)).default : Standard;

export default class Runner extends Base {
  readonly #ids = new WeakMap<Task, TestId>();
  readonly #definitions = new WeakMap<Task, string | undefined>();
  #selection = new Selection();
  #explorer: Connection | undefined;
  #current: Task | undefined;
  /** Vitest fails only the run for such an error, unless the tests listen for it themselves. */
  readonly #onUncaught = (error: Error): void => {
    if (process.listenerCount('uncaughtException') <= 1) this.#explorer?.fail(error);
    else this.#explorer?.reportError(error);
  };
  readonly #onRejection = (error: unknown): void => {
    if (process.listenerCount('unhandledRejection') <= 2) this.#explorer?.fail(error);
    else this.#explorer?.reportError(error);
  };

  onBeforeCollect(...args: unknown[]): unknown {
    this.#selection = new Selection();
    this.#explorer = new Connection('vitest');
    process.on('uncaughtExceptionMonitor', this.#onUncaught).on('unhandledRejection', this.#onRejection);
    return super.onBeforeCollect?.(...args);
  }

  /** Vitest calls this while a test is being defined. */
  extendTaskContext(context: { task: Task }): unknown {
    this.#definitions.set(context.task, creatorOf());
    return super.extendTaskContext?.(context) ?? context;
  }

  onBeforeRunFiles(files: File[]): unknown {
    for (const file of files)
      this.#prepare(file, file.filepath, file.projectName ? [`[${file.projectName}]`] : []);
    return super.onBeforeRunFiles?.(files);
  }

  async onBeforeRunTask(test: Task): Promise<void> {
    this.#end();
    await this.#explorer?.pause();
    await super.onBeforeRunTask?.(test);
    const id = this.#ids.get(test);
    if (!id || test.mode !== 'run') return;
    this.#current = test;
    this.#explorer?.setup(id, this.#definitions.get(test));
  }

  async runTask(test: Task): Promise<void> {
    this.#explorer?.body();
    try {
      await (super.runTask ? super.runTask(test) : bodyOf(test)());
    } finally {
      this.#explorer?.teardown();
    }
  }

  /** Here Vitest checks `expect.assertions`, and fails with a plain `Error`. */
  async onAfterTryTask(test: Task, ...args: unknown[]): Promise<void> {
    try {
      await super.onAfterTryTask?.(test, ...args);
    } catch (error) {
      if (!test.fails && !test.result?.errors?.length) this.#explorer?.fail(error, false, true);
      throw error;
    }
  }

  async onAfterRunTask(test: Task): Promise<void> {
    await super.onAfterRunTask?.(test);
    this.#end();
  }

  /** Vitest fails a file for obsolete snapshots if it may not write any, which is the adapter's doing in a rerun. */
  async onAfterRunSuite(suite: Task): Promise<void> {
    const { state, errors } = suite.result ?? {};
    const before = { state, errors: errors && [...errors] };
    await super.onAfterRunSuite?.(suite);
    if (isRerun() && suite.result) Object.assign(suite.result, before);
  }

  onAfterRunFiles(...args: unknown[]): unknown {
    this.#end();
    this.#explorer?.close();
    process.off('uncaughtExceptionMonitor', this.#onUncaught).off('unhandledRejection', this.#onRejection);
    return super.onAfterRunFiles?.(...args);
  }

  /** Returns whether any test of the task runs. */
  #prepare(task: Task, file: string, titles: string[]): boolean {
    Object.assign(task, { concurrent: false, retry: 0, repeats: 0 });
    const id = task.tasks ? undefined : this.#selection.choose(file, titles);
    if (id) this.#ids.set(task, id);
    const running = task.tasks?.filter((child) => this.#prepare(child, file, [...titles, child.name]));
    if (!id && !running?.length) task.mode = 'skip';
    return task.mode === 'run';
  }

  /** No hook follows a test that skips itself, so the next one ends it. */
  #end(): void {
    if (!this.#current) return;
    const { fails, result } = this.#current;
    if (fails || result?.state === 'skip') this.#explorer?.skip();
    for (const error of result?.errors ?? [])
      this.#explorer?.fail(error, /^(Test|Hook) timed out in \d+/.test(error.message));
    this.#explorer?.end();
    this.#current = undefined;
  }
}
