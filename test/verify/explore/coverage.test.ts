/** A verdict says what it did not cover. */
import { expect, test } from 'vitest';
import { formatExploration } from '../../../src/ui/cli/explore/exploration-text.js';
import { junitOf } from '../../../src/ui/cli/explore/junit.js';
import type { AdapterMessage } from '../../../src/verify/explore/adapters/protocol.js';
import type { Exploration } from '../../../src/verify/explore/exploration.js';
import { lostAdaptersIn } from '../../../src/verify/explore/suite/output.js';
import { StrayFinder } from '../../../src/verify/explore/suite/strays.js';
import { LOSE_REPLY, LOSE_REQUEST, sent, testRun } from './recorded.js';
import { type Body, broken, exploreSuite, safe, unsafe } from './simulated-suite.js';

const lastLine = (found: Exploration) =>
  formatExploration(found, (_, text) => text, false)
    .trim()
    .split('\n')
    .at(-1);
const exited = (exitCode: number) => ({
  summary: { exitCode, durationMs: 1, commands: 0, output: '/dev/null' },
});
const flaky: Body = (fault, runs) => (runs === 0 ? safe : broken)(fault, runs);

test('a suite that was explored in full is complete, and only its first run may store anything', async () => {
  const found = await exploreSuite([{ safe }]);
  expect(found).toMatchObject({ verdict: 'passed', isComplete: true });
  expect(lastLine(found)).not.toContain('Incomplete');
  expect(found.orders.map(({ isRerun }) => isRerun)).toEqual([false, true, true]);
});

test.each<Record<string, Body>[]>([[{ safe, broken }], [{ flaky }], [{ broken }, { other: broken }]])(
  'with --keep-going, failing tests do not hide the runner after them (%#)',
  async (...before) => {
    const found = await exploreSuite([...before, { unsafe }], { keepsGoing: true });
    expect(found).toMatchObject({ findings: [{ request: 'INCR paid' }], isComplete: false, notCovered: [] });
  },
);

test('tests that have not reached the cluster run only once', async () => {
  const found = await exploreSuite([{ safe, broken }], {}, () => ({ hasTraffic: false }));
  expect([...found.counts.values()]).toEqual([1, 1]);
});

test.each<[string, Parameters<typeof exploreSuite>]>([
  ['1 fault left out', [[{ safe, other: safe }], { budget: { faults: 1 } }]],
  ['1 test left out', [[{ safe, broken }], { keepsGoing: true }]],
  ['1 write left out', [[{ safe, skips: () => testRun('INCR a', { result: 'skipped' }) }]]],
  ['1 write left out', [[{ varies: (_, runs) => testRun(runs === 0 ? 'SET a; INCR b' : 'SET a') }]]],
  [
    '1 write left out',
    [[{ safe }], {}, () => ({ strays: [{ place: 'no test', id: null, writes: [sent('INCR', 'a')] }] })],
  ],
  ['not everything was explored', [[{ safe }], {}, () => exited(2)]],
])('the last line says "%s" (%#)', async (text, suite) => {
  const found = await exploreSuite(...suite);
  expect(found).toMatchObject({ verdict: 'passed', isComplete: false });
  expect(lastLine(found)).toContain(`Incomplete: ${text}`);
  expect(junitOf(found, true)).toContain('errors="1" skipped="1"');
});

test.each([
  ['W hello setup body teardown end close', ['script']],
  ['hello setup body teardown end close W close', ['script']],
  ['hello W setup W body W teardown W end W close close', []],
  ['hello W close', ['no test']],
  ['hello setup W end close', ['no body']],
  ['hello setup body teardown end setup body W teardown end close', ['again']],
])('the writes in "%s" are strays of %j', (steps, places) => {
  const recording = { ...testRun('GET a').recording, requests: [sent('GET', 'a')] };
  const finder = new StrayFinder(() => recording);
  for (const [atMs, type] of steps.split(' ').entries()) {
    if (type === 'W') recording.requests.push({ ...sent('INCR', 'a'), atMs });
    else if (type === 'close') finder.disconnected();
    else finder.received({ type, file: 'a', name: 'a', result: 'passed' } as AdapterMessage);
  }
  expect(finder.strays.map(({ place }) => place)).toEqual(places);
});

test('a suite that an adapter breaks is explored without it, and an error that it prints is no finding', async () => {
  const found = await exploreSuite([], {}, ({ orderFor, usesAdapters }) => {
    const fails = usesAdapters || orderFor('').fault !== null;
    const outcome = fails ? { result: 'failed' as const, printed: 'ConnectionError: closed' } : {};
    return {
      ...exited(Number(fails)),
      runners: [],
      tests: new Map([['', testRun('SET a | SET b', { id: null, ...outcome })]]),
    };
  });
  expect(found).toMatchObject({
    verdict: 'passed',
    faultsStruck: 2,
    warnings: [expect.stringContaining('passed without them')],
  });
});

