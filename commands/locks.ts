/** `conclave locks`. */
import { string } from '@oclif/core/args';
import { boolean } from '@oclif/core/flags';
import { UserError, usageError } from '../src/base/errors/user-error.js';
import { LOCKS_LISTED_MAX } from '../src/base/resp/lock-limits.js';
import type { BinaryString } from '../src/base/resp/reply.js';
import { toJsonField } from '../src/base/text/binary-text.js';
import { toPrintable } from '../src/base/text/printable.js';
import { lockNameOf } from '../src/cluster/api/lock-checks.js';
import { type Access, withKeys } from '../src/ui/cli/cluster-access.js';
import { ACCEPTS_YES } from '../src/ui/cli/flags/ignored-flags.js';
import { KeyCommand } from '../src/ui/cli/keys/key-flags.js';
import { formatLocks, lockToJson } from '../src/ui/cli/locks/lock-text.js';

export default class Locks extends KeyCommand {
  static override summary = 'List locks with their holders and waiters, or break one.';
  static override description =
    `Lists elections too. An owner begins with the host and the process that asked for the lock.

--break hands the lock to the next waiter at once. The former holder finds out at its next renewal, so for a moment both may be at work; only its fenced writes are refused at once. Exits with code 1 if no one holds the lock.`;
  static override examples = [
    '<%= config.bin %> locks',
    '<%= config.bin %> locks deploy --json',
    '<%= config.bin %> locks --break deploy',
  ];

  static override args = {
    name: string({ ignoreStdin: true, description: 'Name of one lock (default: all).' }),
  };

  static override flags = {
    break: boolean({ description: 'Take the lock from its holder.' }),
    ...ACCEPTS_YES,
  };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Locks);
    this.isHarmless = flags.break === undefined;
    const name = args.name === undefined ? null : lockNameOf(args.name);
    if (flags.break) {
      if (name !== null) return this.breakLock(await this.access(flags), name);
      throw usageError(
        'USAGE',
        '--break needs the name of a lock.',
        'Example: conclave locks --break deploy',
      );
    }
    const found = await withKeys(await this.access(flags), async ({ locks }) =>
      name === null ? locks.list() : [await locks.info(name)],
    );
    this.print(found.length === 0 ? 'No lock is held.\n' : formatLocks(found));
    const complete = found.length < LOCKS_LISTED_MAX;
    if (!complete)
      this.warnOfCut(
        `These are the first ${found.length} locks, and there may be more. For another: conclave locks NAME`,
      );
    return { locks: found.map(lockToJson), complete };
  }

  private async breakLock(access: Access, name: BinaryString): Promise<unknown> {
    const token = await withKeys(access, ({ locks }) => locks.break(name));
    if (token === null) {
      throw new UserError(
        'LOCK_NOT_HELD',
        `No one holds the lock ${toPrintable(name)}.`,
        'To list all: conclave locks',
      );
    }
    this.print(`Broke the lock ${toPrintable(name)}, which had the token ${token}.\n`);
    return { ...toJsonField('name', name), token, broken: true };
  }
}
