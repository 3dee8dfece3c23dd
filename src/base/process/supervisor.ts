/**
 * Sees to it that a command of the user, with all that it has started, does not go on after it was told to end. For when conclave
 * cannot, because it was killed or is suspended, there is a guard: a process in a session of its own, so that neither Ctrl-Z nor a
 * signal to the process group reaches it. What a command leaves running when it exits by itself is left alone.
 */

import { spawn } from 'node:child_process';
import { closeSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import { UserError } from '../errors/user-error.js';
import { builtFile } from '../system/built-file.js';
import type { Deadline } from './deadline.js';
import { newMark, openMarkFile, withMark, withMarkFile } from './marks.js';
import { type Member, ProcessFamily } from './process-family.js';
import { isTableRefused, systemTable } from './table/system-table.js';

/** From SIGTERM to SIGKILL, unless a lease says otherwise. */
export const GRACE_MS = 1000;
/** As shells report the signals 1 to 64. */
const SIGNAL_EXIT_CODES = { least: 129, most: 192 };
/** Each listing starts `ps`, so the pause between two of them doubles from the least to the most. */
const OBSERVATION_PAUSE_MS = { least: 100, most: 1000 };

export interface GuardOrder {
  /** See `ProcessFamily`. */
  readonly mark: string;
  readonly foreground: readonly number[] | null;
  readonly members: readonly Member[];
  /** Null while the command is not running. */
  readonly pid: number | null;
  /** Null without a lease. */
  readonly killAt: Deadline | null;
}

/** What a command is started with. */
interface Inheritance<Stream> {
  readonly environment: NodeJS.ProcessEnv;
  readonly stdio: readonly Stream[];
}

/** Supervises one command at a time, from `begin` to `exited`. */
export class Supervisor {
  /** Rejects if the guard cannot start. */
  readonly ready: Promise<void>;
  private readonly guard = spawn(process.execPath, [builtFile('cli', 'guard-process.cjs')], {
    detached: true,
    stdio: ['pipe', 'pipe', 'inherit'],
    cwd: '/',
    env: {},
  });
  private command: { readonly mark: string; readonly family: ProcessFamily; pid: number | null } | null =
    null;
  private markFile: number | undefined;
  private observation: NodeJS.Timeout | undefined;
  private deadline: Deadline | null = null;
  private ending: Promise<boolean> | null = null;
  /** The thread for the first command starts while conclave prepares that command. */
  private spareThread: Worker | null = newProgramThread().on('error', () => {
    this.spareThread = null;
  });

  private readonly foreground: GuardOrder['foreground'];

  /** `sparesDetached`: what the command has detached on purpose, such as a browser, is never ended. */
  constructor({ sparesDetached = false } = {}) {
    this.foreground =
      sparesDetached && !isTableRefused() ? [systemTable().rowOf(process.pid)?.group ?? 0] : null;
    this.ready = new Promise((resolve, reject) => {
      const fail = (): void =>
        reject(
          new UserError(
            'NO_GUARD',
            'conclave cannot start the process that watches the command.',
            'End other processes, and try again.',
          ),
        );
      this.guard.on('error', fail).on('exit', fail);
      this.guard.stdin.on('error', () => undefined);
      this.guard.stdout.once('data', () => resolve());
    });
    // It may be dismissed before anyone has waited for it.
    this.ready.catch(() => undefined);
  }

  /** Call it before a command starts. Adds the marks to what the command inherits. */
  begin<Stream>({ environment, stdio }: Inheritance<Stream>): Inheritance<Stream | number | 'ignore'> {
    this.finish();
    const mark = newMark();
    this.command = { mark, family: new ProcessFamily(mark, this.foreground), pid: null };
    this.ending = null;
    this.instructGuard();
    const marked = withMark(environment, mark);
    this.markFile = openMarkFile(marked.CONCLAVE_LOCK_MARKS);
    return { environment: marked, stdio: withMarkFile(stdio, this.markFile) };
  }

  /** A thread that waits for one `ProgramOrder`. */
  takeThread(): Worker {
    const thread = this.spareThread ?? newProgramThread();
    this.spareThread = null;
    return thread;
  }

  started(pid: number): void {
    if (this.command === null) return;
    this.command.pid = pid;
    this.command.family.add(pid);
    this.instructGuard();
    // Node.js and Python do not pass the file with the mark on, so without /proc some orphans are known only from before.
    if (!systemTable().isInstant) this.observeAfter(OBSERVATION_PAUSE_MS.least);
  }

  /** For a command of several processes, each of which was `started`: this one has ended, so another may get its id. */
  ended(pid: number): void {
    if (this.command === null) return;
    this.command.family.forget(pid);
    if (this.command.pid === pid) this.command.pid = null;
    this.instructGuard();
  }

  /** Notes the processes that the command has now, so that they are found even if they lose their parent. It never rejects. */
  async observe(): Promise<void> {
    const { command } = this;
    await command?.family.observe();
    if (this.command === command) this.instructGuard();
  }

  /** The guard kills the command at this time, unless a later call replaces it. */
  killAt(deadline: Deadline): void {
    this.deadline = deadline;
    this.instructGuard();
  }

  /** Sends SIGTERM to the command and its children, and leaves them as much time as they need. */
  terminate(): void {
    void this.command?.family.terminate();
  }

  /** Sends SIGTERM to the command and its children, and SIGKILL after `graceMs`. Returns whether anything was running. */
  async end(graceMs: number): Promise<boolean> {
    this.ending ??= this.command?.family.end(graceMs) ?? null;
    return (await this.ending) ?? false;
  }

  /** A shell that a signal has ended leaves its children at work, so they are ended here. */
  async exited(exitCode: number, isInterrupted: boolean, graceMs = GRACE_MS): Promise<void> {
    const { command } = this;
    if (command === null) return;
    if (command.pid !== null) command.family.forget(command.pid);
    command.pid = null;
    this.instructGuard();
    const isSignal = exitCode >= SIGNAL_EXIT_CODES.least && exitCode <= SIGNAL_EXIT_CODES.most;
    await (isSignal || isInterrupted ? this.end(graceMs) : this.ending);
    this.finish();
    this.instructGuard();
  }

  dismiss(): void {
    this.finish();
    this.guard.kill('SIGKILL');
    void this.spareThread?.terminate();
  }

  private observeAfter(pauseMs: number): void {
    const { command } = this;
    clearTimeout(this.observation);
    this.observation = setTimeout(async () => {
      await this.observe();
      if (this.command === command) this.observeAfter(Math.min(2 * pauseMs, OBSERVATION_PAUSE_MS.most));
    }, pauseMs);
  }

  private finish(): void {
    this.command = null;
    clearTimeout(this.observation);
    if (this.markFile !== undefined) closeSync(this.markFile);
    this.markFile = undefined;
  }

  private instructGuard(): void {
    const { command, deadline, foreground } = this;
    const order: GuardOrder | null = command && {
      mark: command.mark,
      foreground,
      members: command.family.members,
      pid: command.pid,
      killAt: deadline,
    };
    this.guard.stdin.write(`${JSON.stringify(order)}\n`);
  }
}

/** Modules that NODE_OPTIONS preloads are meant for the program, so the thread has no environment. */
function newProgramThread(): Worker {
  return new Worker(builtFile('cli', 'program-thread.cjs'), { env: {}, execArgv: [] });
}
