/** Answers reads from this replica's store, once it is known to be current enough for them. */

import type { Reply } from '../../../../base/resp/reply.js';
import type { ReadCommand } from '../../../store/command.js';
import { isLongRead, needsStoreAlone } from '../../../store/long-commands.js';
import type { LongTask } from '../../../store/long-task.js';
import { guardTask, requestFailed } from '../../../store/request-bugs.js';
import type { ClockEntries } from './clock-entries.js';
import type { Read } from './linearizable-reads.js';
import type { RaftParts } from './raft-parts.js';
import type { SharedMachine } from './shared-machine.js';

export class StoreReads {
  constructor(
    private readonly parts: RaftParts,
    private readonly machine: SharedMachine,
    private readonly clockEntries: ClockEntries,
  ) {}

  /** Whether a lease proves that the store has every write and every expiry that a read must see now. */
  get isCurrentUnderLease(): boolean {
    const { clockEntries } = this;
    const { core, store } = this.parts;
    if (store.lastApplied < core.commitIndex) return false;
    if (core.hasLease) return clockEntries.expireBy() === 'done';
    const leaderWallMs = core.leaderWallMsUnderLease;
    return leaderWallMs !== null && clockEntries.isNoneDueBy(leaderWallMs);
  }

  /** The short reads of a batch see the same entries, so they share one reading of the clock. */
  answerAll(reads: readonly Read[]): void {
    const { machine, shownMs } = this;
    for (const read of reads) {
      if (isLongRead(read.command)) this.answerLong(read);
      else if (machine.isWhole) read.answer(this.replyTo(read.command, shownMs));
      else machine.use(() => this.answerAll([read]));
    }
  }

  private answerLong({ answer, command }: Read): void {
    const begin = (): LongTask<Reply> => this.parts.store.readLong(command, this.shownMs);
    const guarded = (): LongTask<Reply> => guardTask(begin, (error) => this.readFailed(command, error));
    if (needsStoreAlone(command)) this.machine.runAlone(guarded, answer);
    else this.machine.run(guarded, answer);
  }

  private replyTo(command: ReadCommand, shownMs: number): Reply {
    try {
      return this.parts.store.read(command, shownMs, this.parts.host.random);
    } catch (error) {
      return this.readFailed(command, error);
    }
  }

  private readFailed({ arguments: [name = ''] }: ReadCommand, error: unknown): Reply {
    return requestFailed(this.parts.host.log, name, error);
  }

  /**
   * The clock affects the reply to TTL, but never which keys exist. That depends on the log alone, so a key
   * that is due but not yet expired in the log is still visible. A linearizable read has waited for that entry.
   */
  private get shownMs(): number {
    const { clock, core, host, store } = this.parts;
    const nowMs = core.role === 'leader' ? clock.nowMs() : host.wallMs();
    return Math.min(nowMs, store.nextExpiryMs - 1);
  }
}
