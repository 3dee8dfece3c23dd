/** Whole runs on simulated time, so that what is judged by timeouts comes out the same on any machine. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { planOf } from '../../../src/ui/cli/lab/lab-flags.js';
import { reportToJson } from '../../../src/ui/cli/lab/report-json.js';
import { formatReport } from '../../../src/ui/cli/lab/report-text.js';
import { TEST_NAMES, TESTS, type TestName } from '../../../src/verify/lab/catalog.js';
import { Clock } from '../../../src/verify/lab/clock.js';
import { LabRun, type Programs } from '../../../src/verify/lab/lab-run.js';
import { type LabPlan, USUAL_FAULTS } from '../../../src/verify/lab/plan.js';
import type { ProcessListener } from '../../../src/verify/lab/processes.js';
import { Scores } from '../../../src/verify/lab/scores.js';
import { runStages } from '../../../src/verify/lab/stages.js';
import { ModelNode, type Trait } from './model-node.js';

interface Setup extends Partial<LabPlan> {
  /** These words are spelled so that lab cannot read them. */
  readonly hidden?: RegExp;
  readonly isBusy?: boolean;
}

function simulateTime(): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
}

const reversed = (word: string): string => [...word].reverse().join('');

function modelsOf(
  names: readonly string[],
  listener: ProcessListener,
  trait: Trait | null,
  hidden = /^$/,
): Programs {
  const nodes = names.map(
    (src) =>
      new ModelNode(
        src,
        names.filter((name) => name !== src),
        trait,
        (dest, body) =>
          listener.onLine(
            src,
            JSON.stringify({ src, dest, body }).replace(hidden, (word) => `~${reversed(word)}~`),
          ),
      ),
  );
  const nothing = async (): Promise<void> => undefined;
  return {
    guarded: nothing(),
    start: nothing,
    close: nothing,
    kill: nothing,
    signal: nothing,
    endInput: nothing,
    hasUnfinishedLine: () => false,
    hasStored: () => false,
    logUntil: () => [],
    write: (name, line) => {
      const { body, src } = JSON.parse(line.replace(/~(\w+)~/g, (_, word) => reversed(word)));
      queueMicrotask(() => nodes[names.indexOf(name)]!.receive(src, body));
      return true;
    },
  };
}

async function lab(trait: Trait | null, { hidden, isBusy, ...more }: Setup = {}) {
  simulateTime();
  const folder = mkdtempSync(join(tmpdir(), 'conclave-test-'));
  const plan = { ...planOf(['./my node'], { nodes: 3, faults: USUAL_FAULTS, seed: 1 }), ...more };
  const run = new LabRun(plan, folder, (_command, names, _folder, listener) =>
    modelsOf(names, listener, trait, hidden),
  );
  onTestFinished(() => run.close().then(() => rmSync(folder, { recursive: true })));
  if (isBusy) setInterval(() => run.clock.noteDelay(300), 400);
  let isOver = false;
  const reported = runStages(run, plan, new AbortController().signal, new Scores(plan)).finally(() => {
    isOver = true;
  });
  while (!isOver) await vi.advanceTimersByTimeAsync(100);
  const report = await reported;
  const text = formatReport(report, { width: 80, isUnicode: false, paint: (_, plain) => plain });
  const named = (result: string) =>
    report.tests.filter((one) => one.result === result).map(({ name }) => name);
  return { ...report, named, json: reportToJson(report), text: text.replace(/\s+/g, ' '), tookMs: run.nowMs };
}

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
  ['rejoin', 'wants-longer-log', 'no-failover', 'Compare the last terms first'],
  ['rejoin', 'answers-by-index', 'linearizable', 'at that index is still the same'],
  ['rejoin', 'applies-at-once', 'linearizable', 'also as a follower', 5],
  ['figure-8', 'commits-at-once', 'commit-by-majority', 'A follower raises commitIndex only'],
  ['log-repair', 'never-goes-back', 'no-progress', 'lowers nextIndex'],
  ['missing-key', 'cas-creates', 'wrong-answer', 'Only a write creates a key'],
  ['zero-value', 'zero-is-missing', 'wrong-answer', '0 is a value'],
  ['failing-cas', 'blind-cas', 'wrong-answer', 'The right answer is "error 22"'],
])('%s finds the flaw %s', async (name, trait, kind, words, nodes = 3) => {
  const { finding, named, text } = await lab(trait, { only: [name], nodes });
  expect(finding?.kind).toBe(kind);
  expect(named('failed')).toEqual([name]);
  expect(text).toContain(words);
});

test('a finding ends with the command that tries its test again', async () => {
  const { json, text } = await lab('blind-cas', { nodes: 4, faults: ['drop'], fields: { term: ['era'] } });
  const retry =
    "conclave lab --only failing-cas --nodes 4 --faults drop --fields term=era --seed 1 -- './my node'";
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
  const { named, tookMs, verdict } = await lab('slow');
  expect(verdict).toBe('Ok');
  expect(named('not reached')).toEqual(['restarted-voter', 'restarts', 'kill']);
  expect(tookMs).toBeGreaterThan(75_000);
});

test.each<[Trait, TestName[]]>([
  ['only-elects', TEST_NAMES.filter((name) => TESTS[name].stage === 'elects' && name !== 'restarted-voter')],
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
  const page = readFileSync(new URL('../../../docs/learning/lab.md', import.meta.url), 'utf8');
  expect(TEST_NAMES.filter((name) => !page.includes(`\`${name}\``))).toEqual([]);
});
