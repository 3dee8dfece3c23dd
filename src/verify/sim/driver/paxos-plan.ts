/**
 * Draws the settings of the Paxos engine for a run. Small limits are used on purpose, because they are
 * reached often.
 */

import type { Random } from '../../../base/random/random.js';
import type { PaxosPlan } from '../plan.js';

export function drawPaxosPlan(random: Random): PaxosPlan {
  return {
    resendTicks: random.integer(2, 10),
    roundsMax: random.pick([3, 10, 100]),
    backoffTicksMax: random.pick([1, 4, 16]),
    waitingPerKeyMax: random.pick([1, 8, 64]),
    requestsMax: 64,
    preparesAhead: random.pick([false, true, true, true]),
    countersReserved: random.pick([2, 10, 1_000]),
    collectAfterTicks: random.pick([2, 10, 50]),
    collectedAtOnceMax: random.pick([1, 2, 8]),
  };
}
