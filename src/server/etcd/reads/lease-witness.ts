/**
 * Decides on keys whose expiry is disputed (see `ExpiryClock.isDisputed`). etcd counts the time that a lease has left on its own leader,
 * so a lease that is about to end proves the expiry whatever the clocks say. One with more time left proves nothing, because an election
 * may have prolonged it, so the command is refused.
 */

import { METHODS } from '../../../contracts/etcd/messages.js';
import { wrongClock } from '../error-replies.js';
import type { ExpiryClock, LeaseWitness } from '../expiry/expiry-clock.js';
import { expiryOf, MARGIN_SECONDS } from '../keys/lease-ids.js';
import { type RangePages, resultOf } from './range-pages.js';

export function leaseWitness(pages: Pick<RangePages, 'call'>, clock: ExpiryClock): LeaseWitness {
  return (disputed) =>
    resultOf(async () => {
      for (const id of new Set(disputed.map(([, { lease }]) => lease))) {
        const { grantedSeconds, ttlSeconds } = await pages.call(METHODS.leaseTimeToLive, { id });
        // While the leader changes, etcd reports centuries. One more second allows for the time that the grant has taken.
        const leftSeconds = Math.min(ttlSeconds, grantedSeconds) - MARGIN_SECONDS;
        const aheadMs = clock.nowMs() + 1000 * leftSeconds - (expiryOf(id) ?? 0);
        if (leftSeconds > 1) throw wrongClock(aheadMs, 'the lease that etcd keeps for a key of this command');
      }
      for (const [name, version] of disputed) clock.noteExpired(name, version);
      return null;
    });
}
