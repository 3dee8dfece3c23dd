/** Runs a program in the place of conclave: with its terminal, its signals, and its exit code in the end. */

import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { constants } from 'node:os';
import { getSystemErrorMap } from 'node:util';
import { systemErrorCode, UserError } from '../errors/user-error.js';
import { waitAtMost } from '../system/poll.js';
import { shellWord } from '../text/shell-word.js';
import type { ProgramOrder } from './program-thread.js';
import { SignalRelay } from './signal-relay.js';
import type { Supervisor } from './supervisor.js';
import { instantRowOf } from './table/system-table.js';

/** A signal that is passed on waits at most so long for a listing of the children that it may turn into orphans. */
const LISTING_MS_MAX = 200;

/** The program did not start, or failed. */
export class ProgramError extends UserError {
  constructor(
    code: string,
    message: string,
    hint: string,
    /** As in shells: 127 if the program does not exist, 126 if it cannot be run. */
    readonly exitCode: number,
  ) {
    super(code, message, hint);
  }
}

export interface ProgramEnd {
  /** That of the program, or 128 plus the number of the signal that ended it. */
  readonly exitCode: number;
  /** 128 plus the number of a signal that asked conclave to end, such as Ctrl-C; null if there was none. */
  readonly interruption: number | null;
}

/** Throws `ProgramError` if the command cannot start for a reason that is known in advance. */
export function checkCommand([name = '']: readonly string[]): void {
  if (name === '') throw notFound(name);
  // conclave itself leaves a deleted folder for the root folder, where the command could do harm.
  if (process.cwd() === '/' && !existsSync(process.env.PWD || '/')) {
    throw notExecutable(name, 'The working directory was deleted. Change to another folder.');
  }
}

interface ProgramHooks {
  /** Called once the program runs. */
  readonly started: () => void;
  /** Called once it has ended, before its children are. */
  readonly exited?: () => void;
  /** From SIGTERM to SIGKILL, for the children of a program that a signal has ended. */
  readonly graceMs?: () => number;
  /** Also ends the children of a program that has exited by itself. */
  readonly endsChildren?: boolean;
}

/** Resolves once the program has ended, and after a signal its children too. */
export async function runProgram(
  order: ProgramOrder,
  supervisor: Supervisor,
  { endsChildren = false, exited, graceMs, started }: ProgramHooks,
): Promise<ProgramEnd> {
  const end = await runWithSignals({ ...order, ...supervisor.begin(order) }, supervisor, (pid) => {
    supervisor.started(pid);
    started();
  });
  exited?.();
  await supervisor.exited(end.exitCode, endsChildren || end.interruption !== null, graceMs?.());
  return end;
}

async function runWithSignals(
  order: ProgramOrder,
  supervisor: Supervisor,
  started: (pid: number) => void,
): Promise<ProgramEnd> {
  const relay = new SignalRelay(() => waitAtMost(LISTING_MS_MAX, supervisor.observe()));
  const released = new Int32Array(new SharedArrayBuffer(4));
  let exited: Promise<number> = Promise.resolve(0);
  try {
    const pid = await relay.open(async () => {
      const thread = supervisor.takeThread();
      thread.postMessage({ ...order, released });
      exited = new Promise((resolve) => thread.on('exit', resolve));
      return (await once(thread, 'message'))[0];
    });
    started(pid);
    const signal = await endingSignalOf(pid);
    Atomics.store(released, 0, 1);
    Atomics.notify(released, 0);
    const exitCode = await exited;
    const received = await relay.interruption();
    const interruption = received === undefined ? null : 128 + constants.signals[received];
    return { exitCode: signal === 0 ? exitCode : 128 + signal, interruption };
  } catch (error) {
    throw explainStartFailure(order.command[0] ?? '', error);
  } finally {
    relay.close();
  }
}

/** Waits for the end of a child that is not reaped. 0 if no signal ended it, and at once if the system does not show that. */
async function endingSignalOf(pid: number): Promise<number> {
  const stop = new AbortController();
  try {
    for (;;) {
      const changed = once(process, 'SIGCHLD', { signal: stop.signal }).catch(() => undefined);
      const signal = instantRowOf(pid)?.endingSignal;
      if (signal !== null) return signal ?? 0;
      await changed;
    }
  } finally {
    stop.abort();
  }
}

export function explainStartFailure(name: string, error: unknown): unknown {
  const code = systemErrorCode(error);
  if (code === 'ENOENT') return notFound(name);
  if (code === 'EACCES') {
    return notExecutable(name, `If it is a program, make it executable: chmod +x ${shellWord(name)}`);
  }
  const reason = new Map(getSystemErrorMap().values()).get(code ?? '');
  return reason === undefined ? error : notExecutable(name, `The system reports: ${reason}.`);
}

function notFound(name: string): ProgramError {
  const hint =
    name.includes('/') && existsSync(name)
      ? 'The file exists, but not the interpreter in its first line. Check that line, and its line ending.'
      : 'Write the command and its arguments as separate words, as in: -- npm test';
  return new ProgramError('COMMAND_NOT_FOUND', `There is no command "${name}".`, hint, 127);
}

function notExecutable(name: string, hint: string): ProgramError {
  return new ProgramError('COMMAND_NOT_EXECUTABLE', `"${name}" cannot be executed.`, hint, 126);
}
