/**
 * The machine, shared by entries, reads and long tasks. An entry that changes very many keys is applied in several
 * turns. Until it is done, the machine is between two entries, and everything else has to wait.
 */

import type { Reply } from '../../../base/resp/reply.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { LogEntry } from '../../../protocols/consensus/types.js';
import { setsClock } from '../../store/codec/command-codec.js';
import { mayWriteLong } from '../../store/long-commands.js';
import type { LongTask } from '../../store/long-task.js';
import type { Store } from '../../store/store.js';
import type { Host } from '../host.js';
import { LongTasks } from '../long-tasks.js';

/** Smaller entries never take long, unless they set the clock back or change many elements of a collection. */
const LONG_ENTRY_BYTES_MIN = 16 * 1024;

export class SharedMachine {
  private unfinished: LongTask<Reply> | null = null;
  private unfinishedIndex = 0;
  private waiting: (() => void)[] = [];
  private readonly longTasks: LongTasks;

  constructor(
    private readonly store: Store,
    host: Pick<Host, 'defer' | 'nowMs'>,
  ) {
    this.longTasks = new LongTasks(host, () => this.isWhole);
  }

  /** Whether no entry is partly applied. */
  get isWhole(): boolean {
    return this.unfinished === null;
  }

  /** Applies an entry and returns its reply; undefined if it must be called again to continue. */
  apply(entry: LogEntry): Reply | undefined {
    const { bytes, dataBytes, end, index } = entry;
    invariant(this.isWhole || index === this.unfinishedIndex, 'an entry interrupts a partly applied one');
    const start = end - dataBytes;
    const isShort = dataBytes < LONG_ENTRY_BYTES_MIN && !setsClock(bytes, start);
    if (isShort && !mayWriteLong(bytes, start)) return this.store.apply(index, bytes, start, end);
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

  /** A snapshot replaced the machine, and with it the entry that was being applied. */
  replaced(): void {
    this.release();
  }

  private release(): void {
    const { waiting } = this;
    this.unfinished = null;
    this.waiting = [];
    for (const action of waiting) action();
  }
}
