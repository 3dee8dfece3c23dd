/**
 * Which of a node's writes may have taken effect, so that no earlier one is sent again behind them. Numbers are the order of arrival.
 *
 * Only the writes of one connection have an order. That matters for a script that has only read: it may have no receipt although the
 * writes around it have, and it can run again unless its own connection has written since.
 */
import type { Requester } from '../../../../store/command.js';
import type { WriteBatch } from './write-batch.js';

export class DoneWrites {
  private latest = -1;
  /** The latest number that counts for every connection. */
  private latestOfAny = -1;
  private readonly latestOf = new WeakMap<Requester, number>();

  /** The write at this place in the batch may have taken effect. */
  note({ first, waiters }: WriteBatch, at: number): void {
    const number = first + at;
    const requester = waiters.requesterOf?.(number);
    this.latest = Math.max(this.latest, number);
    if (requester !== undefined && number > (this.latestOf.get(requester) ?? -1))
      this.latestOf.set(requester, number);
  }

  /** Writes of any connection may take effect from this number on. */
  noteAny(number: number): void {
    this.latest = Math.max(this.latest, number);
    this.latestOfAny = Math.max(this.latestOfAny, number);
  }

  hasOvertaken({ count, first, requester }: WriteBatch): boolean {
    if (first >= this.latest) return false;
    if (count > 1 || requester === undefined) return true;
    return first < Math.max(this.latestOfAny, this.latestOf.get(requester) ?? -1);
  }
}
