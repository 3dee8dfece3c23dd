/**
 * Runs work that would stop a node for too long in slices, one task after the other. Between the slices, the
 * node handles everything else.
 */
import type { LongTask } from '../../store/long-task.js';
import type { Host } from '../contract/host.js';
import { Queue } from './queue.js';

const SLICE_MS = 5;

export class LongTasks {
  /** Each works until the time is over, and returns whether its task is done. */
  private readonly waiting = new Queue<(untilMs: number) => boolean>();
  /** Tasks that follow each other closely share a slice, or thousands of short ones would make one long turn. */
  private untilMs = 0;
  private idleSinceMs = Number.NEGATIVE_INFINITY;

  /** No task begins while `mayBegin` returns false. */
  constructor(
    private readonly host: Pick<Host, 'defer' | 'nowMs' | 'workContinues'>,
    private readonly mayBegin: () => boolean,
  ) {}

  /**
   * Calls `begin` when it is the task's turn, and `done` with its result. A short task that does not have to
   * wait is done before this returns.
   */
  add<Result>(begin: () => LongTask<Result>, done: (result: Result) => void): void {
    let task: LongTask<Result> | null = null;
    const run = (untilMs: number): boolean => {
      if (task === null && !this.mayBegin()) return false;
      task ??= begin();
      for (let step = task.next(); ; step = task.next()) {
        if (step.done === true) {
          done(step.value);
          return true;
        }
        if (this.host.nowMs() >= untilMs) return false;
      }
    };
    this.waiting.push(run);
    if (this.waiting.size > 1) return;
    if (this.host.nowMs() - this.idleSinceMs >= SLICE_MS) this.runSlice();
    else this.continueSlice();
  }

  private readonly runSlice = (): void => {
    this.untilMs = this.host.nowMs() + SLICE_MS;
    this.continueSlice();
  };

  private continueSlice(): void {
    for (let first = this.waiting.first; first !== undefined; first = this.waiting.first) {
      if (this.host.nowMs() >= this.untilMs || !first(this.untilMs)) {
        this.host.workContinues?.();
        this.host.defer(this.runSlice);
        return;
      }
      this.waiting.shift();
    }
    this.idleSinceMs = this.host.nowMs();
  }
}
