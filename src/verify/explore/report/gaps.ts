/** Says which writes of the command no fault can reach, and why. Ordinary set-up and clean-up are left alone on purpose, and are no gap. */
import { shapeOf } from '../../../contracts/recording/key-shape.js';
import { kindOfRequest, LIMITS, type RecordedRequest } from '../../../contracts/recording/recording.js';
import { COVERAGE_RUNNER } from '../adapters/protocol.js';
import { type Gap, type NamedTest, testText } from '../exploration.js';
import { writerOf } from '../plan/sample.js';
import { type Baseline, hasPassed, isFailure, named, testsOf } from '../record/baseline.js';
import { commandsOf, describeRequest, groupBy } from '../requests.js';
import type { Stray } from '../suite/strays.js';
import { keyOf, type Run, type TestRun } from '../suite/suite-run.js';

const REASONS: Readonly<Record<Stray['place'], string>> = {
  script:
    'They were sent outside the test runners, and the command fails even without faults, or if no test is selected. Explore that script on its own.',
  'no test': 'Their process reported no test. Explore it with --no-adapters.',
  'no body': 'The adapter did not see the body of the test. Explore it with --no-adapters.',
  again:
    'The command runs the test more than once, and only the first time gets faults. Explore each configuration on its own.',
};

export function gapsIn(baseline: Baseline, limited: readonly TestRun[], isSampled: boolean): readonly Gap[] {
  const { runs, scriptRuns, tests } = baseline;
  if (baseline.cutRun !== null) return [budgetGapOf(baseline.cutRun)];
  const unreached = unreachedIn(baseline);
  const last = runs.at(-1);
  if (last === undefined || tests.length === 0) return unreached;
  const gaps = [...limitsIn([...testsOf([...runs, ...scriptRuns]), ...limited])];
  const add = (test: NamedTest | null, requests: readonly RecordedRequest[], reason: string): void => {
    const writes = requests.filter(({ isWrite }) => isWrite).map((one) => describeRequest(one, shapeOf));
    if (writes.length > 0) gaps.push({ test, writes: [...new Set(writes)], reason });
  };

  // A run that leaves out tests can leave a process with nothing but its set-up.
  const strays = runs.flatMap((run, at) => run.strays.filter(({ place }) => at === 0 || place !== 'no test'));
  for (const alike of groupBy(strays, ({ id, place }) => `${place} ${keyOf(id)}`).values()) {
    const [{ id, place }] = alike;
    if (place === 'script' && scriptRuns.length > 0 && scriptRuns.every(hasPassed)) continue;
    add(
      id && named(id),
      alike.flatMap(({ writes }) => writes),
      REASONS[place],
    );
  }
  for (const [{ id, recording, result }] of groupBy(testsOf(runs), (test) => keyOf(test.id)).values()) {
    if (result === 'skipped')
      add(id && named(id), recording.requests, 'The test skips itself, or is expected to fail.');
  }
  // A sample would not have tried a write in every test anyway.
  const sampled = new Set(
    isSampled ? tests.flatMap((test) => test.targets.map(({ request }) => writerOf(request, test))) : [],
  );
  for (const test of tests) {
    const kinds = new Set(test.targets.map(({ kind }) => kind));
    const unsteady = test.usual
      .flat()
      .filter(
        (request) => !kinds.has(kindOfRequest(request, test.shaper)) && !sampled.has(writerOf(request, test)),
      );
    const left = new Set(unsteady);
    const byRun = test.usual.map((all) => new Set(all.filter((one) => left.has(one)).map(commandsOf)));
    const isInBoth = (request: RecordedRequest): boolean =>
      byRun.every((all) => all.has(commandsOf(request)));
    add(
      test.named,
      unsteady.filter(isInBoth),
      'The two runs without faults sent them with keys that are not alike.',
    );
    add(
      test.named,
      unsteady.filter((one) => !isInBoth(one)),
      'Only one of two runs without faults sent them.',
    );
  }

  if (unreached.length === 0 && !runs.some(hasPassed)) {
    const reason = `The command did not end well without faults, so some tests may not have run. See ${last.summary.output}`;
    gaps.push({ test: null, writes: [], reason });
  }
  return [...gaps, ...unreached];
}

/** Names each limit that a node has reached in one of these runs. */
function limitsIn(runs: readonly TestRun[]): readonly Gap[] {
  const gaps = runs.flatMap(({ id, recording }) => {
    const test = id && named(id);
    const subject = test === null ? 'The command' : testText(test);
    return recording.limits.map((limit) => ({
      test,
      writes: [],
      reason: `${subject} reached a limit. ${LIMITS[limit]}`,
    }));
  });
  return [...groupBy(gaps, ({ reason }) => reason).values()].map(([first]) => first);
}

/** The command is opaque, so there may or may not be steps behind the one that failed. */
function unreachedIn({ hasChosenTests, plainRun }: Baseline): readonly Gap[] {
  if (plainRun === null || plainRun.runners.length === 0 || hasChosenTests) return [];
  const failed = plainRun.exits.find(({ code }) => code !== 0);
  if (failed === undefined && hasPassed(plainRun)) return [];
  const step =
    failed?.runner === COVERAGE_RUNNER
      ? 'The run with coverage'
      : (failed?.runner ?? 'A step of the command');
  const advice = testsOf([plainRun]).some(isFailure)
    ? ' --keep-going leaves out failing tests and runs such steps, even a deployment.'
    : '';
  const reason = `${step} fails without faults, so nothing behind it that needs it to pass was run or explored.${advice} See ${plainRun.summary.output}`;
  return [{ test: null, writes: [], reason }];
}

function budgetGapOf({ summary, unfinished }: Run): Gap {
  const test = unfinished ? named(unfinished) : null;
  const running = test === null ? 'the command' : testText(test);
  const reason = `The budget ended while ${running} was running without faults, so nothing was tested. Raise --budget, or end a test that hangs with --time-limit. See ${summary.output}`;
  return { test, writes: [], reason };
}
