/** Random runs of gateways can be repeated, and find the faults that are planted in them. */
import { expect, test } from 'vitest';
import { PLANTED_FAULTS } from './planted-faults.js';
import { randomRun } from './random-run.js';
import { themeNameOf } from './themes.js';

/** Each theme has dozens of these seeds, and about a quarter of those find even the rarest fault. */
const SEEDS = Array.from({ length: 800 }, (_, at) => at + 1);

test('a seed gives the same run again', async () => {
  const first = await randomRun(1);
  expect(first.faults).not.toEqual([]);
  expect(await randomRun(1)).toEqual(first);
});

test.each(PLANTED_FAULTS)(
  'a run finds that $name, and passes without that fault',
  async ({ finding, run, theme }) => {
    for (const seed of SEEDS.filter((one) => themeNameOf(one) === theme)) {
      const error = await run(seed).then(() => null, String);
      if (error === null) continue;
      expect(error, `seed ${seed}`).toMatch(finding);
      await expect(randomRun(seed), `seed ${seed}`).resolves.toBeDefined();
      return;
    }
    expect.fail('No seed finds it.');
  },
);
