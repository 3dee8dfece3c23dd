/** The simulator finds every planted bug. One that it does not find would show that it overlooks violations. */
import { describe, expect, it } from 'vitest';
import { parsePlanFlags, planOf } from '../../../../src/ui/cli/sim/plan-flags.js';
import { plantedBugs } from '../../../../src/verify/sim/bugs/bugs.js';
import { BUG_SEEDS, seedOf } from '../../../../src/verify/sim/bugs/seeds.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { IS_CAMPAIGN } from '../../../seed.js';
import { VIOLATIONS } from '../scenario/scenario-files.js';

const RENEW = 'If the nodes now take other steps, renew the seeds: npm run seeds';

// Only campaigns need the seed of a bug whose scenario breaks the same invariant without chance.
const seeded = [...plantedBugs].filter(
  ([name]) => IS_CAMPAIGN || !VIOLATIONS[name]?.includes(BUG_SEEDS[name]?.invariant ?? ''),
);

const planFor = (name: string) => planOf(seedOf(name), parsePlanFlags({ bug: name }));

/** Bugs of one kind are found by the same check in the same kind of run. */
function kindOf(name: string): string {
  const { engine, sharding } = planFor(name);
  const { needs, workload } = plantedBugs.get(name)!;
  return [BUG_SEEDS[name]?.invariant, engine, Boolean(sharding), workload, JSON.stringify(needs)].join();
}

// One bug of each kind shows that its check works, and that the seeds are still valid. The campaigns try all.
const chosen = IS_CAMPAIGN ? seeded : [...new Map(seeded.map((entry) => [kindOf(entry[0]), entry])).values()];

it.each(chosen)('the planted bug %s shows at its seed', async (name, bug) => {
  const plan = planFor(name);
  const { violation } = await simulate(plan, { sabotage: bug });
  expect({ seed: plan.seed, invariant: violation?.invariant }, RENEW).toEqual(BUG_SEEDS[name]);
  // The bug is the cause if the run passes without it. `npm run seeds` has checked that, so only campaigns do it again.
  if (IS_CAMPAIGN) expect((await simulate(plan)).violation).toBeNull();
});

describe('the list of planted bugs', () => {
  it('matches the table of seeds', () => {
    expect(Object.keys(BUG_SEEDS), RENEW).toEqual([...plantedBugs.keys()]);
  });

  it('has a title, a story and a source for each bug', () => {
    for (const [name, bug] of plantedBugs) {
      expect(bug.name).toBe(name);
      expect(name).toMatch(/^[a-z]+(-[a-z]+)*$/);
      expect(bug.title).not.toMatch(/\.$/);
      expect(bug.story.split('. ').length, name).toBeGreaterThan(1);
      expect(bug.story, name).toMatch(/\.$/);
      expect(bug.source.length, name).toBeGreaterThan(10);
      expect(
        bug.makeCore ??
          bug.shardRules ??
          bug.makePaxosCore ??
          bug.wrapRaftLocks ??
          bug.wrapHistory ??
          bug.wrapTracked ??
          bug.alterMessage ??
          bug.afterStep ??
          bug.wrapDisk,
        name,
      ).toBeDefined();
    }
  });
});
