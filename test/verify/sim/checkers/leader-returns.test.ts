/** The check that a leader returns finds timers that stop for good. */
import { expect, it } from 'vitest';
import { groupOf } from '../../../../src/contracts/shards/slots.js';
import { RaftCore } from '../../../../src/protocols/raft/core.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { Plan } from '../../../../src/verify/sim/plan.js';

/** Once it has heard of a leader, nothing makes it campaign again. */
class SleepingCore extends RaftCore {
  override tick(passed?: number): void {
    if (this.term === 0 || this.role === 'leader') super.tick(passed);
  }

  override peerDisconnected(): void {}
}

const plan: Plan = {
  ...drawPlan(1, {
    adaptiveHeartbeat: true,
    durationMs: 3000,
    faults: [],
    nodeCount: 3,
    workload: 'strings',
  }),
  quietTimes: [{ atMs: 0, untilMs: 3000 }],
  faults: [{ name: 'crash', atMs: 2000, untilMs: 2100, target: 'leader', amount: 0 }],
};

it('an idle cluster elects a leader after a crash, unless its followers sleep for good', async () => {
  expect((await simulate(plan)).violation).toBeNull();
  const makeCore =
    () =>
    (...given: ConstructorParameters<typeof RaftCore>) =>
      new SleepingCore(...given);
  expect((await simulate(plan, { sabotage: { makeCore } })).violation?.invariant).toBe('a leader returns');
});

it('so does each idle shard', async () => {
  const faults = plan.faults.map((fault) => ({ ...fault, target: plan.nodes }));
  const sharded = { ...plan, faults, sharding: { shards: 2, replicas: 3 }, sleeps: true } as const;
  expect((await simulate(sharded)).violation).toBeNull();
  const makeCore =
    () =>
    (...given: ConstructorParameters<typeof RaftCore>) =>
      given[0].groupId === groupOf(1) ? new SleepingCore(...given) : new RaftCore(...given);
  const { violation } = await simulate(sharded, { sabotage: { makeCore } });
  expect(violation?.message).toMatch(/^no majority of shard 1 followed a leader/);
});
