/** Tells whether the machine has restarted since a file was written, and so whether unsynced writes may be gone. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { attempt } from '../../../base/errors/user-error.js';

const SYSCTL_MS_MAX = 10_000;

let known: string | null | undefined;

/** Null if the system has none. Every torn end of a log is then treated as a loss. */
export function readBootId(): string | null {
  if (known === undefined) known = attempt(ask)?.trim() || null;
  return known;
}

function ask(): string {
  return process.platform === 'darwin'
    ? askSysctl()
    : readFileSync('/proc/sys/kernel/random/boot_id', 'utf8');
}

/** Throws if the program fails or does not answer in time. */
export function askSysctl(program = '/usr/sbin/sysctl', timeout = SYSCTL_MS_MAX): string {
  const options = { encoding: 'utf8', stdio: 'pipe', timeout, killSignal: 'SIGKILL' } as const;
  return execFileSync(program, ['-n', 'kern.bootsessionuuid'], options);
}
