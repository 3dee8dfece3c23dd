/** What `--accept` writes, and what a later exploration makes of it. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { formatExploration } from '../../../../src/ui/cli/explore/exploration-text.js';
import { defaultEffects } from '../../../../src/ui/cli/explore/explore-flags.js';
import { junitOf } from '../../../../src/ui/cli/explore/junit.js';
import { passes } from '../../../../src/verify/explore/exploration.js';
import { entriesToAccept } from '../../../../src/verify/explore/report/acceptance.js';
import {
  NOTHING_ACCEPTED,
  readAccepted,
  writeAccepted,
} from '../../../../src/verify/explore/report/accepted-file.js';
import type { TestRun } from '../../../../src/verify/explore/suite/suite-run.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { placed, testRun } from '../recorded.js';
import { type Body, exploreSuite } from '../simulated-suite.js';

const FAILED = { result: 'failed', message: '1 is not 2', isAssertion: true } as const;
const LOGGED = { ...FAILED, printed: 'ECONNRESET' };
const RACES = { effects: defaultEffects().filter(({ words }) => words[0] === 'stale-read') };

const race =
  (place: string): Body =>
  (fault) =>
    placed(
      testRun('GET n = 0; SET n 1; GET n = 1; SET n 2', fault ? FAILED : {}),
      Array(4).fill(place).join('; '),
    );
const swallows =
  (key: string, outcome: Partial<TestRun>, place = 'app.js:1:save'): Body =>
  (fault) =>
    placed(testRun(`SET ${key}`, fault ? outcome : {}), place);
const resent =
  (key: string, place: string): Body =>
  (fault) =>
    fault
      ? placed(testRun(`INCR ${key} | INCR ${key}`, { hasChangedTwice: true }), `${place}; same`)
      : testRun(`INCR ${key}`);

async function accept(suite: Record<string, Body>, choices = {}) {
  const file = join(temporaryFolder(), 'accepted.json');
  const found = await exploreSuite([suite], { ...choices, acceptsAll: true });
  await writeAccepted(file, NOTHING_ACCEPTED, entriesToAccept(found, 'Known.'));
  return readAccepted(file).causes;
}

test('an accepted race may move to another line, and hides none in another function', async () => {
  const accepted = await accept({ a: race('app.js:1:visit') }, RACES);
  const moved = await exploreSuite([{ a: race('app.js:5:visit') }], { ...RACES, accepted });
  expect([passes(moved, true), moved.orders.length]).toEqual([true, 3]);
  const both = { a: race('app.js:1:visit'), b: race('app.js:9:spend') };
  expect((await exploreSuite([both], { ...RACES, accepted })).findings).toMatchObject([
    { place: [{ function: 'spend' }] },
  ]);
  expect((await exploreSuite([both], RACES)).findings).toHaveLength(2);
});

test('an entry of version 2 holds for every place', async () => {
  const file = join(temporaryFolder(), 'accepted.json');
  writeFileSync(
    file,
    '{"accepted":[{"harm":"race","commands":"SET","keys":["*"],"reason":"Known."}],"version":2}',
  );
  const suite = { a: race('app.js:1:visit'), b: race('app.js:9:spend') };
  expect(passes(await exploreSuite([suite], { ...RACES, accepted: readAccepted(file).causes }), true)).toBe(
    true,
  );
});

test('entries depend neither on the keys nor on the order of the tests', async () => {
  const [fails, hangs] = [swallows('ada', FAILED), swallows('bob', { result: 'hung' })];
  const accepted = await accept({ a: fails, b: hangs });
  expect(accepted).toMatchObject([{ keys: ['*'], sentFrom: { file: 'app.js', function: 'save' } }]);
  expect(await accept({ a: hangs, b: fails })).toEqual(accepted);
  expect(passes(await exploreSuite([{ hangs }], { accepted }), true)).toBe(true);
});

test('what the client resends is accepted for each function', async () => {
  const accepted = await accept({ a: resent('ada', 'app.js:1:nextId') });
  const suite = { a: resent('bob', 'app.js:1:nextId'), b: resent('ada', 'app.js:9:charge') };
  expect((await exploreSuite([suite], { accepted })).findings).toMatchObject([
    { client: [{ writes: [{ place: { function: 'charge' } }] }] },
  ]);
});

test('an undecided cause is counted, says what to look at, and fails only a strict exploration', async () => {
  const found = await exploreSuite([{ a: swallows('ada', LOGGED), b: swallows('bob', LOGGED) }]);
  expect([passes(found, false), passes(found, true)]).toEqual([true, false]);
  expect(formatExploration(found, (_, text) => text, false).replaceAll('\n    ', ' ')).toMatch(
    /^0 findings, 1 undecided case\. .*\n {2}Undecided \(logged-error\): save in app.js After lose-reply at SET ada, "a" failed\. .* Look at app.js:1\. It is a bug if [^\n]*\n$/s,
  );
  expect(junitOf(found, false)).toContain('tests="1" failures="0" errors="0" skipped="1"');
  expect(junitOf(found, true)).toContain('tests="1" failures="1" errors="0" skipped="0"');
});

test('accepting an undecided cause hides neither a finding nor another function', async () => {
  const accepted = await accept({ a: swallows('ada', LOGGED) });
  const isClean = async (a: Body) => passes(await exploreSuite([{ a }], { accepted }), true);
  expect(await isClean(swallows('bob', LOGGED))).toBe(true);
  expect(await isClean(swallows('ada', FAILED))).toBe(false);
  expect(await isClean(swallows('ada', LOGGED, 'app.js:9:load'))).toBe(false);
});

test('a cause that another test proves is not undecided', async () => {
  const found = await exploreSuite([{ a: swallows('ada', LOGGED), b: swallows('bob', FAILED) }]);
  expect(found).toMatchObject({ findings: [{ harm: 'wrong result' }], undecided: [] });
});

const retried: Body = (fault) =>
  placed(
    testRun(fault ? 'INCR n | INCR n' : 'INCR n', { hasChangedTwice: true }),
    'app.js:1:save; app.js:1:save',
  );

test('the flaws of one line are one entry, whose acceptance covers each of them', async () => {
  const suite = { a: swallows('ada', FAILED), b: retried, c: swallows('bob', FAILED, 'app.js:2:save') };
  const found = await exploreSuite([suite]);
  expect(found.findings).toMatchObject([
    {
      harms: ['applied twice', 'wrong result'],
      otherTests: [{ name: 'a' }],
      also: [{ harm: 'wrong result', request: 'SET ada', exemption: null }],
    },
    { place: [{ line: 2 }], also: [] },
  ]);
  expect(formatExploration(found, (_, text) => text, false)).toMatch(
    /Also: +wrong result: SET ada, with lose-reply/,
  );
  const accepted = found.findings[0]!.toAccept.map((cause) => ({ ...cause, reason: 'Known.' }));
  expect(passes(await exploreSuite([{ a: suite.a, b: retried }], { accepted }), true)).toBe(true);
  const { findings } = await exploreSuite([{ a: suite.a, b: retried }], { accepted: accepted.slice(0, 1) });
  expect(findings).toMatchObject([{ harms: ['wrong result'] }]);
});

test('what is undecided on the line of a finding belongs to its entry, and is accepted with it', async () => {
  const suite = { a: swallows('ada', LOGGED), b: retried };
  expect(await exploreSuite([suite])).toMatchObject({
    findings: [{ harms: ['applied twice'], also: [{ exemption: 'logged-error' }] }],
    undecided: [],
  });
  expect(passes(await exploreSuite([suite], { accepted: await accept(suite) }), true)).toBe(true);
  const apart = await exploreSuite([{ a: swallows('ada', LOGGED, 'app.js:2:save'), b: retried }]);
  expect(apart).toMatchObject({ findings: [{ also: [] }], undecided: [{ place: [{ line: 2 }] }] });
});

test('a line that two rules leave undecided is listed once, and accepted for both', async () => {
  const suite = { a: swallows('ada', LOGGED), b: swallows('bob', { ...FAILED, message: '500 is not 200' }) };
  expect((await exploreSuite([suite])).undecided).toMatchObject([
    { exemption: 'error-in-assertion', also: [{ exemption: 'logged-error' }] },
  ]);
  expect(passes(await exploreSuite([suite], { accepted: await accept(suite) }), true)).toBe(true);
});
