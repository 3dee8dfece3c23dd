/** What `lock` and `elect` share: they wait for a lock, and run a command under it. */

import { once } from 'node:events';
import { custom } from '@oclif/core/flags';
import { errorMessage, UserError, usageError } from '../../../base/errors/user-error.js';
import { inheritedDescriptors } from '../../../base/process/inherited-descriptors.js';
import { runUnderLease } from '../../../base/process/leased-run.js';
import { checkCommand } from '../../../base/process/run-program.js';
import { Supervisor } from '../../../base/process/supervisor.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { toJsonField } from '../../../base/text/binary-text.js';
import { parseDuration, parseMoment } from '../../../base/text/duration.js';
import { toPrintable } from '../../../base/text/printable.js';
import { checkLease, lockBusy } from '../../../cluster/api/lock-checks.js';
import {
  type HeldLock,
  LEASE_MS_DEFAULT,
  LEASE_SHARE_LEFT_AT_LOSS,
  type Locks,
} from '../../../cluster/api/locks.js';
import { withKeys } from '../cluster-access.js';
import { processContext } from '../command-context.js';
import { reading } from '../flags/value-flags.js';
import { atFlag, KeyCommand, type KeyFlags } from '../keys/key-flags.js';

export const holdingFlags = {
  ...atFlag,
  ttl: custom<number>({ parse: reading((text) => checkLease(parseDuration(text))) })({
    description:
      'Length of the lease: if conclave is killed or cut off, the next one waits this long (default: 10s).',
    helpValue: 'TIME',
  }),
  wait: custom<number>({ parse: reading(parseMoment) })({
    description: 'Give up after this time; 0 only tries (default: no limit).',
    helpValue: 'TIME',
  }),
};

interface HoldingFlags extends KeyFlags {
  readonly ttl?: number | undefined;
  readonly wait?: number | undefined;
}

export abstract class HoldingCommand extends KeyCommand {
  /** Splits the arguments at `--`, which the parser drops. `command` is null if there is no `--`. */
  protected split(words: readonly string[]): {
    readonly own: readonly string[];
    readonly command: readonly string[] | null;
  } {
    const separator = this.argv.indexOf('--');
    if (separator < 0) return { own: words, command: null };
    const command = this.argv.slice(separator + 1);
    const own = words.slice(0, Math.max(0, words.length - command.length));
    if (own.length === 0) throw this.wrongUsage('The argument NAME is missing.');
    return { own, command };
  }

  protected wrongUsage(message: string): Error {
    return usageError('USAGE', message, `Example: conclave ${this.id} backup -- ./backup.sh --full`);
  }

  protected async hold(
    name: BinaryString,
    value: BinaryString | undefined,
    command: readonly string[],
    flags: HoldingFlags,
  ): Promise<void> {
    const { context } = this;
    const { ttl: ttlMs = LEASE_MS_DEFAULT, wait: waitMs } = flags;
    if (!context.ownsTerminal) {
      if (command.length === 0) return this.holdInSession(name, value, flags);
      throw usageError(
        'NEEDS_TERMINAL',
        `"${this.id}" cannot run a command here.`,
        'Run it in a shell, or leave out the command to hold the lock until Ctrl-C.',
      );
    }
    if (command.length === 0) throw this.wrongUsage('The command after "--" is missing.');
    checkCommand(command);
    const stdio = inheritedDescriptors();
    // Scripts and cron jobs stay silent while all is well.
    const onQueued = process.stderr.isTTY
      ? () => this.remark(`Waiting for ${toPrintable(name)}…\n`)
      : undefined;
    await withKeys(await this.access(flags), async ({ locks }) => {
      let supervisor: Supervisor | undefined;
      try {
        const [lock, ready] = await context.interruptible(async (signal) => {
          // It starts first, because that takes time which the lock should not be held for.
          supervisor = new Supervisor();
          await supervisor.ready;
          const granted = await locks.acquire(name, { ttlMs, value, waitMs, signal, onQueued });
          signal.throwIfAborted();
          if (granted === null) throw lockBusy(name, waitMs ?? 0);
          return [granted, supervisor] as const;
        });
        lock.check();
        if (lock.lost.aborted) throw lockLost(lock, 'The command was not started.');
        const environment = { ...process.env, CONCLAVE_FENCING_TOKEN: String(lock.token) };
        const marginMs = (ttlMs * LEASE_SHARE_LEFT_AT_LOSS) / 2;
        const exitCode = await runUnderLease({ command, environment, stdio }, ready, lock, marginMs);
        if (exitCode === null) throw lockLost(lock, 'The command was ended.');
        context.setExitCode(exitCode);
      } finally {
        supervisor?.dismiss();
        await context.interruptible(() => this.release(locks));
      }
    });
  }

  /** The work is done by now, so a failure only warns, and the exit code stays that of the command. */
  private async release(locks: Locks): Promise<void> {
    for (const failure of await locks.releaseAll())
      this.context.writeMessage(`Warning: ${errorMessage(failure)}\n`);
  }

  /** The REPL has no terminal to give to a command, so the user does the work, and Ctrl-C releases the lock. */
  private async holdInSession(
    name: BinaryString,
    value: BinaryString | undefined,
    flags: HoldingFlags,
  ): Promise<void> {
    const { ttl: ttlMs = LEASE_MS_DEFAULT, wait: waitMs } = flags;
    const onQueued = (): void => this.remark(`Waiting for ${toPrintable(name)}…\n`);
    // The session closes its own connections on Ctrl-C, before the lock could be released.
    const access = { ...(await this.access(flags)), context: processContext };
    return this.follow((signal) =>
      withKeys(access, async ({ locks }) => {
        try {
          const lock = await locks.acquire(name, { ttlMs, value, waitMs, signal, onQueued });
          if (lock === null) throw lockBusy(name, waitMs ?? 0);
          const { lost, token } = lock;
          if (this.jsonEnabled()) this.context.writeJson({ ...toJsonField('name', name), token });
          else
            this.print(`Holding ${toPrintable(name)} with the token ${token}. Press Ctrl-C to release it.\n`);
          if (!lost.aborted) await once(lost, 'abort', { signal });
          throw lost.reason;
        } catch (error) {
          if (!signal.aborted) throw error;
        } finally {
          await this.release(locks);
        }
      }),
    );
  }
}

function lockLost(lock: HeldLock, effect: string): UserError {
  lock.check();
  const { reason } = lock.lost;
  return new UserError(
    'LOCK_LOST',
    `${reason instanceof Error ? reason.message : 'The lock is lost: its lease was not renewed in time.'} ${effect}`,
    'Unless it was broken, see "conclave status". A longer --ttl outlasts longer failures and pauses.',
  );
}
