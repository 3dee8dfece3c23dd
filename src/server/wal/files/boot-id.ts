/** Tells whether the machine has restarted since a file was written, and so whether unsynced writes may be gone. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

let known: string | null | undefined;

/** Null if the system has none. Every torn end of a log is then treated as a loss. */
export function readBootId(): string | null {
  if (known === undefined) known = ask();
  return known;
}

function ask(): string | null {
  try {
    const text =
      process.platform === 'darwin'
        ? execFileSync('/usr/sbin/sysctl', ['-n', 'kern.bootsessionuuid'], {
            encoding: 'utf8',
            stdio: 'pipe',
          })
        : readFileSync('/proc/sys/kernel/random/boot_id', 'utf8');
    return text.trim() || null;
  } catch {
    return null;
  }
}
