/** No run of an exploration reaches a step that the plain run did not. */
import { expect, test } from 'vitest';
import { Gates } from '../../../../src/verify/explore/suite/gates.js';
import { type Body, broken, exploreSuite, safe, unsafe } from '../simulated-suite.js';

const chosen = (name: string) => ({ tests: [{ file: `${process.cwd()}/shop.test.js`, name }] });
const failsOnce: Body = (fault, runs) => (runs === 0 ? broken : safe)(fault, runs);
const BEHIND = { reason: expect.stringMatching(/^mocha fails.*nothing behind it.*--keep-going/) };

test.each([broken, failsOnce])(
  'a failing runner is explored, and fails in every run up to the last (%#)',
  async (fails) => {
    const found = await exploreSuite([{ safe }, { unsafe, fails }, { behind: safe }], {
      changedFiles: () => ['report.xml'],
    });
    expect(found).toMatchObject({ findings: [{ request: 'INCR paid' }], tests: 2, notCovered: [BEHIND] });
    expect(found.orders.at(-1)?.isRerun).toBe(false);
    expect([new Set(found.endings), found.counts.has('behind')]).toEqual([new Set([1]), false]);
  },
);

test('a runner without a passing test is named too', async () => {
  expect(await exploreSuite([{ broken }, { unsafe }])).toMatchObject({
    verdict: 'fails without faults',
    notCovered: [BEHIND],
  });
});

test('a failure under a fault is reported, but does not set off a step after ||', async () => {
  const found = await exploreSuite([{ frail: (fault, runs) => (fault ? broken : safe)(fault, runs) }]);
  expect([new Set(found.endings), found.runs[0]?.exitCode]).toEqual([new Set([0]), 1]);
});

test('a failure in a whole run without faults stands', async () => {
  const found = await exploreSuite([{ flaky: (fault, runs) => (runs === 0 ? safe : broken)(fault, runs) }]);
  expect(found.endings.slice(0, 2)).toEqual([0, 1]);
});

test('a chosen test of the first runner runs alone, and the command ends there', async () => {
  const found = await exploreSuite([{ unsafe, broken }], chosen('unsafe'));
  expect(found).toMatchObject({ verdict: 'failed', isComplete: true });
  expect([new Set(found.endings), found.counts.has('broken')]).toEqual([new Set([null]), false]);
});

test('a chosen test of a later runner is explored only if a plain run reaches it', async () => {
  const reached = await exploreSuite([{ safe }, { unsafe, broken }], chosen('unsafe'));
  expect(reached).toMatchObject({ verdict: 'failed', isComplete: true, tests: 1 });
  expect([reached.counts.get('safe'), reached.endings.includes(0)]).toEqual([1, false]);
  const suite: Record<string, Body>[] = [{ broken }, { unsafe }];
  expect(await exploreSuite(suite, chosen('unsafe'))).toMatchObject({
    verdict: 'empty',
    notCovered: [BEHIND],
  });
  const forced = await exploreSuite(suite, { ...chosen('unsafe'), keepsGoing: true });
  expect([forced.verdict, forced.counts.has('broken')]).toEqual(['failed', false]);
});

test.each<[string, Record<string, number | null>, number | null, string, (number | null)[]]>([
  ['a failure that the command ignores', { a: 5 }, 0, 'a', [5]],
  ['runners in another order', { a: 1, b: 0 }, 1, 'b a', [0, 1]],
  ['arguments that vary', { a: 0, b: 2 }, 2, 'c d', [0, 2]],
  ['a crash', { a: null }, 137, 'a', [1]],
  ['a hang', { a: null }, null, 'a', [null]],
  ['a failing script behind the runners', { a: 0, b: 0 }, 1, 'a b', [0, null]],
  ['a runner that the plain run did not reach', { a: 0 }, 0, 'a b', [0, null]],
])('passing runners keep to the route, with %s', (_, codes, exitCode, commands, answers) => {
  const exits = Object.entries(codes).map(([command, code]) => ({ runner: 'jest', command, code }));
  const gates = new Gates({ route: { exits, exitCode, tests: 1 }, hidesFailures: true });
  expect(commands.split(' ').map((command) => gates.started({ runner: 'jest', command })(0))).toEqual(
    answers,
  );
});
