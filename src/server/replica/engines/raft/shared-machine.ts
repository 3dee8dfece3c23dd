/**
 * The machine, shared by entries, reads and long tasks. An entry that changes very many keys is applied in several
 * turns. Until it is done, the machine is between two entries, and everything else has to wait. The same holds during a
 * long read that cannot use a frozen copy.
 */

import type { Reply } from '../../../../base/resp/reply.js';
import { invariant } from '../../../../protocols/consensus/invariant.js';
import type { LogEntry } from '../../../../protocols/consensus/types.js';
import { mayWriteLong } from '../../../store/long-commands.js';
import type { LongTask } from '../../../store/long-task.js';
import type { Store } from '../../../store/store.js';
import type { Host } from '../../contract/host.js';
import { LongTasks } from '../../shared/long-tasks.js';

interface ExclusiveRead {
  readonly begin: () => LongTask<Reply>;
  /** Null before its first step. */
  task: LongTask<Reply> | null;
  reply?: Reply;
}

export class SharedMachine {
  private read: ExclusiveRead | null = null;
  private unfinished: LongTask<Reply> | null = null;
  private unfinishedIndex = 0;
  private waiting: (() => void)[] = [];
  private readonly longTasks: LongTasks;

  constructor(
    private readonly store: Store,
    host: Pick<Host, 'defer' | 'nowMs' | 'workContinues'>,
  ) {
    this.longTasks = new LongTasks(host, () => this.isWhole);
  }

  /** Whether no entry is partly applied, and no read has the machine to itself. */
  get isWhole(): boolean {
    return this.unfinished === null && this.read === null;
  }

  /** Applies an entry and returns its reply; undefined if it must be called again to continue. */
  apply(entry: LogEntry): Reply | undefined {
    if (this.read !== null) {
      // The time for applying entries is best spent on what holds them up.
      this.continueRead(this.read);
      return undefined;
    }
    const { bytes, dataBytes, end, index } = entry;
    invariant(this.isWhole || index === this.unfinishedIndex, 'an entry interrupts a partly applied one');
    const start = end - dataBytes;
    if (!mayWriteLong(bytes, start, end)) return this.store.apply(index, bytes, start, end);
    this.unfinishedIndex = index;
    this.unfinished ??= this.store.applyLong(index, entry.data);
    const step = this.unfinished.next();
    if (step.done !== true) return undefined;
    this.release();
    return step.value;
  }

  /** Runs a short action on the machine, at once if possible. */
  use(action: () => void): void {
    if (this.isWhole) action();
    else this.waiting.push(action);
  }

  /** Runs a task that reads a frozen copy of the machine: see `LongTasks`. */
  run<Result>(begin: () => LongTask<Result>, done: (result: Result) => void): void {
    this.longTasks.add(begin, done);
  }

  /** Like `run`, for a read that looks up keys between its pauses. Entries and other reads wait until it ends. */
  runAlone(begin: () => LongTask<Reply>, done: (reply: Reply) => void): void {
    this.run(() => this.readAlone({ begin, task: null }), done);
  }

  /** A snapshot replaced the machine, and with it the entry that was being applied. An exclusive read begins again. */
  replaced(): void {
    if (this.read === null) this.release();
    else this.read.task = null;
  }

  private *readAlone(read: ExclusiveRead): LongTask<Reply> {
    this.read = read;
    for (this.continueRead(read); read.reply === undefined;) {
      yield;
      if (read.reply === undefined) this.continueRead(read);
    }
    return read.reply;
  }

  private continueRead(read: ExclusiveRead): void {
    read.task ??= read.begin();
    const step = read.task.next();
    if (step.done !== true) return;
    read.reply = step.value;
    this.read = null;
    this.release();
  }

  private release(): void {
    const { waiting } = this;
    this.unfinished = null;
    this.waiting = [];
    for (const action of waiting) action();
  }
}
