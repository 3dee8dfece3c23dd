/** Random runs violate no invariant. A campaign has many more of them, from a fresh seed. */
import { expect, it } from 'vitest';
import { flagWords } from '../../../../src/ui/cli/sim/plan-flags.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import { CLASSIC } from '../../../../src/verify/sim/driver/draw-settings.js';
import type { PlanChoices } from '../../../../src/verify/sim/plan.js';
import { IS_CAMPAIGN, TEST_SEED } from '../../../seed.js';

const PROXIED = { keepsConnections: true, durationMs: 8_000 };
const SHARDED = { sharding: { shards: 4, replicas: 3 }, durationMs: 8_000 };

it.for<[name: string, choices: PlanChoices, runs: number, runsInCampaign: number]>([
  ['Raft with the defaults', { adaptiveHeartbeat: true, leaseReads: true }, 4, 80],
  ['Raft with those and a proxy', { ...PROXIED, adaptiveHeartbeat: true, leaseReads: true }, 1, 60],
  ['Paxos with a proxy', { ...PROXIED, engine: 'paxos' }, 1, 40],
  ['Raft', {}, 3, 60],
  ['Raft with read leases', { leaseReads: true }, 2, 40],
  ['Raft with the adaptive heartbeat', { adaptiveHeartbeat: true }, 1, 40],
  ['Raft without syncs', { adaptiveHeartbeat: true, leaseReads: true, noSync: true }, 1, 80],
  ['Raft with a proxy', { ...PROXIED, noSync: true }, 1, 60],
  ['Paxos', { engine: 'paxos' }, 1, 15],
  ['Raft with shards', SHARDED, 1, 20],
  [
    'Raft with shards and without syncs',
    { ...SHARDED, adaptiveHeartbeat: true, leaseReads: true, noSync: true },
    1,
    40,
  ],
  ['Raft with pipelining clients', { workload: 'order' }, 1, 100],
  ['Raft with read leases and pipelining clients', { leaseReads: true, workload: 'order' }, 1, 20],
  ['Paxos with pipelining clients', { engine: 'paxos', workload: 'order' }, 1, 10],
  ['Raft with shards and pipelining clients', { ...SHARDED, workload: 'order' }, 1, 25],
  ['Raft with connections', { workload: 'connections', durationMs: 8_000 }, 1, 120],
  ['Paxos with connections', { engine: 'paxos', workload: 'connections' }, 1, 20],
  ['Raft with shards and connections', { ...SHARDED, workload: 'connections' }, 1, 40],
])('%s violates no invariant', { timeout: 600_000 }, async ([, choices, runs, runsInCampaign]) => {
  const count = IS_CAMPAIGN ? runsInCampaign : runs;
  const unchecked: number[] = [];
  let total = 0;
  for (let seed = TEST_SEED; seed < TEST_SEED + count; seed += 1) {
    const { violation, linearizability, operations } = await simulate(drawPlan(seed, choices));
    const flags = flagWords({ choices: { ...CLASSIC, ...choices }, bug: null });
    expect(violation, `conclave sim --seed ${seed}${flags}`).toBeNull();
    if (linearizability === 'Unknown') unchecked.push(seed);
    total += operations;
  }
  // A single run may have no operations: the disk of the only node may be full all the time.
  expect(total).toBeGreaterThan(0);
  const message = `not checked for linearizability: seeds ${unchecked}`;
  expect(unchecked.length, message).toBeLessThan(count / 20 + 1);
});
