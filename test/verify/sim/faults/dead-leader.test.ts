/** With proof of a leader's death, neither its lease nor a timer delays the clients of the other nodes. */
import { expect, it } from 'vitest';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { Step } from '../../../../src/verify/sim/driver/steps.js';
import type { Plan, PlannedFault } from '../../../../src/verify/sim/plan.js';

/** Far longer than a message or a write takes, so that any wait for a tick shows. */
const TICK_MS = 100;
const LEASE_MS = 750;
const CRASHES = 5;
const PERIOD_MS = 3_010;

function planOf(): Plan {
  const drawn = drawPlan(1, { nodeCount: 3, faults: [], workload: 'strings' });
  const faults = Array.from({ length: CRASHES }, (_, place): PlannedFault => {
    const atMs = PERIOD_MS * (place + 1);
    return { name: 'crash', atMs, untilMs: atMs + 1_500, target: 'leader', amount: 0 };
  });
  return {
    ...drawn,
    durationMs: PERIOD_MS * (CRASHES + 1),
    tickMs: TICK_MS,
    heartbeatTicks: 2,
    electionTimeoutTicks: 10,
    leaseMs: LEASE_MS,
    idleHeartbeatMs: 3_000,
    proofMsMax: 0,
    requestTimeoutMs: 3_000,
    snapshotLogBytes: 1_000_000,
    messageBytesMax: 100_000,
    latency: { minMs: 0.01, maxMs: 0.05 },
    workload: { ...drawn.workload, sessions: 2, readers: 1, readerPatienceMs: 5_000, pauseMsMax: 100 },
    faults,
  };
}

/** The time from each crash until the first request that began after it has succeeded. */
async function failoversMs(plan: Plan): Promise<readonly number[]> {
  const took: number[] = [];
  const later = new Set<string>();
  let crashMs: number | null = null;
  const onStep = (step: Step): void => {
    if (step.type === 'process' && step.change === 'killed') crashMs = step.timeMs;
    if (crashMs === null) return;
    if (step.type === 'invoked') later.add(step.client);
    if (step.type !== 'completed' || !later.has(step.client)) return;
    if (step.reply === null || step.reply instanceof ErrorReply) return;
    took.push(step.timeMs - crashMs);
    crashMs = null;
    later.clear();
  };
  expect((await simulate(plan, { onStep })).violation).toBeNull();
  expect(took).toHaveLength(CRASHES);
  return took;
}

it('a failover waits for no tick, and for the lease only if a voter gets no proof', async () => {
  const took = await failoversMs(planOf());
  const withProof = took.filter((ms) => ms < LEASE_MS / 2);
  expect(withProof.length).toBeGreaterThan(0);
  expect(Math.max(...withProof)).toBeLessThan(TICK_MS / 4);
});
