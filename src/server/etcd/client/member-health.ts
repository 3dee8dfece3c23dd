/**
 * Whether the member behind one endpoint serves. Only a call that needs a majority and the database shows that it does: a member
 * that is cut off, or is being defragmented, still answers pings and lists the members.
 */
import type { Health } from '../../../contracts/report/etcd-report.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import { Backoff } from './backoff.js';

const PAUSE_MS_MIN = 250;
const PAUSE_MS_MAX = 8000;

export class MemberHealth {
  state: Health = 'unknown';
  /** Grows with each failure and each new connection. A call that was sent in an earlier epoch says nothing about the present. */
  epoch = 0;
  /** When the member last served a call, in monotonic milliseconds. */
  servedMs = Number.NEGATIVE_INFINITY;
  /** The shorter time of its last two checks, because a single one may have met an election or a large write. */
  checkMs = 0;
  lastCheckMs = 0;
  /** A success does not reset the backoff, so a member that keeps relapsing stays out for longer. */
  private readonly backoff = new Backoff(PAUSE_MS_MIN, PAUSE_MS_MAX);

  /** When a failing member is due for its next check. */
  get retryMs(): number {
    return this.backoff.dueMs;
  }

  served(epoch: number, nowMs: number): void {
    if (!this.isCurrent(epoch)) return;
    this.state = 'healthy';
    this.servedMs = nowMs;
  }

  checked(tookMs: number): void {
    this.checkMs = Math.min(this.lastCheckMs, tookMs);
    this.lastCheckMs = tookMs;
  }

  failed(epoch: number, nowMs: number): void {
    if (!this.isCurrent(epoch)) return;
    this.state = 'failing';
    this.epoch += 1;
    this.backoff.pause(nowMs);
  }

  /** The member has refused a check. Writes must reach it again, or their clients would never learn the reason. */
  refused(epoch: number): void {
    if (this.isCurrent(epoch)) this.state = 'unknown';
  }

  /** Takes a sign that is too weak to call the member failing, such as a late status. */
  doubt(): void {
    if (this.state === 'healthy') this.state = 'unknown';
  }

  /** Makes the next check due at once. */
  retryNow(): void {
    this.backoff.reset();
  }

  /** Another server may answer now. A new connection does not clear a failure, but makes the next check due. */
  reconnected(): void {
    this.doubt();
    this.epoch += 1;
    this.backoff.reset();
  }

  private isCurrent(epoch: number): boolean {
    invariant(epoch <= this.epoch, 'a call was sent in an epoch that its member has not reached');
    return epoch === this.epoch;
  }
}
