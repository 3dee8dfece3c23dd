/** The simulated operator changes the members, also after a power loss. */
import { expect, it } from 'vitest';
import { OK } from '../../../../src/base/resp/reply.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { Step } from '../../../../src/verify/sim/driver/steps.js';
import { leavingOf } from '../../../../src/verify/sim/faults/draw-member-changes.js';
import { VARIANT_NAMES } from '../../../../src/verify/sim/faults/variants.js';
import type { Plan } from '../../../../src/verify/sim/plan.js';

it.each([9, 397, 888, 1091])(
  'after a power loss of all nodes, the operator confirms the torn logs of members that joined later (seed %i)',
  async (seed) => {
    // These seeds were found with shared streams.
    const plan = drawPlan(seed, { faults: VARIANT_NAMES });
    const { violation } = await simulate({ ...plan, sharesStreams: true });
    expect(violation).toBeNull();
  },
);

/** Three founders and the spare node n4. Each change has three seconds. */
function planWith(...changes: readonly (readonly [voters: readonly string[], amount: number])[]): Plan {
  const faults = changes.map(([target, amount], place) => {
    const atMs = 3_000 * (place + 1);
    return { name: 'members', atMs, untilMs: atMs + 2_900, target, amount };
  });
  const drawn = drawPlan(1, { nodeCount: 3, faults: [], durationMs: 3_000 * (changes.length + 1) });
  return { ...drawn, nodes: ['n1', 'n2', 'n3', 'n4'], faults };
}

/** What the operator did with success, and which processes began and ended after the start of the cluster. */
async function historyOf(plan: Plan): Promise<readonly string[]> {
  const history: string[] = [];
  const onStep = (step: Step): void => {
    const isDone = step.type === 'completed' && step.client === 'operator' && step.reply === OK;
    if (isDone && step.command.kind === 'single') history.push(step.command.words.join(' '));
    if (step.type === 'process' && step.timeMs > 0) history.push(`${step.node} ${step.change}`);
  };
  const { violation } = await simulate(plan, { onStep });
  expect(violation).toBeNull();
  return history;
}

it('a spare node joins, is promoted once it has caught up, and replaces another', async () => {
  expect(await historyOf(planWith([['n1', 'n2', 'n4'], 1]))).toEqual([
    'n4 started',
    'ADD n4',
    'PROMOTE n4 REMOVE n3',
    'n3 killed',
  ]);
});

it('removed nodes are stopped for good, if the plan says so, and their names do not come back', async () => {
  expect(await historyOf(planWith([['n2'], 2], [['n1', 'n2', 'n3'], 2]))).toEqual([
    'REMOVE n1 n3',
    'n1 killed',
    'n3 killed',
  ]);
});

it('demoted nodes can be promoted again', async () => {
  expect(await historyOf(planWith([['n3'], 0], [['n1', 'n3'], 0]))).toEqual(['DEMOTE n1 n2', 'PROMOTE n1']);
});

it('under Paxos, members join and are removed, and keep their vote instead of being demoted', async () => {
  const raft = planWith([['n1', 'n2', 'n4'], 1], [['n1', 'n2'], 3], [['n4'], 2]);
  const workload = drawPlan(1, { engine: 'paxos' }).workload;
  expect(await historyOf({ ...raft, engine: 'paxos', workload })).toEqual([
    'n4 started',
    'ADD n4',
    'PROMOTE n4 REMOVE n3',
    'n3 killed',
    'REMOVE n1 n2',
    'n1 killed',
    'n2 killed',
  ]);
  const amounts = Array.from({ length: 50 }, (_, seed) =>
    drawPlan(seed, { engine: 'paxos', faults: ['members'] }).faults.map(({ amount }) => leavingOf(amount)),
  );
  expect(new Set(amounts.flat())).toEqual(new Set(['kept', 'removed', 'removed and stopped']));
});

it('plans add, remove and demote members, and never bring back a removed one', () => {
  const plans = Array.from({ length: 200 }, (_, seed) => drawPlan(seed, { faults: ['members'] }));
  const joined = new Set<number>();
  for (const { faults, founders, nodes, seed } of plans) {
    const present = new Set(nodes);
    expect(faults.length, `seed ${seed}`).toBeGreaterThan(0);
    let members = new Set(nodes.slice(0, founders));
    for (const { amount, target } of faults) {
      const voters = target as readonly string[];
      for (const node of voters) expect(present, `seed ${seed}`).toContain(node);
      if (voters.some((node) => !members.has(node))) joined.add(seed);
      const isKept = leavingOf(amount) === 'demoted';
      for (const node of members) if (!isKept && !voters.includes(node)) present.delete(node);
      members = new Set(isKept ? [...members, ...voters] : voters);
    }
  }
  expect(joined.size).toBeGreaterThan(100);
});
