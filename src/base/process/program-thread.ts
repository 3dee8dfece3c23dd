/**
 * The thread that starts a program for `run`. Node.js reports a death by a signal without a name, such as 34, as exit code 0. So
 * this thread blocks, and leaves the ended process to be inspected, until it is released.
 */
import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { parentPort } from 'node:worker_threads';

export interface ProgramOrder {
  readonly command: readonly string[];
  readonly environment: NodeJS.ProcessEnv;
  /** What the program gets at each descriptor. */
  readonly stdio: readonly (number | 'ignore')[];
}

parentPort?.once('message', start);

function start({
  command,
  environment,
  stdio,
  released,
}: ProgramOrder & { readonly released: Int32Array }): void {
  const [name = '', ...words] = command;
  // If it does not start, the error ends this thread.
  const program = spawn(name, words, { stdio: [...stdio], env: environment });
  program.on('exit', (code, signal) =>
    process.exit(signal === null ? code : 128 + constants.signals[signal]),
  );
  if (program.pid !== undefined) {
    parentPort?.postMessage(program.pid);
    Atomics.wait(released, 0, 0);
  }
}
