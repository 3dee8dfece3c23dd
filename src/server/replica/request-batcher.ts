/** Batches requests for engines without a commit index, which count their answers instead. */
import { Batcher } from './batcher.js';

/** Each request is the function that starts it. */
export class RequestBatcher extends Batcher<() => void> {
  private unanswered = 0;

  /** A request that was started has its answer. */
  answered(): void {
    this.unanswered -= 1;
  }

  /** Starts the queued requests if they are due. Call it once everything that has arrived is handled. */
  startDue(): void {
    const due = this.takeDue(this.unanswered);
    if (due.length === 0) return;
    this.unanswered += due.length;
    this.started(this.unanswered);
    for (const start of due) start();
  }
}
