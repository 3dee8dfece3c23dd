/**
 * Runs whose only faults imitate a slow or paused machine. No request may fail in them, so they get the timeouts and limits of real nodes:
 * the drawn ones are tight on purpose, and fail requests without any fault.
 */

import { Random } from '../../../base/random/random.js';
import type { PaxosPlan, Plan } from '../plan.js';

/** Without other faults to meet, slowness tests nothing unless it exceeds the timeouts. */
const FACTORS: readonly number[] = [1, 5, 20];

/** The ticks are coarser than those of real nodes, which saves steps. No plan with drawn settings has them. */
export const REAL_TIMES = {
  tickMs: 25,
  heartbeatTicks: 2,
  electionTimeoutTicks: 12,
  requestTimeoutMs: 3_000,
  messageBytesMax: 1_000_000,
  inflightMessagesMax: 2,
  latency: { minMs: 0.1, maxMs: 0.5 },
} satisfies Partial<Plan>;
const SNAPSHOT_LOG_BYTES = 64_000_000;
const PAXOS_SETTINGS = {
  resendTicks: 4,
  backoffTicksMax: 6,
  roundsMax: 1_000,
  waitingPerKeyMax: 10_000,
  requestsMax: 100_000,
} satisfies Partial<PaxosPlan>;

/** `chosen`: the kinds of faults that the user chose. Unless all are slowness, the plan stays as it is. */
export function withSlowness(plan: Plan, chosen: readonly string[] = []): Plan {
  if (chosen.length === 0 || !chosen.every(isSlowness)) return plan;
  const random = new Random(plan.seed, 'slowness');
  const faults = plan.faults.map((fault) => ({ ...fault, amount: fault.amount * random.pick(FACTORS) }));
  return { ...withRealTimes(plan), faults };
}

export function withRealTimes(plan: Plan): Plan {
  return {
    ...plan,
    ...REAL_TIMES,
    snapshotLogBytes: SNAPSHOT_LOG_BYTES,
    paxos: { ...plan.paxos, ...PAXOS_SETTINGS },
  };
}

/** This still holds once such a plan was saved or shrunk. */
export function hasOnlySlowness({ faults, tickMs }: Plan): boolean {
  return tickMs === REAL_TIMES.tickMs && faults.every(({ name }) => isSlowness(name));
}

function isSlowness(kind: string): boolean {
  return kind === 'machine-pause' || kind === 'slow-node';
}
