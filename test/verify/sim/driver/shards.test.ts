/** Runs with shards; `shards.long.test.ts` has random ones. */
import { expect, it } from 'vitest';
import { OK } from '../../../../src/base/resp/reply.js';
import { ShardedReplica } from '../../../../src/server/replica/engines/shards/sharded-replica.js';
import { flagWords, parsePlanFlags, planOf } from '../../../../src/ui/cli/sim/plan-flags.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import type { RunOptions } from '../../../../src/verify/sim/driver/simulation.js';
import type { Step } from '../../../../src/verify/sim/driver/steps.js';
import { RowBuilder } from '../../../../src/verify/sim/transcript/row-builder.js';
import { stepToJson } from '../../../../src/verify/sim/transcript/step-json.js';
import { planWith } from './shard-plans.js';

it('replicas leave a demoted node and return to it, and a node is demoted before it is removed', async () => {
  const plan = planWith([['n2'], 0], [['n1'], 2]);
  const steps: Step[] = [];
  const result = await simulate(plan, { onStep: (step) => steps.push(step) });
  const changes = steps.flatMap((step) =>
    step.type === 'completed' && step.client === 'operator' && step.reply === OK && 'words' in step.command
      ? step.command.words.join(' ').replace(/WEIGHT .*/, 'WEIGHT')
      : [],
  );
  expect(changes).toEqual(['ADD n2 WEIGHT', 'PROMOTE n2 DEMOTE n1', 'PROMOTE n1 DEMOTE n2', 'REMOVE n2']);
  expect(result).toMatchObject({ violation: null, shardCounts: { moves: 8, drops: 4, rejoins: 2 } });
  expect(await simulate(plan)).toEqual(result);

  const rows = new RowBuilder(plan.nodes, false);
  const labels = steps.map((step) => rows.build(step)?.label);
  expect(labels).toContain('leads shard 1 t1 on n1 n2');
  expect(labels).toContainEqual(expect.stringMatching(/^shard 1: append /));
  expect(labels).toContainEqual(expect.stringMatching(/^shard 1: became leader /));
  expect(steps.map(stepToJson)).toContainEqual(
    expect.objectContaining({ message: expect.objectContaining({ type: 'appendEntries', shard: 1 }) }),
  );
});

it('a write in the wrong shard is a violation', async () => {
  const misroute: RunOptions['onLook'] = (_, { replica }) => {
    if (!(replica instanceof ShardedReplica)) return;
    const [wrong] = replica.routes;
    if (wrong !== undefined) replica.engine.write = (command, answer) => wrong.write(command, answer);
  };
  const { violation } = await simulate(planWith(), { onLook: misroute });
  expect(violation?.invariant).toBe('keys are in their own shard');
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
