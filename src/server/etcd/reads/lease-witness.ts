/** Asks etcd about the leases of keys that a command has found expired, and turns the verdicts into the fate of the command. */

import type { ErrorReply } from '../../../base/resp/reply.js';
import { METHODS } from '../../../contracts/etcd/messages.js';
import { wrongClock } from '../error-replies.js';
import type { ExpiryClock } from '../expiry/expiry-clock.js';
import type { Version } from '../expiry/lease-deadlines.js';
import { expiryOf } from '../keys/lease-ids.js';
import { type RangePages, resultOf } from './range-pages.js';

const CALLS_MAX = 64;

export class LeaseWitness {
  constructor(
    private readonly pages: Pick<RangePages, 'call'>,
    private readonly clock: ExpiryClock,
  ) {}

  /** Resolves to the error for the command, or to how long it may still have to wait. That is 0 if all keys have expired. */
  confirm(unproven: readonly Version[], isWrite: boolean): Promise<ErrorReply | number> {
    // What holds for the newest key of a lease holds for the older ones.
    const sorted = unproven.toSorted((one, other) => one.modRevision - other.modRevision);
    const newest = [...new Map(sorted.map((version) => [version.lease, version])).values()];
    return resultOf(async () => {
      let waitMs = 0;
      while (newest.length > 0)
        waitMs = Math.max(
          waitMs,
          ...(await Promise.all(newest.splice(-CALLS_MAX).map((one) => this.ask(one, isWrite)))),
        );
      return waitMs;
    });
  }

  private async ask(version: Version, isWrite: boolean): Promise<number> {
    const { clock } = this;
    const times = await this.pages.call(METHODS.leaseTimeToLive, { id: version.lease });
    // A deposed leader lacks the newest leases, so only the absence of the key would be proof.
    if (times.grantedSeconds === 0) return Number(isWrite);
    clock.deadlines.noteReading(version, times);
    const verdict = clock.judge(version, times.grantedSeconds, isWrite);
    const leftMs = clock.deadlines.leftMs(version);
    if (verdict === 'pending') return Math.max(1, leftMs);
    if (verdict === 'disputed') {
      const aheadMs = clock.nowMs() + leftMs - Number(expiryOf(version.lease));
      throw wrongClock(aheadMs, 'the lease that etcd keeps for a key of this command');
    }
    if (isWrite) clock.deadlines.noteExpired(version);
    return 0;
  }
}