test('a runner whose adapter was lost is named, with the variable that it needs', () => {
  const printed = 'Test Suites: 1 passed, 1 total';
  expect(lostAdaptersIn(printed, new Set())).toEqual([expect.stringMatching(/^jest .*NODE_OPTIONS/)]);
  expect(lostAdaptersIn(printed, new Set(['jest']))).toEqual([]);
});

test.each([
  ['connect ECONNREFUSED 127.0.0.1:6379', false, true],
  ['connect ECONNREFUSED 127.0.0.1:6379', true, false],
  ['ImportError: No module named redis', false, false],
])('after "%s", with a chosen port: %s, --port is advised: %s', async (printed, hasChosenPort, isAdvised) => {
  const found = await exploreSuite([{ broken }], { hasChosenPort }, () => ({ hasTraffic: false, printed }));
  expect([found.verdict, found.warnings.join().includes('--port 6379')]).toEqual([
    'fails without faults',
    isAdvised,
  ]);
});

test('JUnit XML has times, and classes without the extension of the file', async () => {
  const xml = junitOf(await exploreSuite([{ safe, unsafe }]), false);
  expect(xml.match(/<test.*/g)?.map((line) => /time="(.*?)"/.exec(line)?.[1])).toEqual([
    '0.002',
    '0.002',
    '0.001',
    '0.001',
  ]);
  expect(xml).toContain('classname="shop.test" ');
});

const effectOf = (name: string) => ({ ...LOSE_REQUEST, words: [name] });
const reads: Body = () => testRun('GET a');
const failsAlone: Body = (fault, runs) =>
  runs < 2 ? safe(fault, runs) : { ...broken(fault, runs), hasStruck: false };

test.each<[string, Parameters<typeof exploreSuite>]>([
  ['was a write (--reads adds reads)', [[{ reads }]]],
  ['The command ran no test,', [[{}]]],
  ['The command ran no such test', [[{ safe }], { tests: [{ file: 'a', name: 'other' }] }]],
  ['Every test with a fault to try was skipped', [[{ failsAlone }]]],
  [
    'both runs of a test that passed twice',
    [[{ reads, fails: () => testRun('SET a', { result: 'failed' }) }]],
  ],
  ['fits these effects', [[{ safe }], { effects: [effectOf('forget-scripts')] }]],
  ['The budget ended before the first fault', [[{ safe }], { budget: { ms: 0 } }]],
])('if nothing was tested, the report says "%s"', async (reason, suite) => {
  expect((await exploreSuite(...suite)).warnings.at(-1)).toContain(reason);
});

test.each<[string, string | null, Parameters<typeof exploreSuite>]>([
  ['varies without faults', 'broken', [[{ flaky }]]],
  [
    'varies without faults',
    'Its second run left out a failing test before it, which it may need.\nbroken',
    [[{ broken, flaky }]],
  ],
  [
    'varies without faults',
    'Its two runs have no write in common.',
    [[{ varies: (_, runs) => testRun(runs ? 'SET a' : 'DEL a') }]],
  ],
  ['ran only once', null, [[{ safe }], {}, ({ isRerun }) => (isRerun ? { tests: new Map() } : {})]],
])('a test is skipped because it %s: %s', async (reason, message, suite) => {
  expect((await exploreSuite(...suite)).setAside.at(-1)).toMatchObject({ reason, message });
});

test('a write that both runs send is not said to come in only one', async () => {
  const names: Body = (_, runs) => testRun(`DEL a; ${runs === 0 ? 'SET one; INCR b' : 'SET x:y:z'}`);
  expect((await exploreSuite([{ names }])).notCovered).toMatchObject([
    { writes: ['SET one', 'SET x:y:z'], reason: expect.stringContaining('not alike') },
    { writes: ['INCR b'], reason: expect.stringContaining('Only one') },
  ]);
});

test.each([
  [
    'cut-off',
    [/^No cut-off was tried for 2 pairs of requests, such as INCR a and then EXPIRE a \(one-batch\)/],
  ],
  ['stale-read', []],
])('the pairs that an idiom skips are one omission if %s is meant for them', async (name, lines) => {
  const counts: Body = () => testRun('INCR a, EXPIRE a 9; INCR b, EXPIRE b 9');
  expect(
    await exploreSuite([{ counts, again: counts }], { effects: [LOSE_REPLY, effectOf(name)] }),
  ).toMatchObject({
    isComplete: true,
    omissions: lines.map((line) => expect.stringMatching(line)),
  });
});
