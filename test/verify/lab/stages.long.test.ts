/** Whole runs on simulated time, so that what is judged by timeouts comes out the same on any machine. */
import { readFileSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { FAULT_KINDS, TEST_NAMES, TESTS, type TestName } from '../../../src/verify/lab/catalog.js';
import { Clock } from '../../../src/verify/lab/clock.js';
import type { Trait } from './model-node.js';
import { lab, type Setup, simulateTime } from './simulated-lab.js';

test.each<[TestName, Trait, string, string, number?]>([
  ['stable-leader', 'rare-beats', 'unstable-leader', 'several times within the shortest'],
  ['stable-leader', 'deaf-to-beats', 'unstable-leader', 'timer again at each AppendEntries'],
  ['split-vote', 'fixed-timeout', 'same-timeouts', 'new random election timeout'],
  ['lost-election', 'stands-once', 'no-candidate', 'A candidate keeps its election timer'],
  ['deposed-leader', 'deaf-to-replies', 'keeps-leading', 'also of a reply'],
  ['deposed-leader', 'timer-stays-off', 'no-candidate', 'steps down needs its election timer'],
  ['hopeless-candidate', 'refusal-resets', 'no-candidate', 'not when it refuses'],
  ['follower-away', 'needs-all', 'no-progress', 'count the leader itself'],
  ['leader-away', 'needs-all', 'no-progress', 'count the leader itself'],
  ['follower-away', 'alone', 'no-progress', 'Only n2 was away'],
  ['follower-away', 'shares-values-and-greets', 'unreplicated', 'while it was cut off'],
  ['repeated-votes', 'keeps-votes', 'elected-by-majority', 'votes of the current term', 5],
  ['figure-8', 'compares-commits', 'up-to-date-vote', 'would overwrite it'],
  ['isolated-leader', 'refuses-cas-alone', 'linearizable', 'Put every cas into the log'],
  ['late-snapshot', 'snapshots-go-back', 'keep-acknowledged', 'Ignore a snapshot'],
  ['late-snapshot', 'snapshots-cut-log', 'keep-acknowledged', 'keep the entries that follow it'],
  ['late-snapshot', 'snapshots-reset-values', 'linearizable', 'do not show which node went wrong'],
  ['restarted-voter', 'stores-nothing', 'one-vote', 'had stored nothing in the folder'],
  ['restarted-voter', 'late-vote', 'one-vote', 'is restarted'],
  ['restarted-candidate', 'late-candidacy', 'refuse-old-term', 'check what is stored'],
  ['restarted-term', 'late-term-of-append_entries', 'refuse-old-term', 'check what is stored'],
  ['restarted-term', 'late-term-of-append_entries_res', 'refuse-old-term', 'check what is stored'],
  ['restarted-term', 'late-term-of-request_vote', 'refuse-old-term', 'check what is stored'],
  ['restarts', 'late-entries', 'keep-acknowledged', 'check what is stored'],
  ['restarted-repair', 'late-repair', 'keep-acknowledged', 'check what is stored'],
  ['rejoin', 'wants-longer-log', 'no-failover', 'Compare the last terms first'],
  ['rejoin', 'answers-by-index', 'linearizable', 'at that index is still the same'],
  ['rejoin', 'applies-at-once', 'linearizable', 'also as a follower', 5],
  ['figure-8', 'commits-at-once', 'commit-by-majority', 'A follower raises commitIndex only'],
  ['log-repair', 'never-goes-back', 'no-progress', 'lowers nextIndex'],
  ['missing-key', 'cas-creates', 'wrong-answer', 'Only a write creates a key'],
  ['zero-value', 'zero-is-missing', 'wrong-answer', '0 is a value'],
  ['failing-cas', 'blind-cas', 'wrong-answer', 'The right answer is "error 22"'],
])('%s finds the flaw %s', async (name, trait, kind, words, nodes = 3) => {
  const { finding, named, text } = await lab(trait, { only: [name], nodes, faults: FAULT_KINDS });
  expect(finding?.kind).toBe(kind);
  expect(named('failed')).toEqual([name]);
  expect(text).toContain(words);
});

// n2 leads first, so it is the one that becomes a follower with stale entries, or is restarted.
test.each<[TestName, Trait, RegExp, string]>([
  ['longer-follower', 'reports-own-end', /n2/, 'Broken rule: A follower acknowledges only what it was sent'],
  ['longer-follower', 'hints-own-end', /n[01]/, 'do not show whether that field is meant as matchIndex'],
  ['follower-commit', 'commits-when-refusing', /n2/, 'A follower raises commitIndex only'],
  ['follower-commit', 'commits-before-check', /n2/, 'A follower raises commitIndex only'],
  ['figure-8', 'commits-at-once', /n[01]/, 'when it began to lead, before any reply'],
  ['restarted-leader', 'late-request', /n2/, 'n2 was killed and restarted in between'],
])('%s blames the node with the flaw %s', async (name, trait, node, words) => {
  const { finding, text } = await lab(trait, { only: [name], faults: FAULT_KINDS });
  expect(finding?.node).toMatch(node);
  expect(text).toContain(words);
  expect(text).not.toContain('Set matchIndex from');
});

test('--keep-going gives every test the result that it has alone', async () => {
  const only: TestName[] = ['late-votes', 'follower-away', 'late-acks', 'log-repair', 'duplicate'];
  const { json, named, tests, text } = await lab('needs-all', { only, keepsGoing: true });
  expect(named('failed')).toEqual(['follower-away', 'log-repair']);
  expect(text).toContain('Of 8 chosen tests, 6 passed and 2 failed.');
  expect(json).toMatchObject({ verdict: 'Illegal', counts: { passed: 6, failed: 2, chosen: 8 } });
  expect(json).toHaveProperty(
    ['tests', TEST_NAMES.indexOf('log-repair'), 'finding', 'retry'],
    expect.stringContaining('--only log-repair'),
  );
  for (const name of only) {
    const at = TEST_NAMES.indexOf(name);
    expect((await lab('needs-all', { only: [name] })).tests[at]!.result).toBe(tests[at]!.result);
  }
});

test('--keep-going does not wait in every test for nodes that serve nobody', async () => {
  const { tests } = await lab('leads-before-others-start', { faults: [], keepsGoing: true });
  expect(tests.at(-1)).toMatchObject({ result: 'not reached', obstacle: 'basis', tries: 0 });
});

// The fourth try is the first of missing-key.
const byChance = (later: Trait | null): Setup => ({
  only: ['missing-key', 'failing-cas'],
  traitOf: (count) => (count === 4 ? 'cas-creates' : later),
});

test('a finding by chance counts against the test that repeats it', async () => {
  const { named, text } = await lab(null, byChance('blind-cas'));
  expect(named('failed')).toEqual(['failing-cas']);
  expect(text).toMatch(/missing-key \(in 1 of 3 tries\).*--only failing-cas --repeat 3 /);
});

test('a finding that no test repeats still fails its own, and is tried again more often', async () => {
  const { named, text, verdict } = await lab(null, byChance(null));
  expect([verdict, named('failed')]).toEqual(['Illegal', ['missing-key']]);
  expect(text).toContain('--only missing-key --repeat 30 ');
});

test('a finding by chance is not excused by another bug', async () => {
  const { named } = await lab(null, { ...byChance('needs-all'), only: ['missing-key', 'follower-away'] });
  expect(named('failed')).toEqual(['missing-key', 'follower-away']);
});

test('--repeat fails a test whose last try fails', async () => {
  const traitOf = (count: number) => (count === 6 ? 'blind-cas' : null);
  expect((await lab(null, { only: ['failing-cas'], repeat: 3, traitOf })).named('failed')).toEqual([
    'failing-cas',
  ]);
});

test('a run with few tests still takes its minute', async () => {
  const { tookMs, verdict } = await lab('slow', { faults: ['kill'] });
  expect(verdict).toBe('Ok');
  expect(tookMs).toBeGreaterThanOrEqual(60_000);
});

test('only a pass of all tests is a plain Ok', async () => {
  expect((await lab(null, { faults: FAULT_KINDS, isStrict: true })).text).toContain(' Ok: ');
  const { text, verdict } = await lab(null, { only: ['late-acks'], isStrict: true });
  expect(verdict).toBe('Ok');
  expect(text).toMatch(/survives faults 1 of \d+ tests passed.* Ok for 4 of \d+ tests: /);
});

test.each<Setup>([{}, { faults: [] }, { only: ['zero-value'] }, { keepsGoing: true }])(
  'nodes that share their values without a message fail with %j',
  async (setup) => {
    expect((await lab('shares-values', setup)).finding).toMatchObject({
      kind: 'unreplicated',
      cause: 'silence',
    });
  },
);

test('nodes that store outside their folders are shared by the tests, and not accused', async () => {
  const { text, verdict } = await lab('stores-elsewhere', { only: ['zero-value', 'missing-key', 'rejoin'] });
  expect(verdict).toBe('Ok');
  expect(text).toContain('New nodes remembered an earlier test');
});

test('such nodes are not accused either if their elections cannot be read', async () => {
  const hidden = /\w*(term|vote|entries|index|commit|success)\w*/gi;
  const { verdict } = await lab('stores-elsewhere', {
    only: ['zero-value', 'missing-key'],
    repeat: 2,
    hidden,
  });
  expect(verdict).toBe('Ok');
});

test('a mistake while the timers are measured is not lost', async () => {
  const { finding, named } = await lab('fails-in-second-term', { only: ['late-acks'] });
  expect(finding).toMatchObject({ kind: 'unknown-address', test: null });
  expect(named('failed')).toEqual([]);
});

test('a report with a finding keeps the hint on --fields', async () => {
  const { text } = await lab('blind-cas', { only: ['failing-cas'], hidden: /lastLogTerm/g });
  expect(text).toMatch(/wrong answer.*--fields lastLogTerm=NAME/);
});

test('a finding ends with the command that tries its test again', async () => {
  const { json, text } = await lab('blind-cas', { nodes: 4, faults: ['drop'], fields: { term: ['era'] } });
  const retry =
    "conclave lab --only failing-cas --repeat 3 --nodes 4 --faults drop --fields term=era --seed 1 -- './my node'";
  expect(text.trimEnd().slice(-retry.length)).toBe(retry);
  expect(json).toMatchObject({ finding: { retry } });
  expect(json).toHaveProperty(
    'tests',
    expect.arrayContaining([
      expect.objectContaining({ name: 'pause', result: 'not reached', reason: '--faults lacks pause' }),
      expect.objectContaining({ name: 'drop', result: 'not reached', reason: 'the run had ended' }),
    ]),
  );
});

test('a leader counts although it was last heard while the others were starting', async () => {
  const { finding, named } = await lab('leads-before-others-start', { faults: [] });
  expect(finding?.kind).toBe('no-service');
  expect(named('passed')).toContain('first-election');
});

test('a node with slow timers gets the time for all tests', async () => {
  const { named, text, tookMs, verdict } = await lab('slow');
  expect(text).toContain('No node was killed');
  expect(verdict).toBe('Ok');
  expect(named('not reached')).toEqual(TEST_NAMES.filter((name) => /restart|kill/.test(name)));
  expect(tookMs).toBeGreaterThan(75_000);
});

test.each<[Trait, TestName[]]>([
  ['only-elects', TEST_NAMES.filter((name) => TESTS[name].stage === 'elects' && !name.startsWith('restart'))],
  ['snapshots', ['late-snapshot', 'follower-commit']],
  ['ignores-candidates', ['two-candidates', 'old-acks']],
  ['refuses-failures', ['missing-key', 'failing-cas']],
  ['resets-in-new-term', ['hopeless-candidate', 'rejoin']],
])('the style %s passes its tests', async (trait, only) => {
  expect(await lab(trait, { only })).toMatchObject({ finding: null, verdict: 'Ok' });
});

test('a program that is not read as Raft passes by its answers and its progress', async () => {
  const { named, verdict } = await lab(null, {
    durationMs: 1000,
    hidden: /\w*(term|vote|entries|index|commit|success)\w*/gi,
  });
  expect(verdict).toBe('Ok');
  expect(named('passed')).toContain('follower-away');
});

test.each<[string, Trait | null, Setup, string]>([
  ['a field cannot be read', null, { hidden: /lastLogTerm/g, durationMs: 5000 }, '--fields lastLogTerm=NAME'],
  ['no fault was completed in time', 'slow', { durationMs: 1000 }, 'Leave out --time'],
  [
    '--repeat runs out of time',
    null,
    { only: ['re-election'], repeat: 30, durationMs: 4000 },
    'the time was over',
  ],
  [
    'nodes serve without a log',
    'shares-values-and-elects',
    { faults: [], durationMs: 1000 },
    'no message had an entry',
  ],
  ['--strict misses a test', null, { durationMs: 3000, isStrict: true }, '--strict demands'],
  ['a chosen test was not reached', 'alone', { only: ['figure-8'] }, 'no election was read'],
  ['leaders change on a busy machine', 'rare-beats', { only: ['stable-leader'], isBusy: true }, 'too busy'],
  [
    'a busy machine stalls',
    'needs-all',
    { only: ['leader-away'], durationMs: 1000, isBusy: true },
    'too busy',
  ],
])('the verdict is unknown if %s', async (_, trait, setup, words) => {
  const { text, verdict } = await lab(trait, setup);
  expect(verdict).toBe('Unknown');
  expect(text).toContain(words);
});

test('time in which conclave is suspended does not count', () => {
  simulateTime();
  const clock = new Clock();
  const act = vi.fn();
  clock.after(10_000, act);
  // A suspended process does not tick.
  clock.close();
  vi.advanceTimersByTime(15_000);
  expect(clock.nowMs).toBeLessThan(1000);
  expect(act).not.toHaveBeenCalled();
});

test('the manual names every test', () => {
  const page = readFileSync(new URL('../../../docs/reference/lab-tests.md', import.meta.url), 'utf8');
  expect(TEST_NAMES.filter((name) => !page.includes(`\`${name}\``))).toEqual([]);
});
