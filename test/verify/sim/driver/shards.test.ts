/** Runs with shards; `shards.long.test.ts` has random ones. */
import { expect, it } from 'vitest';
import { ShardedReplica } from '../../../../src/server/replica/engines/shards/sharded-replica.js';
import { flagWords, parsePlanFlags, planOf } from '../../../../src/ui/cli/sim/plan-flags.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { RunOptions } from '../../../../src/verify/sim/driver/simulation.js';
import { planWith } from './shard-plans.js';

it('a write in the wrong shard is a violation', async () => {
  const misroute: RunOptions['onLook'] = (_, { replica }) => {
    if (!(replica instanceof ShardedReplica)) return;
    const [wrong] = replica.routes;
    if (wrong !== undefined) replica.engine.write = (command, answer) => wrong.write(command, answer);
  };
  const { violation } = await simulate(planWith(), { onLook: misroute });
  expect(violation?.invariant).toBe('keys are in their own shard');
});

it('a shard without a spare replica may fail requests while one node is down', async () => {
  const crash = { name: 'crash', atMs: 500, untilMs: 2_500, target: ['n1'], amount: 0 };
  const { violation } = await simulate({
    ...planWith(),
    sharding: { shards: 2, replicas: 2 },
    founders: 2,
    durationMs: 2_500,
    requestTimeoutMs: 500,
    keepsMajority: true,
    faults: [crash],
  });
  expect(violation).toBeNull();
});

it("SNAPSHOT succeeds if the leader's snapshot overtakes one that waits for its barrier", async () => {
  const plan = drawPlan(300_241, {
    noSync: true,
    leaseReads: true,
    adaptiveHeartbeat: true,
    sharding: { shards: 2, replicas: 3 },
    durationMs: 4_000,
    workload: 'connections',
  });
  expect((await simulate(plan)).violation).toBeNull();
});

it('the flags of shards name the run, come with their planted bugs, and are refused under Paxos', () => {
  const request = parsePlanFlags({ shards: 8, replicas: 2 });
  expect(flagWords(request)).toBe(' --shards 8 --replicas 2');
  expect(planOf(1, request).sharding).toEqual({ shards: 8, replicas: 2 });
  expect(planOf(1, parsePlanFlags({ bug: 'former-replica-reads' })).sharding?.shards).toBe(4);
  expect(() => parsePlanFlags({ shards: 2, engine: 'paxos' })).toThrow(/no log to split/);
  expect(() => parsePlanFlags({ shards: 2, bug: 'age-ignored' })).toThrow(/no log to split/);
  expect(() => parsePlanFlags({ replicas: 2 })).toThrow(/needs --shards/);
});
