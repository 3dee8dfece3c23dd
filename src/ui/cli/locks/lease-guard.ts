/**
 * Kills a command that runs under a lock if conclave cannot: because it was killed, or is suspended while the lease runs out. The
 * guard is a process in a session of its own, so neither Ctrl-Z nor a signal to the process group reaches it.
 */
import { spawn } from 'node:child_process';
import { UserError } from '../../../base/errors/user-error.js';
import { builtFile } from '../../../base/system/built-file.js';

export interface GuardOrder {
  /** See `ProcessFamily`. */
  readonly mark: string;
  /** Null while the command is not running. */
  readonly pid: number | null;
  /** By `machineTimeMs`. Unlike a duration, it stays right if the order is late. */
  readonly killAtMs: number;
}

/** Monotonic, and the same in all processes. */
export function machineTimeMs(): number {
  return Number(process.hrtime.bigint() / 1_000_000n);
}

export class LeaseGuard {
  /** Rejects if the guard cannot start. */
  readonly ready: Promise<void>;
  private readonly child = spawn(process.execPath, [builtFile('cli', 'guard-process.js')], {
    detached: true,
    stdio: ['pipe', 'pipe', 'inherit'],
    cwd: '/',
    env: {},
  });

  constructor() {
    this.ready = new Promise((resolve, reject) => {
      const fail = (): void =>
        reject(
          new UserError(
            'NO_GUARD',
            'conclave cannot start the process that watches the lease.',
            'End other processes, and try again.',
          ),
        );
      this.child.on('error', fail).on('exit', fail);
      this.child.stdin.on('error', () => undefined);
      this.child.stdout.once('data', () => resolve());
    });
  }

  /** Replaces the earlier order. */
  order(order: GuardOrder): void {
    this.child.stdin.write(`${JSON.stringify(order)}\n`);
  }

  dismiss(): void {
    this.child.kill('SIGKILL');
  }
}
