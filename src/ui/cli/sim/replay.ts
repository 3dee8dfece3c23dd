/** Prints the transcript of a run: at full speed, or in slowed virtual time for people to watch. */

import { InterruptedError, isAbort } from '../../../base/errors/interrupted.js';
import { Interruption } from '../../../base/system/interruption.js';
import { pause } from '../../../base/system/poll.js';
import { type SimulationWorker, withWorkers } from '../../../verify/sim/campaigns/simulation-worker.js';
import type { RunOutcome, RunTask } from '../../../verify/sim/campaigns/worker-protocol.js';
import type { TimedLine } from '../../../verify/sim/transcript/transcript-writer.js';
import { keepRawMode, suspend } from '../../terminal/suspension.js';
import type { CommandContext } from '../command-context.js';

/** Longest pause between two lines, however long nothing happens in virtual time. */
const PAUSE_MS_MAX = 2_000;
const CTRL_C = '\u0003';
const CTRL_Z = '\u001a';

/** The user pressed q. */
class LeftError extends Error {}

export interface ReplayRequest {
  readonly task: RunTask;
  /** Virtual seconds per second; null for full speed. */
  readonly speed: number | null;
  readonly write: (line: string) => void;
  readonly context: CommandContext;
}

/** Null if the user left before the end. Throws `InterruptedError` on Ctrl-C. */
export async function replay({ task, speed, write, context }: ReplayRequest): Promise<RunOutcome | null> {
  try {
    return await context.interruptible((signal) =>
      withWorkers(1, signal, async ([worker]) => {
        if (worker === undefined) return null;
        if (speed !== null) return await follow(worker, { task, speed, write, context }, signal);
        return worker.run(task, {
          onLines: (lines) => {
            for (const { text } of lines) write(text);
          },
        });
      }),
    );
  } catch (error) {
    if (error instanceof LeftError) return null;
    if (!isAbort(error)) throw error;
    throw new InterruptedError('Interrupted before the end of the run.');
  }
}

async function follow(
  worker: SimulationWorker,
  { task, speed, write, context }: ReplayRequest & { speed: number },
  signal: AbortSignal,
): Promise<RunOutcome> {
  const transcript: TimedLine[] = [];
  const outcome = await worker.run(task, { onLines: (lines) => void transcript.push(...lines) });
  const leaving = new AbortController();
  const release = context.ownsTerminal ? listenForKeys((reason) => leaving.abort(reason)) : () => {};
  const either = AbortSignal.any([signal, leaving.signal]);
  try {
    let lastMs = transcript[0]?.timeMs ?? 0;
    for (const { timeMs, text } of transcript) {
      const pauseMs = Math.min(PAUSE_MS_MAX, (timeMs - lastMs) / speed);
      if (pauseMs >= 1) await pause(pauseMs, either);
      either.throwIfAborted();
      lastMs = timeMs;
      write(text);
    }
    return outcome;
  } finally {
    release();
  }
}

/**
 * Handles q and, because raw mode delivers them as keys, Ctrl-C and Ctrl-Z. Returns a function that restores
 * the terminal.
 */
function listenForKeys(end: (reason: Error) => void): () => void {
  const input = process.stdin;
  if (input.isTTY !== true || process.stdout.isTTY !== true) return () => {};
  const onData = (data: Buffer): void => {
    const key = String(data);
    if (key === CTRL_C) end(Interruption.by('SIGINT'));
    else if (key === 'q' || key === 'Q') end(new LeftError());
    else if (key === CTRL_Z) {
      suspend(
        () => input.setRawMode(false),
        () => input.setRawMode(true),
      );
    }
  };
  input.setRawMode(true);
  const stopKeeping = keepRawMode(input);
  input.resume();
  input.on('data', onData);
  return () => {
    input.removeListener('data', onData);
    stopKeeping();
    input.pause();
    input.setRawMode(false);
  };
}
