/** What an exploration gathers as it goes, and the report that follows from that at any moment. */
import { formatCount } from '../../../base/text/count.js';
import {
  type Attempt,
  type Exploration,
  type ExploreChoices,
  hasMissed,
  type SetAsideTest,
  timeLimitOf,
  type Untried,
} from '../exploration.js';
import type { KnownTest } from '../planning/baseline.js';
import type { Plan } from '../planning/plan.js';
import { trialOf } from '../planning/sample.js';
import { isChosen, needsWindow, type Step, stepsOf, subjectOf } from '../planning/steps.js';
import { hasPassed, type Survey, testsOf } from '../planning/survey.js';
import type { Target } from '../planning/targets.js';
import { showsFailedConnection } from '../running/output.js';
import type { TestRun } from '../running/suite-run.js';
import type { Findings } from './findings.js';
import { gapsIn } from './gaps.js';
import { elusiveIn, whyElusive } from './omissions.js';

export interface Results {
  readonly survey: Survey;
  tests: readonly KnownTest[];
  setAside: SetAsideTest[];
  readonly attempts: Map<Step, Attempt>;
  readonly unconfirmed: Map<Step, Attempt>;
  /** The runs with faults in which a limit of a node may have hidden a harm. */
  readonly limited: TestRun[];
  readonly overheadsMs: number[];
  omissions: readonly string[];
  readonly warnings: string[];
  /** Why steps are left, if any are. */
  stop: Exclude<Untried['reason'], 'not chosen'>;
}

type Request = ExploreChoices & {
  readonly folder: string;
  readonly only: unknown;
  readonly hasChosenPort: boolean;
};

export function newResults(survey: Survey): Results {
  return {
    survey,
    tests: [],
    setAside: [],
    attempts: new Map(),
    unconfirmed: new Map(),
    limited: [],
    overheadsMs: [],
    omissions: [],
    warnings: [],
    stop: 'budget',
  };
}

export function reportOf(
  results: Results,
  request: Request,
  found: ReturnType<Findings['report']>,
  { isLarge, skipped, steps: left }: Plan,
): Exploration {
  const { overheadsMs, setAside, stop, survey, tests } = results;
  const [first, second] = survey.runs;
  const attempts = attemptsInOrder(results, request);
  const struck = attempts.filter(([, attempt]) => attempt.struck);
  const verdict = verdictOf(results, found.findings.length, struck.length);
  const countKinds = (counts: (target: Target) => boolean): number =>
    new Set(tests.flatMap(({ targets }) => targets.filter(counts).map(({ kind }) => kind))).size;
  const reads = countKinds((target) => !target.request.isWrite && isChosen(request, target));
  const unchosen = unchosenIn(tests, request);
  const overheadMs = overheadsMs.toSorted((one, other) => one - other)[overheadsMs.length >> 1];
  const notCovered = gapsIn(survey, tests, results.limited, isLarge);
  const unconfirmed = [...results.unconfirmed.values()];
  const unchecked = unconfirmed.filter((attempt) => attempt.verdict !== 'no harm');
  const missed = missedIn(attempts, isLarge);
  const avoidable = missed.filter((step) => whyElusive(step) === null);
  const leftOut = [left, unchosen, avoidable, setAside, unchecked, notCovered];
  return {
    verdict,
    isComplete: stop === 'budget' && struck.length > 0 && leftOut.every(({ length }) => length === 0),
    stoppedBy: stop === 'budget' ? null : stop,
    ...found,
    unusedAccepted: stop === 'budget' && left.length === 0 ? found.unusedAccepted : [],
    unconfirmed,
    runners: [...new Set(survey.runs.flatMap(({ runners }) => runners))],
    tests: tests.length,
    testsStruck: new Set(struck.map(([{ test }]) => test)).size,
    setAside,
    firstRun: first?.summary ?? null,
    controlRun: second?.summary ?? null,
    writes: countKinds((target) => target.request.isWrite),
    reads: request.reads || reads > 0 ? reads : null,
    faultsStruck: struck.length,
    faultsSkipped: skipped,
    runs: attempts.map(([, attempt]) => attempt),
    untried: [
      ...left.map((step) => ({ ...subjectOf(step), reason: stop })),
      ...unchosen.map((step) => ({ ...subjectOf(step), reason: 'not chosen' as const })),
    ],
    notCovered,
    omissions: [...results.omissions, ...elusiveIn(missed)],
    warnings: [
      ...results.warnings,
      ...adapterWarnings(survey),
      ...notCovered.flatMap(({ reason, writes }) => (writes.length === 0 ? reason : [])),
      ...(verdict === 'empty' && survey.cutRun === null
        ? [whyEmpty(survey, request, attempts.length + left.length > 0)]
        : []),
      ...portAdvice(survey, request),
    ],
    timeLimitMs: tests.reduce(
      (most, test) => Math.max(most ?? 0, timeLimitOf(test, request)),
      request.timeLimitMs,
    ),
    overheadMs: overheadMs === undefined ? null : Math.round(overheadMs),
    folder: request.folder,
  };
}

