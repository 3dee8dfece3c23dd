/** Whole runs with shards violate nothing, and exercise what they are meant to. */

import { expect, it } from 'vitest';
import { OK } from '../../../../src/base/resp/reply.js';
import { flagWords } from '../../../../src/ui/cli/sim/plan-flags.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { addShardCounts, NO_SHARD_COUNTS } from '../../../../src/verify/sim/checkers/shard-counts.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import { CLASSIC } from '../../../../src/verify/sim/driver/draw-settings.js';
import type { Step } from '../../../../src/verify/sim/driver/steps.js';
import { SIMULATED_WORKLOADS } from '../../../../src/verify/sim/plan.js';
import { RowBuilder } from '../../../../src/verify/sim/transcript/row-builder.js';
import { stepToJson } from '../../../../src/verify/sim/transcript/step-json.js';
import { IS_CAMPAIGN, TEST_SEED } from '../../../seed.js';
import { planWith } from './shard-plans.js';

/** With these, everything that is counted happens. */
const SEEDS = [2, 3, 4, 5];

/** Each round has every workload, and the workloads take the seeds in turn. A campaign adds as many rounds with fresh seeds. */
const RUNS = [
  ...SEEDS.flatMap((_, round) =>
    SIMULATED_WORKLOADS.map((workload, place) => ({
      workload,
      seed: SEEDS[(round + place) % SEEDS.length]!,
    })),
  ),
  ...(IS_CAMPAIGN ? SEEDS : []).flatMap((_, round) =>
    SIMULATED_WORKLOADS.map((workload, place) => ({
      workload,
      seed: TEST_SEED + SEEDS.length * place + round,
    })),
  ),
];

it('replicas move, are deleted and return under faults, with every workload', async () => {
  let counts = NO_SHARD_COUNTS;
  const got = { delivered: 0, grants: 0, watched: 0, cached: 0 };
  const missing = (): string[] =>
    Object.entries({ ...counts, ...got }).flatMap(([name, count]) => (count > 0 ? [] : name));
  for (const [done, { seed, workload }] of RUNS.entries()) {
    // Once each workload has run and everything has happened, only a campaign goes on.
    if (!IS_CAMPAIGN && done >= SIMULATED_WORKLOADS.length && missing().length === 0) break;
    const sharding = { shards: 4, replicas: 3 };
    const choices = { sharding, workload, durationMs: 8_000 };
    const result = await simulate(drawPlan(seed, choices));
    expect(
      result.violation,
      `conclave sim --seed ${seed}${flagWords({ bug: null, choices: { ...CLASSIC, ...choices } })}`,
    ).toBeNull();
    counts = addShardCounts(counts, result.shardCounts ?? NO_SHARD_COUNTS);
    for (const name of ['delivered', 'grants', 'watched', 'cached'] as const) got[name] += result[name];
  }
  expect(missing()).toEqual([]);
}, 300_000);

it.each([
  ['is never deleted', { hasLeft: () => false }, /^shard 0 was not deleted on n1 /],
  ['never moves', { nextChange: () => null }, /^shard 0 did not move from n1 to n2 /],
])('a replica that %s violates liveness', async (_, shardRules, message) => {
  // Long ticks make the wait for the deadline cheap.
  const plan = { ...planWith([['n2'], 0], [['n2'], 0], [['n2'], 0], [['n2'], 0]), tickMs: 200 };
  const { violation } = await simulate(plan, { sabotage: { shardRules } });
  expect(violation).toMatchObject({ invariant: 'liveness', message: expect.stringMatching(message) });
});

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
