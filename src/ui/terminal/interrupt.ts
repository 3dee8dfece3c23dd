/** Turns Ctrl-C, SIGTERM and closed output into an AbortSignal, so that commands can clean up. */
import { ENDING_SIGNALS, type EndingSignal, Interruption } from '../../base/system/interruption.js';
import { outputEnded } from './standard-streams.js';
import { isForUserProgram } from './user-program.js';

/** The last interruption, if there was one. */
let last: Interruption | null = null;

export function lastInterruption(): Interruption | null {
  return last;
}

/**
 * Runs `work`. The first signal aborts it; a second one ends the process in the default way. The listeners
 * stay until then, since some libraries end the process at once if a signal has no other listeners.
 */
export async function withInterrupt<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  const release = (): void => {
    for (const name of ENDING_SIGNALS) process.removeListener(name, onSignal);
    outputEnded.removeEventListener('abort', onOutputEnd);
  };
  const abort = (interruption: Interruption): void => {
    last = interruption;
    controller.abort(interruption);
  };
  const onSignal = (signal: EndingSignal): void => {
    if (isForUserProgram(signal)) return;
    if (controller.signal.aborted) {
      release();
      process.kill(process.pid, signal);
    } else abort(Interruption.by(signal));
  };
  const onOutputEnd = (): void => {
    if (!controller.signal.aborted) abort(outputEnded.reason);
  };
  for (const name of ENDING_SIGNALS) process.on(name, onSignal);
  outputEnded.addEventListener('abort', onOutputEnd);
  if (outputEnded.aborted) onOutputEnd();
  try {
    return await work(controller.signal);
  } finally {
    release();
  }
}
