/** A client that passes the error of a closed connection on, and may never open another. */
import { expect, test } from 'vitest';
import { formatExploration } from '../../../../src/ui/cli/explore/exploration-text.js';
import { passes, testText } from '../../../../src/verify/explore/exploration.js';
import type { ExploreRequest } from '../../../../src/verify/explore/explorer.js';
import { keyOf, type RunOrder, type TestRun } from '../../../../src/verify/explore/suite/suite-run.js';
import { LOSE_REQUEST, testRun } from '../recorded.js';
import { type Body, exploreSuite } from '../simulated-suite.js';

const CLOSED = { result: 'failed', message: 'Error: Connection is closed.', isAssertion: false } as const;
const SILENT = { commands: 0, requests: [], titles: new Map(), limits: [] };

/** `isDown` decides whether the client is still without a connection after the earlier tests of its run. */
const sends =
  (request: string, isDown: (earlier: readonly TestRun[]) => boolean): Body =>
  (fault, _, __, earlier = []) =>
    isDown(earlier)
      ? testRun(request, { ...CLOSED, hasStruck: false, recording: SILENT })
      : testRun(fault ? `${request} = error` : request, fault ? CLOSED : {});
const afterFault = (earlier: readonly TestRun[]) => earlier.some(({ hasStruck }) => hasStruck);

const explore = (suite: Record<string, Body>, choices: Partial<ExploreRequest> = {}) =>
  exploreSuite([suite], {
    effects: [LOSE_REQUEST],
    repeatLine: (tests) => tests.map(testText).join(),
    ...choices,
  });
const pausedRuns = (orders: readonly RunOrder[]) =>
  orders.filter(({ orderFor, tests }) => tests?.some((id) => orderFor(keyOf(id)).pauseAfterMs)).length;

test.each([
  ['a write', 'SET cart'],
  ['only a read, so that no run has both tests', 'GET cart'],
])(
  'a client that stays closed is undecided, until that is accepted, if the next test has %s',
  async (_, next) => {
    const suite = { saves: sends('SET session', afterFault), next: sends(next, afterFault) };
    const found = await explore(suite);
    expect(found.undecided).toMatchObject([
      {
        exemption: 'stays-closed',
        test: { name: 'saves' },
        repeat: 'shop.test.js::saves,shop.test.js::next',
      },
    ]);
    expect([passes(found, false), passes(found, true)]).toEqual([true, false]);
    expect(formatExploration(found, (__, text) => text, false)).toContain('did not connect again');
    const accepted = found.undecided.flatMap(({ toAccept }) =>
      toAccept.map((one) => ({ ...one, reason: '' })),
    );
    expect(passes(await explore(suite, { accepted }), true)).toBe(true);
  },
);

test('a client that connects again for the next test costs no further run', async () => {
  const found = await explore(
    Object.fromEntries([...'abcdef'].map((key) => [key, sends(`SET ${key}`, () => false)])),
  );
  expect([passes(found, true), pausedRuns(found.orders)]).toEqual([true, 0]);
});

test('a client that only needs a moment to connect again is not reported', async () => {
  let hasPaused = false;
  const saves: Body = (fault, runs, order, earlier) => {
    hasPaused = order?.pauseAfterMs !== undefined;
    return sends('SET session', () => false)(fault, runs, order, earlier);
  };
  const found = await explore({
    saves,
    next: sends('SET cart', (earlier) => afterFault(earlier) && !hasPaused),
  });
  expect([passes(found, true), pausedRuns(found.orders)]).toEqual([true, 1]);
});

test('a next test that cannot bear the pause, even without a fault, proves nothing', async () => {
  let hasPaused = false;
  const saves: Body = (fault, runs, order, earlier) => {
    hasPaused = order?.pauseAfterMs !== undefined;
    return sends('SET session', () => false)(fault, runs, order, earlier);
  };
  const found = await explore({
    saves,
    next: sends('GET cart', (earlier) => earlier.length > 0 && hasPaused),
  });
  expect([found.undecided, pausedRuns(found.orders)]).toEqual([[], 2]);
});

test('a next test that reaches the server, and fails for what the first has not written, proves nothing', async () => {
  const next: Body = (_, __, ___, earlier = []) =>
    testRun('GET session', afterFault(earlier) ? { result: 'failed', message: 'expected ada' } : {});
  expect((await explore({ saves: sends('SET session', () => false), next })).undecided).toEqual([]);
});
