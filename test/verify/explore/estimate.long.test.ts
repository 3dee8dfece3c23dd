/** The time that is said to be left, against a simulated clock. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { eventText } from '../../../src/ui/cli/explore/exploration-text.js';
import { defaultEffects } from '../../../src/ui/cli/explore/explore-flags.js';
import { TIME_LIMIT } from '../../../src/verify/explore/exploration.js';
import type { ExploreRequest } from '../../../src/verify/explore/explorer.js';
import { placed, testRun } from './recorded.js';
import { type Body, exploreSuite, safe } from './simulated-suite.js';

const TEST_MS = 100;

/** Returns each estimate with the time that really remained. A silence lasts until the time limit. */
async function estimatesFor(
  count: number,
  bodyOf: (at: number) => Body,
  choices: Partial<ExploreRequest> = {},
) {
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const timed =
    (body: Body): Body =>
    (fault, runs, order, earlier) => {
      nowMs += fault.includes('silence') ? TIME_LIMIT.factor * TEST_MS + TIME_LIMIT.extraMs : TEST_MS;
      return { ...body(fault, runs, order, earlier), durationMs: TEST_MS };
    };
  const said: {
    atMs: number;
    all: number;
    done: number;
    leftMs: number;
    isLowerBound: boolean;
    text: string;
  }[] = [];
  const suite = Object.fromEntries(Array.from({ length: count }, (_, at) => [`t${at}`, timed(bodyOf(at))]));
  await exploreSuite([suite], {
    ...choices,
    notify: (event) =>
      event.type === 'progress' && said.push({ ...event, atMs: nowMs, text: eventText(event) }),
  });
  return said.map(({ atMs, ...estimate }) => ({ ...estimate, realMs: nowMs - atMs }));
}

const retries =
  (at: number): Body =>
  (fault) =>
    fault
      ? placed(
          testRun(`INCR ${'k'.repeat(at + 1)} | INCR ${'k'.repeat(at + 1)}`, { hasChangedTwice: true }),
          `app.js:${at}; app.js:${at}`,
        )
      : testRun(`INCR ${'k'.repeat(at + 1)}`);

test.each<[string, Parameters<typeof estimatesFor>]>([
  ['a silence', [8, () => safe, { effects: defaultEffects() }]],
  ['confirmations', [15, retries]],
  ['faults behind the pilot', [70, () => safe]],
])('with %s, an estimate is close or says that it is a lower bound', async (_, suite) => {
  const estimates = await estimatesFor(...suite);
  const wrong = estimates.filter(({ isLowerBound, leftMs, realMs }) =>
    isLowerBound ? leftMs > realMs : Math.abs(leftMs - realMs) > 0.1 * realMs,
  );
  expect([estimates.length > 10, wrong]).toEqual([true, []]);
});

test('after a round without harm, the estimate is no longer a lower bound', async () => {
  const estimates = await estimatesFor(30, () => safe);
  expect([estimates[0]?.isLowerBound, estimates[15]?.isLowerBound]).toEqual([true, false]);
});

test('the estimate says so if the budget will end the exploration first', async () => {
  const firstText = async (ms: number) => (await estimatesFor(30, () => safe, { budget: { ms } }))[0]?.text;
  expect(await firstText(70 * TEST_MS)).toMatch(/^\d+ of 30 faults, 0 findings, but the budget ends in \w+$/);
  expect(await firstText(1000 * TEST_MS)).toMatch(/ left$/);
});

const link: Body = (fault, _runs, _order, earlier = []) => {
  const isSpoiled = earlier.some(({ hasStruck }) => hasStruck);
  const failure = { result: 'failed', message: 'Connection is closed.', hasStruck: !isSpoiled } as const;
  return testRun('SET a', fault ? failure : {});
};

test('if each fault spoils the tests behind it, the estimate counts a run for each', async () => {
  const estimates = await estimatesFor(30, () => link, { isInOrder: true });
  const { leftMs = 0, realMs = 0 } = estimates[estimates.length >> 1] ?? {};
  expect(leftMs / realMs).toBeGreaterThan(0.5);
  expect(leftMs / realMs).toBeLessThan(2);
});

test('the count of finished faults does not fall when spoiled tests are tried again', async () => {
  const estimates = await estimatesFor(30, () => link, { isInOrder: true });
  const counts = estimates.map(({ done }) => done);
  expect(counts).toEqual(counts.toSorted((one, other) => one - other));
  expect(estimates.filter(({ all, done }) => done > all)).toEqual([]);
  expect(counts.at(-1)).toBe(estimates.at(-1)?.all);
});
