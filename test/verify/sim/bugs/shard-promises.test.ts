/** The promises behind a read lease belong to each group, so the bug that forgets them must show in a shard, too. */
import { expect, it } from 'vitest';
import { leasePromiseForgotten } from '../../../../src/verify/sim/bugs/requests/lease-promise-forgotten.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { Plan } from '../../../../src/verify/sim/plan.js';

const sharding = { shards: 3, replicas: 3 };
const drawn = drawPlan(1, { sharding, nodeCount: 3, faults: [], workload: 'strings', durationMs: 1_600 });

/** Each node leads one shard. n1 is cut off, and its slow ticks keep it from stepping down. The others restart long before its lease ends. */
const plan: Plan = {
  ...drawn,
  // A read waits for the writes of its node, so in this run n1 must have none to the key when it is cut off.
  seed: 8,
  tickMs: 20,
  heartbeatTicks: 1,
  electionTimeoutTicks: 10,
  leaseMs: 1_000,
  latency: { minMs: 0.1, maxMs: 0.5 },
  snapshotLogBytes: 1_000_000,
  messageBytesMax: 100_000,
  workload: { ...drawn.workload, sessions: 6, readers: 3, keys: 1, readerPatienceMs: 20, pauseMsMax: 20 },
  faults: [
    { name: 'clock-drift', atMs: 990, untilMs: 1_600, target: ['n1'], amount: 0.25 },
    { name: 'partition', atMs: 1_000, untilMs: 1_600, target: ['n1'], amount: 0 },
    { name: 'crash', atMs: 1_001, untilMs: 1_002, target: ['n2', 'n3'], amount: 0 },
  ],
};

it('a node that votes in a shard right after its restart causes a stale read', async () => {
  expect((await simulate(plan)).violation).toBeNull();
  const { violation } = await simulate(plan, { sabotage: leasePromiseForgotten });
  expect(violation?.invariant).toBe('linearizability');
});
