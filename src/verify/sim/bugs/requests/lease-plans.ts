/** The plans in which a bug in read leases is likely to show. A stale read needs a reader that comes within a short time. */
import type { Plan } from '../../plan.js';

const READER_PAUSE_MS_MAX = 100;

/** The lease ends before an election can begin. */
export function readsUnderShortLease(plan: Plan): boolean {
  return readsOften(plan) && !hasLongLease(plan);
}

/** Only the promises keep an election from taking place during the lease. */
export function readsUnderLongLease(plan: Plan): boolean {
  return readsOften(plan) && hasLongLease(plan);
}

function readsOften({ workload }: Plan): boolean {
  return workload.readers > 0 && workload.pauseMsMax <= READER_PAUSE_MS_MAX;
}

function hasLongLease({ electionTimeoutTicks, leaseMs = 0, tickMs }: Plan): boolean {
  return leaseMs > electionTimeoutTicks * tickMs;
}
