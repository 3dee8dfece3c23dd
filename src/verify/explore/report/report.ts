/** Makes the report of an exploration from its baseline and the results of its trials. */
import { formatCount } from '../../../base/text/count.js';
import type { RecordedRequest } from '../../../contracts/recording/recording.js';
import {
  type Attempt,
  type Exploration,
  type ExploreChoices,
  type Gap,
  hasMissed,
  type Subject,
  timeLimitOf,
  type Untried,
} from '../exploration.js';
import { type Fault, faultsOf, isChosen, needsWindow, subjectOf } from '../plan/faults.js';
import { likenessOf } from '../plan/sample.js';
import { type Baseline, type BaselineTest, hasPassed, hasRunners, testsOf } from '../record/baseline.js';
import type { Target } from '../record/targets.js';
import type { TrialNotes } from '../run/trials.js';
import { showsFailedConnection } from '../suite/output.js';
import type { TestRun } from '../suite/suite-run.js';
import { gapsIn } from './gaps.js';
import type { withHalfDone } from './half-done.js';
import { elusiveIn, omissionsIn, whyElusive } from './omissions.js';

/** What the trials have shown so far. */
export interface Results extends TrialNotes {
  readonly found: ReturnType<typeof withHalfDone>;
  readonly attempts: ReadonlyMap<Fault, Attempt>;
  readonly unconfirmed: readonly Attempt[];
  /** The runs in which a limit of a node may have hidden a harm. */
  readonly limited: readonly TestRun[];
  /** The faults that were not tried yet, and how many need not be. */
  readonly left: readonly Fault[];
  readonly skipped: number;
  readonly isSampled: boolean;
  /** Left out unless that effect was chosen. */
  readonly overlaps?: OverlapResults | undefined;
}

/** What the overlaps of calls have shown so far. */
export interface OverlapResults
  extends Pick<Exploration, 'accepted' | 'findings' | 'omissions' | 'undecided'> {
  readonly pairs: number;
  readonly testsWithPairs: number;
  readonly attempts: readonly Attempt[];
  readonly left: readonly Subject[];
  readonly skipped: number;
  readonly gaps: readonly Gap[];
}

const NO_OVERLAPS: OverlapResults = {
  ...{ accepted: [], findings: [], omissions: [], undecided: [], attempts: [], left: [], gaps: [] },
  ...{ pairs: 0, testsWithPairs: 0, skipped: 0 },
};

export interface Ending {
  /** Why faults are left, if any are. */
  readonly stop: Exclude<Untried['reason'], 'not chosen'>;
  readonly error?: string;
}

type Request = ExploreChoices & {
  readonly folder: string;
  readonly only: unknown;
  readonly tests: unknown;
  readonly hasChosenPort: boolean;
};

export function reportOf(
  request: Request,
  baseline: Baseline,
  results: Results,
  { error, stop }: Ending,
): Exploration {
  const { isSampled, overheadsMs, overlaps = NO_OVERLAPS, unconfirmed } = results;
  const found = withOverlaps(results.found, overlaps);
  const left = [...results.left.map((fault) => subjectOf(fault)), ...overlaps.left];
  const { tests } = baseline;
  const setAside = [...baseline.setAside, ...results.setAside];
  const [first, second] = baseline.runs;
  const attempts = attemptsInOrder(results, request);
  const runs = [...attempts.map(([, attempt]) => attempt), ...overlaps.attempts];
  const struck = runs.filter((attempt) => attempt.struck);
  const verdict = verdictOf(baseline, stop, found.findings.length, struck.length);
  const countKinds = (counts: (target: Target) => boolean): number =>
    new Set(tests.flatMap(({ targets }) => targets.filter(counts).map(({ kind }) => kind))).size;
  const reads = countKinds((target) => !target.request.isWrite && isChosen(request, target));
  const unchosen = unchosenIn(tests, request);
  const overheadMs = overheadsMs.toSorted((one, other) => one - other)[overheadsMs.length >> 1];
  const notCovered = [...gapsIn(baseline, results.limited, isSampled), ...overlaps.gaps];
  const unchecked = unconfirmed.filter((attempt) => attempt.verdict !== 'no harm');
  const missed = missedIn(attempts, isSampled);
  const avoidable = missed.filter((fault) => whyElusive(fault) === null);
  const leftOut = [left, unchosen, avoidable, setAside, unchecked, notCovered];
  return {
    verdict,
    isComplete: stop === 'budget' && struck.length > 0 && leftOut.every(({ length }) => length === 0),
    stoppedBy: stop === 'budget' ? null : stop,
    ...found,
    unusedAccepted: stop === 'budget' && left.length === 0 ? found.unusedAccepted : [],
    unconfirmed,
    runners: [...new Set(baseline.runs.flatMap(({ runners }) => runners))],
    tests: tests.length,
    testsStruck: new Set(struck.map(({ test }) => test)).size,
    setAside,
    firstRun: first?.summary ?? null,
    controlRun: second?.summary ?? null,
    writes: countKinds((target) => target.request.isWrite),
    reads: request.reads || reads > 0 ? reads : null,
    ...(results.overlaps && { overlaps: { pairs: overlaps.pairs, tests: overlaps.testsWithPairs } }),
    faultsStruck: struck.length,
    faultsSkipped: results.skipped + overlaps.skipped,
    runs,
    untried: [
      ...left.map((subject) => ({ ...subject, reason: stop })),
      ...unchosen.map((fault) => ({ ...subjectOf(fault), reason: 'not chosen' as const })),
    ],
    notCovered,
    omissions: [
      ...(request.only === null ? omissionsIn(tests, request) : []),
      ...elusiveIn(missed),
      ...overlaps.omissions,
    ],
    warnings: [
      ...results.warnings,
      ...(error === undefined ? [] : [`An error ended the exploration: ${error}`]),
      ...baseline.warnings,
      ...notCovered.flatMap(({ reason, writes }) => (writes.length === 0 ? reason : [])),
      ...(verdict === 'empty' && baseline.cutRun === null ? [whyEmpty(baseline, request, results)] : []),
      ...portAdvice(baseline, request),
    ],
    timeLimitMs: longestLimitOf(tests, request),
    overheadMs: overheadMs === undefined ? null : Math.round(overheadMs),
    folder: request.folder,
  };
}

