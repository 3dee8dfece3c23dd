/** The clients of a run that compete for locks. */
import type { Random } from '../../../base/random/random.js';

export interface LockPlan {
  readonly contenders: number;
  readonly locks: number;
  readonly ttlMs: number;
}

export function drawLockPlan(random: Random): LockPlan {
  return {
    contenders: random.integer(2, 4),
    locks: random.pick([1, 1, 2]),
    ttlMs: random.pick([150, 400, 1_000]),
  };
}
