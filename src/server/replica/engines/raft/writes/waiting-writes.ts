/**
 * A bounded queue of writes that cannot be sent yet, because no leader is known or it is transferring
 * leadership.
 */
import { noLeaderFound, tooManyWaiting } from '../../../contract/error-replies.js';
import type { WriteBatch } from './write-batch.js';

const WAITING_WRITES_MAX = 100_000;
const WAITING_BYTES_MAX = 64 * 1024 * 1024;

export class WaitingWrites {
  private batches: WriteBatch[] = [];
  private count = 0;
  private bytes = 0;

  constructor(private readonly timeoutMs: number) {}

  get isEmpty(): boolean {
    return this.count === 0;
  }

  add(batch: WriteBatch): void {
    if (this.count >= WAITING_WRITES_MAX || this.bytes > WAITING_BYTES_MAX) {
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

  expire(nowMs: number): void {
    if (this.batches.every(({ waiters }) => nowMs - waiters.startedMs < this.timeoutMs)) return;
    for (const batch of this.takeAll()) {
      const waitedMs = nowMs - batch.waiters.startedMs;
      if (waitedMs < this.timeoutMs) this.add(batch);
      else batch.answerAll(noLeaderFound(waitedMs));
    }
  }
}