function attemptsInOrder(results: Results, request: Request): readonly (readonly [Step, Attempt])[] {
  return [...results.attempts].sort(
    ([one], [other]) =>
      one.target.request.atMs - other.target.request.atMs ||
      request.effects.indexOf(one.effect) - request.effects.indexOf(other.effect),
  );
}

function unchosenIn(tests: readonly KnownTest[], request: Request): readonly Step[] {
  return stepsOf(
    tests,
    request.effects.filter((effect) => !needsWindow(effect) && !effect.isOncePerClient),
  ).filter(({ target }) => target.request.isWrite && !isChosen(request, target));
}

/** In a sample, a fault that has missed leaves nothing out if it has struck the same write in another test. */
function missedIn(attempts: readonly (readonly [Step, Attempt])[], isSampled: boolean): readonly Step[] {
  const struck = new Set(
    attempts.flatMap(([step, attempt]) => (isSampled && !hasMissed(attempt) ? trialOf(step) : [])),
  );
  return attempts.flatMap(([step, attempt]) =>
    hasMissed(attempt) && !struck.has(trialOf(step)) ? step : [],
  );
}

function verdictOf(
  { stop, survey, tests }: Results,
  findings: number,
  strikes: number,
): Exploration['verdict'] {
  if (findings > 0) return 'failed';
  if (stop !== 'budget') return 'interrupted';
  if (tests.length === 0 && survey.cutRun === null && !survey.runs.every(hasPassed))
    return 'fails without faults';
  return strikes === 0 ? 'empty' : 'passed';
}

function adapterWarnings({ brokenRun, runs, standIns }: Survey): readonly string[] {
  if (brokenRun === null) return [...standIns.warnings, ...new Set(runs.flatMap(({ warnings }) => warnings))];
  return [
    `The command failed with conclave's adapters and passed without them, so its tests count as one. docs/ADAPTERS.md lists the runners and the variables that they need. The error is in ${brokenRun.summary.output}`,
  ];
}

/** Returns nothing unless a client may have looked for Redis at another port. */
function portAdvice({ hasTraffic, runs: [first] }: Survey, { hasChosenPort }: Request): readonly string[] {
  if (first === undefined || hasTraffic || hasChosenPort || first.tests.size === 0) return [];
  const hasOtherError = Boolean(first.summary.exitCode) && !showsFailedConnection(first.printed);
  return hasOtherError
    ? []
    : ['If the application ignores $REDIS_URL and expects a fixed port, add --port 6379.'];
}

function whyEmpty(survey: Survey, { commands, effects, only, reads }: Request, hasSteps: boolean): string {
  if (testsOf(survey.runs).length === 0)
    return 'The command ran no such test, so nothing was tested. Give --test a whole name, as the report prints it.';
  const where = survey.hasRunners ? ' in the body of a test' : '';
  const count = Math.max(...[...survey.runs, ...survey.scriptRuns].map(({ summary }) => summary.commands));
  if (count === 0) return `No client sent a command${where}, so nothing was tested.`;
  if (hasSteps) return 'No fault struck, so nothing was tested.';
  const seen = `None of the ${formatCount(count, 'command')}${where}`;
  if (only !== null)
    return `${seen} fits --repeat, so nothing was tested. After a fix, explore the test without --repeat.`;
  if (effects.every(needsWindow)) return `${seen} fits these effects, so nothing was tested.`;
  const wanted =
    commands === null ? `was a write${reads ? ' or a read' : ' (--reads adds reads)'}` : 'fits --commands';
  return `${seen} ${wanted}, so nothing was tested.`;
}
