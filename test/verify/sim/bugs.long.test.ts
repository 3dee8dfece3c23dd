/**
 * Random plans find every planted bug at the seed given in docs/VERIFICATION.md, and within the bug's own limit of
 * seeds. A bug that is never found would show that the simulator overlooks violations.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { choicesOf, engineOf, plantedBugs } from '../../../src/verify/sim/bugs/bugs.js';
import type { PlantedBug } from '../../../src/verify/sim/bugs/planted-bug.js';
import { simulate } from '../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../src/verify/sim/draw-plan.js';
import type { Plan } from '../../../src/verify/sim/plan.js';

const bugs = [...plantedBugs.values()];
const page = readFileSync(new URL('../../../docs/VERIFICATION.md', import.meta.url), 'utf8');

/** A row of the page's tables of planted bugs. */
interface Found {
  readonly name: string;
  readonly seed: number;
  readonly invariant: string;
}

const rows: readonly Found[] = [...page.matchAll(/^\| `([a-z-]+)` +\| +(\d+) \| ([^|]+?) +\|/gm)].map(
  ([, name = '', seed, invariant = '']) => ({ name, seed: Number(seed), invariant }),
);

function planOf(bug: PlantedBug, seed: number): Plan {
  const engine = engineOf(bug);
  return drawPlan(seed, { ...choicesOf(bug), ...(engine === null ? {} : { engine }) });
}

async function tryAt(bug: PlantedBug, seed: number): Promise<Found | null> {
  const { violation } = await simulate(planOf(bug, seed), { sabotage: bug });
  return violation === null ? null : { name: bug.name, seed, invariant: violation.invariant };
}

/** Finds the first seed that shows the bug now, if any. */
async function search(bug: PlantedBug): Promise<Found | null> {
  for (let seed = 1; seed <= bug.seedsMax; seed += 1) {
    const found = await tryAt(bug, seed);
    if (found !== null) return found;
  }
  return null;
}

describe('a planted bug is found at the seed in docs/VERIFICATION.md:', () => {
  it.each(bugs.map((bug) => [bug.name, bug] as const))('%s', async (name, bug) => {
    const row = rows.find((each) => each.name === name);
    expect(row, `a row of docs/VERIFICATION.md for ${name}`).toBeDefined();
    const { seed } = row as Found;
    expect(seed).toBeLessThanOrEqual(bug.seedsMax);
    const found = (await tryAt(bug, seed)) ?? (await search(bug));
    // Changes to the core change the runs: if the bug is found at another seed now, update the row.
    expect(row).toEqual(found);
    // The same run without the bug has no violation, so the bug caused it.
    expect(
      (await simulate(planOf(bug, seed))).violation,
      `seed ${seed} with ${JSON.stringify(choicesOf(bug))}`,
    ).toBeNull();
  });
});

describe('the list of planted bugs', () => {
  it('matches the tables in docs/VERIFICATION.md, including their order', () => {
    expect(rows.map(({ name }) => name)).toEqual([...plantedBugs.keys()]);
    for (const { title } of bugs) expect(page).toContain(`| ${title} `);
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
          bug.wrapDisk,
        name,
      ).toBeDefined();
    }
  });
});
