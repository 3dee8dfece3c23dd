/** Tests that depend on their order, in suites that are simulated in this process. */
import { expect, test } from 'vitest';
import { LOSE_REQUEST, placed, testRun } from '../recorded.js';
import { type Body, broken, exploreSuite, safe, unsafe } from '../simulated-suite.js';

const FAILED = { result: 'failed', message: 'expected 1', isAssertion: true } as const;
const idOf = (name: string) => ({ file: `${process.cwd()}/shop.test.js`, name });
const opens: Body = () => testRun('GET shop');

/** It behaves like `body` only after the test `name` has passed. */
const after =
  (
    name: string,
    body: Body,
    otherwise: Body = () => testRun('GET shop', { ...FAILED, hasStruck: false }),
  ): Body =>
  (fault, runs, order, earlier = []) =>
    (earlier.some(({ id, result }) => id?.name === name && result === 'passed') ? body : otherwise)(
      fault,
      runs,
      order,
    );

const chain = (body: Body, otherwise?: Body): Record<string, Body> =>
  Object.fromEntries([
    ['t0', opens],
    ...Array.from({ length: 60 }, (_, at) => [`t${at + 1}`, after(`t${at}`, body, otherwise)]),
  ]);

test.each<[string, Body | undefined]>([
  ['fails before its write', undefined],
  ['fails after its write', () => testRun('INCR paid', FAILED)],
  ['passes without its write', () => testRun('GET shop', { hasStruck: false })],
])('a test that %s when it is alone gets its fault after its predecessors', async (_, otherwise) => {
  const found = await exploreSuite([{ opens, pays: after('opens', unsafe, otherwise), later: opens }]);
  expect(found).toMatchObject({
    isComplete: true,
    unconfirmed: [],
    findings: [{ harm: 'applied twice', repeat: expect.stringContaining('--in-order') }],
  });
  expect(found.counts.get('later')).toBe(2);
});

test('an independent test runs without its predecessors', async () => {
  const found = await exploreSuite([{ opens, unsafe }]);
  expect([found.counts.get('opens'), found.orders.length]).toEqual([2, 5]);
  expect(found.findings[0]?.repeat).not.toContain('--in-order');
});

test.each<[string, Body, Body?]>([
  ['fail alone at once', safe],
  ['fail alone after their write', safe, () => testRun('SET label', FAILED)],
])('60 dependent tests that %s share their runs', async (_, body, otherwise) => {
  const found = await exploreSuite([chain(body, otherwise)]);
  expect(found).toMatchObject({ verdict: 'passed', isComplete: true, testsStruck: 60, unconfirmed: [] });
  expect(found.orders.length).toBeLessThan(20);
});

test('a test that an earlier fault has spoiled is tried again, and is blamed for nothing', async () => {
  const reports: Body = (fault) =>
    testRun('SET a', fault ? { result: 'failed', message: 'Connection is closed.', isAssertion: false } : {});
  const spoiled: Body = () => placed(testRun('SET label | SET label; GET a', FAILED), 'app.js:1');
  const suite = { opens, a: after('opens', reports), b: after('a', safe, spoiled) };
  const found = await exploreSuite([suite], { effects: [LOSE_REQUEST], isInOrder: true });
  expect(found).toMatchObject({ isComplete: true, findings: [], unconfirmed: [] });
  expect(found.runs.map(({ outcome }) => outcome).sort()).toEqual(['failed', 'passed']);
});

test.each([false, true])(
  'a chosen test is the only one that is struck (--in-order: %s)',
  async (isInOrder) => {
    const found = await exploreSuite([{ safe, broken, pays: after('safe', unsafe) }], {
      tests: [idOf('pays')],
      isInOrder,
    });
    expect(found).toMatchObject({
      tests: 1,
      setAside: [],
      runs: [{ test: { name: 'pays' } }],
      findings: [{ harm: 'applied twice' }],
    });
  },
);

test('a test that its predecessors do not help is skipped', async () => {
  const fails: Body = (fault, runs) =>
    runs < 2 ? safe(fault, runs) : { ...broken(fault, runs), hasStruck: false };
  expect((await exploreSuite([{ opens, fails }])).setAside).toMatchObject([{ reason: 'fails alone' }]);
});
