/** Runs a command for no longer than a lease lasts, even if conclave itself is killed or suspended. */

import { constants } from 'node:os';
import { type Deadline, deadlineIn, msUntil } from './deadline.js';
import type { ProgramOrder } from './program-thread.js';
import { runProgram } from './run-program.js';
import { GRACE_MS, type Supervisor } from './supervisor.js';

const ORDER_INTERVAL_MS_MAX = 1000;

interface Lease {
  readonly lost: AbortSignal;
  readonly countsSleep: boolean;
  remainingMs(): number;
}

/**
 * The exit code of the command, or null if it had to be ended. At SIGKILL, `marginMs` of the lease is left. SIGTERM comes as long
 * before that.
 */
export async function runUnderLease(
  order: ProgramOrder,
  supervisor: Supervisor,
  lease: Lease,
  marginMs: number,
): Promise<number | null> {
  let killAt: Deadline = [0];
  /** Whether the loss of the lease found anything to end. */
  let ending = Promise.resolve(false);
  const graceMs = (): number => {
    const remainingMs = lease.remainingMs();
    // If nothing remains, the lease already belongs to another.
    return Math.min(marginMs, remainingMs === 0 ? GRACE_MS : remainingMs - marginMs);
  };
  const end = (): void => {
    ending = supervisor.end(graceMs());
  };
  const instructGuard = (): void => {
    if (!lease.lost.aborted) killAt = deadlineIn(() => lease.remainingMs() - marginMs, lease.countsSleep);
    supervisor.killAt(killAt);
  };
  instructGuard();
  const timer = setInterval(instructGuard, Math.min(marginMs / 2, ORDER_INTERVAL_MS_MAX));
  try {
    const started = (): void => (lease.lost.aborted ? end() : lease.lost.addEventListener('abort', end));
    const { exitCode } = await runProgram(order, supervisor, { started, graceMs });
    const wasKilledByGuard = exitCode === 128 + constants.signals.SIGKILL && msUntil(killAt) <= 0;
    return (await ending) || wasKilledByGuard ? null : exitCode;
  } finally {
    clearInterval(timer);
    lease.lost.removeEventListener('abort', end);
  }
}