function longestLimitOf(tests: readonly BaselineTest[], request: Request): number | null {
  return tests.reduce((most, test) => Math.max(most ?? 0, timeLimitOf(test, request)), request.timeLimitMs);
}

function withOverlaps(found: Results['found'], overlaps: OverlapResults): Results['found'] {
  return {
    ...found,
    findings: [...found.findings, ...overlaps.findings],
    undecided: [...found.undecided, ...overlaps.undecided],
    accepted: [...new Set([...found.accepted, ...overlaps.accepted])],
    unusedAccepted: found.unusedAccepted.filter((entry) => !overlaps.accepted.includes(entry)),
  };
}

function attemptsInOrder(results: Results, request: Request): readonly (readonly [Fault, Attempt])[] {
  return [...results.attempts].sort(
    ([one], [other]) =>
      one.target.request.atMs - other.target.request.atMs ||
      request.effects.indexOf(one.effect) - request.effects.indexOf(other.effect),
  );
}

function unchosenIn(tests: readonly BaselineTest[], request: Request): readonly Fault[] {
  return faultsOf(
    tests,
    request.effects.filter((effect) => !needsWindow(effect) && !effect.isOncePerClient),
  ).filter(({ target }) => target.request.isWrite && !isChosen(request, target));
}

/** In a sample, a fault that has missed leaves nothing out if it has struck the same write in another test. */
function missedIn(attempts: readonly (readonly [Fault, Attempt])[], isSampled: boolean): readonly Fault[] {
  const struck = new Set(
    attempts.flatMap(([fault, attempt]) => (isSampled && !hasMissed(attempt) ? likenessOf(fault) : [])),
  );
  return attempts.flatMap(([fault, attempt]) =>
    hasMissed(attempt) && !struck.has(likenessOf(fault)) ? fault : [],
  );
}

function verdictOf(
  { cutRun, runs, tests }: Baseline,
  stop: Ending['stop'],
  findings: number,
  strikes: number,
): Exploration['verdict'] {
  if (findings > 0) return 'failed';
  if (stop !== 'budget') return 'interrupted';
  if (tests.length === 0 && cutRun === null && !runs.every(hasPassed)) return 'fails without faults';
  return strikes === 0 ? 'empty' : 'passed';
}

/** Returns nothing unless a client may have looked for Redis at another port. */
function portAdvice({ runs }: Baseline, { hasChosenPort }: Request): readonly string[] {
  const [first, hasTraffic] = [runs[0], runs.some((run) => run.hasTraffic)];
  if (first === undefined || hasTraffic || hasChosenPort || first.tests.size === 0) return [];
  const hasOtherError = Boolean(first.summary.exitCode) && !showsFailedConnection(first.printed);
  return hasOtherError
    ? []
    : ['If the application ignores $REDIS_URL and expects a fixed port, add --port 6379.'];
}

function whyEmpty(baseline: Baseline, request: Request, results: Results): string {
  const { commands, effects, only, reads } = request;
  const { runs, scriptRuns, tests } = baseline;
  const ran = testsOf([...runs, ...scriptRuns]);
  if (ran.length === 0)
    return request.tests === null
      ? 'The command ran no test, so nothing was tested.'
      : 'The command ran no such test, so nothing was tested. Give --test a whole name, as the report prints it.';
  const { overlaps = NO_OVERLAPS } = results;
  if (results.attempts.size + overlaps.attempts.length > 0) return 'No fault struck, so nothing was tested.';
  if (results.left.length + overlaps.left.length > 0)
    return 'The budget ended before the first fault, so nothing was tested.';
  if (results.setAside.length > 0)
    return 'Every test with a fault to try was skipped, so nothing was tested.';
  const where = hasRunners(baseline) ? ' in the body of a test' : '';
  if (ran.every(({ recording }) => recording.commands === 0))
    return `No client sent a command${where}, so nothing was tested.`;
  if (results.overlaps && effects.length === 0) {
    return overlaps.pairs === 0
      ? 'No two calls that a test awaits one after the other share a key, so nothing was tested.'
      : 'No call could be held at such a request, so nothing was tested. After a change of the code, explore the test without --repeat.';
  }
  const isWanted = (one: RecordedRequest): boolean => isChosen(request, { request: one });
  const hasTarget = tests.some(({ targets }) => targets.some((target) => isWanted(target.request)));
  const wanted = commands === null ? `was a write${reads ? ' or a read' : ''}` : 'fits --commands';
  if (!hasTarget && ran.some(({ recording }) => recording.requests.some(isWanted)))
    return `No command that ${wanted} came in both runs of a test that passed twice, so nothing was tested.`;
  const counts = [...runs, ...scriptRuns].map((run) =>
    testsOf([run]).reduce((sum, { recording }) => sum + recording.commands, 0),
  );
  const seen = `None of the ${formatCount(Math.max(...counts), 'command')}${where}`;
  if (only !== null)
    return `${seen} fits --repeat, so nothing was tested. After a fix, explore the test without --repeat.`;
  if (hasTarget || effects.every(needsWindow)) return `${seen} fits these effects, so nothing was tested.`;
  return `${seen} ${wanted}${commands === null && !reads ? ' (--reads adds reads)' : ''}, so nothing was tested.`;
}
