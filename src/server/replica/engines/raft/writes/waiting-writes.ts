/**
 * A bounded queue of writes that cannot be sent yet, because no leader is known or it is transferring
 * leadership.
 */

import type { Excuses } from '../../../../../base/progress/timeouts.js';
import { noLeaderFound, tooManyWaiting } from '../../../contract/error-replies.js';
import { hasTimedOut, type TimeoutHost } from '../../../contract/timeouts.js';
import type { WriteBatch } from './write-batch.js';

const WAITING_WRITES_MAX = 100_000;
const WAITING_BYTES_MAX = 64 * 1024 * 1024;

export class WaitingWrites {
  private batches: WriteBatch[] = [];
  private count = 0;
  private bytes = 0;

  constructor(
    private readonly timeoutMs: number,
    private readonly bytesMax = WAITING_BYTES_MAX,
    private readonly writesMax = WAITING_WRITES_MAX,
  ) {}

  get isEmpty(): boolean {
    return this.count === 0;
  }

  add(batch: WriteBatch): void {
    if (this.count >= this.writesMax || this.bytes > this.bytesMax) {
      batch.answerAll(tooManyWaiting());
      return;
    }
    this.batches.push(batch);
    this.count += batch.count;
    this.bytes += batch.end - batch.start;
  }

  /** Removes and returns all writes, in order of arrival. */
  takeAll(): readonly WriteBatch[] {
    const taken = this.batches.sort((a, b) => a.first - b.first);
    this.batches = [];
    this.count = 0;
    this.bytes = 0;
    return taken;
  }

  expire(host: TimeoutHost, excuses?: Excuses): void {
    const isOver = ({ waiters }: WriteBatch): boolean =>
      hasTimedOut(host, waiters.startedMs, this.timeoutMs, excuses);
    if (!this.batches.some(isOver)) return;
    for (const batch of this.takeAll()) {
      if (isOver(batch)) batch.answerAll(noLeaderFound(host.nowMs() - batch.waiters.startedMs));
      else this.add(batch);
    }
  }
}
