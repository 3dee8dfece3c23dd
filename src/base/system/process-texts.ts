/**
 * The command line and the environment of a process, from Linux's /proc. Both are empty for a moment while the process starts a
 * program, even after spawning has returned, so a search for either would overlook it. These functions wait for that moment to pass.
 * They throw if the process has ended, or belongs to another user.
 */
import { existsSync, readFileSync } from 'node:fs';

const STARTING_MS_MAX = 1000;

/** Only a process that is starting has a program but no command line; threads of the kernel and ended processes have neither. */
export function commandLineOf(pid: number): string {
  const deadline = performance.now() + STARTING_MS_MAX;
  for (;;) {
    const line = readFileSync(`/proc/${pid}/cmdline`, 'utf8');
    if (line !== '' || !existsSync(`/proc/${pid}/exe`) || performance.now() >= deadline) return line;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
  }
}

/** An environment may really be empty. The kernel sets it together with the command line, so that shows when to look again. */
export function environmentOf(pid: number): string {
  const read = (): string => readFileSync(`/proc/${pid}/environ`, 'latin1');
  return read() || (commandLineOf(pid) && read());
}
