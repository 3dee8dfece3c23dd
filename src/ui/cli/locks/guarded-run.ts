/** Runs a command for no longer than a lock is held. */

import { constants } from 'node:os';
import { UserError } from '../../../base/errors/user-error.js';
import type { ProgramOrder } from '../../../base/process/program-thread.js';
import { runProgram } from '../../../base/process/run-program.js';
import { GRACE_MS, machineTimeMs, type Supervisor } from '../../../base/process/supervisor.js';
import { type HeldLock, LEASE_SHARE_LEFT_AT_LOSS } from '../../../cluster/api/locks.js';

const ORDER_INTERVAL_MS_MAX = 1000;

export class GuardedRun {
  /** At SIGKILL, so much of the lease is left. SIGTERM comes as long before that. */
  private readonly marginMs: number;
  private killAtMs = 0;
  /** Whether the loss of the lock found anything to end. */
  private ending: Promise<boolean> | null = null;

  constructor(
    private readonly lock: HeldLock,
    ttlMs: number,
    private readonly supervisor: Supervisor,
  ) {
    this.marginMs = (ttlMs * LEASE_SHARE_LEFT_AT_LOSS) / 2;
  }

  /** Returns the exit code of the command. Throws LOCK_LOST if it had to be ended. */
  async run(program: Omit<ProgramOrder, 'environment'>): Promise<number> {
    const { lock, supervisor } = this;
    lock.check();
    if (lock.lost.aborted) throw this.lost('The command was not started.');
    const environment = { ...process.env, CONCLAVE_FENCING_TOKEN: String(lock.token) };
    this.instructGuard();
    const timer = setInterval(() => this.instructGuard(), Math.min(this.marginMs / 2, ORDER_INTERVAL_MS_MAX));
    try {
      const { exitCode } = await runProgram({ ...program, environment }, supervisor, {
        started: () => (lock.lost.aborted ? this.end() : lock.lost.addEventListener('abort', this.end)),
        graceMs: () => this.graceMs(),
      });
      const wasKilledByGuard =
        exitCode === 128 + constants.signals.SIGKILL && machineTimeMs() >= this.killAtMs;
      if ((await this.ending) || wasKilledByGuard) throw this.lost('The command was ended.');
      return exitCode;
    } finally {
      clearInterval(timer);
      lock.lost.removeEventListener('abort', this.end);
    }
  }

  private readonly end = (): void => {
    this.ending = this.supervisor.end(this.graceMs());
  };

  /** If nothing remains, the lock already belongs to another. */
  private graceMs(): number {
    const remainingMs = this.lock.remainingMs();
    return Math.min(this.marginMs, remainingMs === 0 ? GRACE_MS : remainingMs - this.marginMs);
  }

  private instructGuard(): void {
    const { lock } = this;
    // The clock is read first, so that a pause between the two readings makes the time earlier, not later.
    if (!lock.lost.aborted) this.killAtMs = machineTimeMs() + lock.remainingMs() - this.marginMs;
    this.supervisor.killAt(this.killAtMs);
  }

  private lost(effect: string): UserError {
    this.lock.check();
    const { reason } = this.lock.lost;
    return new UserError(
      'LOCK_LOST',
      `${reason instanceof Error ? reason.message : 'The lock is lost: its lease was not renewed in time.'} ${effect}`,
      'Unless it was broken, see "conclave status". A longer --ttl outlasts longer failures and pauses.',
    );
  }
}
