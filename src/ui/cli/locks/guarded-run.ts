/** Runs a command for no longer than a lock is held. */

import { randomUUID } from 'node:crypto';
import { constants } from 'node:os';
import { UserError } from '../../../base/errors/user-error.js';
import { type HeldLock, LEASE_SHARE_LEFT_AT_LOSS } from '../../../cluster/api/locks.js';
import type { ProgramOrder } from '../run/program-thread.js';
import { runProgram } from '../run/run-program.js';
import { type LeaseGuard, machineTimeMs } from './lease-guard.js';
import { ProcessFamily } from './process-family.js';

/** From SIGTERM to SIGKILL, if the lock already belongs to another. */
const BROKEN_GRACE_MS = 1000;
const ORDER_INTERVAL_MS_MAX = 1000;
/** As shells report the signals 1 to 64. */
const SIGNAL_EXIT_CODES = { least: 129, most: 192 };

export class GuardedRun {
  private readonly mark = randomUUID();
  private readonly family = new ProcessFamily(this.mark);
  /** At SIGKILL, so much of the lease is left. SIGTERM comes as long before that. */
  private readonly marginMs: number;
  private pid: number | null = null;
  private killAtMs = 0;
  /** Whether the loss of the lock found anything to end. */
  private ending: Promise<boolean> | null = null;

  constructor(
    private readonly lock: HeldLock,
    ttlMs: number,
    private readonly guard: LeaseGuard,
  ) {
    this.marginMs = (ttlMs * LEASE_SHARE_LEFT_AT_LOSS) / 2;
  }

  /** Returns the exit code of the command. Throws LOCK_LOST if it had to be ended. */
  async run(program: Omit<ProgramOrder, 'environment'>): Promise<number> {
    const { lock } = this;
    lock.check();
    if (lock.lost.aborted) throw this.lost('The command was not started.');
    const environment = {
      ...process.env,
      CONCLAVE_FENCING_TOKEN: String(lock.token),
      // Under nested locks, a command carries the mark of each.
      CONCLAVE_LOCK_MARKS: `${process.env.CONCLAVE_LOCK_MARKS ?? ''} ${this.mark}`.trim(),
    };
    this.instructGuard();
    const timer = setInterval(() => this.instructGuard(), Math.min(this.marginMs / 2, ORDER_INTERVAL_MS_MAX));
    try {
      const started = (pid: number): void => this.started(pid);
      const { exitCode, interruption } = await runProgram({ ...program, environment }, started, {
        isGuarded: true,
      });
      const wasKilledByGuard =
        exitCode === 128 + constants.signals.SIGKILL && machineTimeMs() >= this.killAtMs;
      this.ended();
      if ((await this.ending) || wasKilledByGuard) throw this.lost('The command was ended.');
      // A shell that a signal has ended leaves its children at work, and they would go on without the lock.
      const isSignal = exitCode >= SIGNAL_EXIT_CODES.least && exitCode <= SIGNAL_EXIT_CODES.most;
      if (isSignal || interruption !== null) await this.family.end(this.graceMs());
      return exitCode;
    } finally {
      clearInterval(timer);
      lock.lost.removeEventListener('abort', this.end);
    }
  }

  private started(pid: number): void {
    this.pid = pid;
    this.family.add(pid);
    this.instructGuard();
    if (this.lock.lost.aborted) this.end();
    else this.lock.lost.addEventListener('abort', this.end);
  }

  private ended(): void {
    if (this.pid !== null) this.family.forget(this.pid);
    this.pid = null;
    this.instructGuard();
  }

  private readonly end = (): void => {
    this.ending = this.family.end(this.graceMs());
  };

  private graceMs(): number {
    const remainingMs = this.lock.remainingMs();
    return Math.min(this.marginMs, remainingMs === 0 ? BROKEN_GRACE_MS : remainingMs - this.marginMs);
  }

  private instructGuard(): void {
    const { lock, mark, pid } = this;
    // The clock is read first, so that a pause between the two readings makes the time earlier, not later.
    if (!lock.lost.aborted) this.killAtMs = machineTimeMs() + lock.remainingMs() - this.marginMs;
    this.guard.order({ mark, pid, killAtMs: this.killAtMs });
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
