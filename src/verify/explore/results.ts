/** What an exploration gathers as it goes, and the report that follows from that at any moment. */
import { formatCount } from '../../base/text/count.js';
import type { KnownTest } from './baseline.js';
import {
  type Attempt,
  type Exploration,
  type ExploreChoices,
  type SetAsideTest,
  TIME_LIMIT,
  type Untried,
} from './exploration.js';
import type { Findings } from './findings.js';
import { isChosen, type Plan, type Step, stepsOf, subjectOf } from './plan.js';
import type { Run } from './suite-run.js';
import type { Target } from './targets.js';

export interface Results {
  /** The runs without faults. */
  first: Run | null;
  second: Run | null;
  tests: readonly KnownTest[];
  setAside: SetAsideTest[];
  readonly attempts: Map<Step, Attempt>;
  readonly unconfirmed: Map<Step, Attempt>;
  readonly overheadsMs: number[];
  readonly warnings: string[];
  /** Why steps are left, if any are. */
  stop: Exclude<Untried['reason'], 'not chosen'>;
}

type Request = ExploreChoices & { readonly folder: string; readonly only: unknown };

export function newResults(): Results {
  return {
    first: null,
    second: null,
    tests: [],
    setAside: [],
    attempts: new Map(),
    unconfirmed: new Map(),
    overheadsMs: [],
    warnings: [],
    stop: 'budget',
  };
}

/** `delayMs`: what the fault adds on purpose. */
export function timeLimitOf(
  usual: { readonly durationMs: number },
  { timeLimitMs }: ExploreChoices,
  delayMs = 0,
): number {
  return timeLimitMs ?? TIME_LIMIT.factor * usual.durationMs + TIME_LIMIT.extraMs + delayMs;
}

export function reportOf(
  results: Results,
  request: Request,
  found: ReturnType<Findings['report']>,
  { skipped, steps: left }: Plan,
): Exploration {
  const { first, overheadsMs, second, stop, tests } = results;
  const attempts = [...results.attempts].sort(
    ([one], [other]) =>
      one.target.request.atMs - other.target.request.atMs ||
      request.effects.indexOf(one.effect) - request.effects.indexOf(other.effect),
  );
  const struck = attempts.filter(([, attempt]) => attempt.struck);
  const isBroken =
    tests.length === 0 && [first, second].some((run) => run !== null && run.summary.exitCode !== 0);
  const verdicts = [
    ['failed', found.findings.length > 0],
    ['interrupted', stop !== 'budget'],
    ['fails without faults', isBroken],
    ['empty', struck.length === 0],
  ] as const;
  const verdict = verdicts.find(([, holds]) => holds)?.[0] ?? 'passed';
  const countKinds = (counts: (target: Target) => boolean): number =>
    new Set(tests.flatMap(({ targets }) => targets.filter(counts).map(({ kind }) => kind))).size;
  const reads = countKinds((target) => !target.request.isWrite && isChosen(request, target));
  const unchosen = stepsOf(tests, request.effects).filter(
    ({ target }) => target.request.isWrite && !isChosen(request, target),
  );
  const overheadMs = overheadsMs.toSorted((one, other) => one - other)[overheadsMs.length >> 1];
  return {
    verdict,
    stoppedBy: stop === 'budget' ? null : stop,
    ...found,
    unusedAccepted: stop === 'budget' && left.length === 0 ? found.unusedAccepted : [],
    unconfirmed: [...results.unconfirmed.values()],
    runners: first?.runners ?? [],
    tests: tests.length,
    testsStruck: new Set(struck.map(([{ test }]) => test)).size,
    setAside: results.setAside,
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
    warnings: [
      ...results.warnings,
      ...gapsIn(results),
      ...(verdict === 'empty' && first !== null
        ? [whyEmpty(first, request, attempts.length + left.length > 0)]
        : []),
    ],
    timeLimitMs: tests.reduce(
      (most, test) => Math.max(most ?? 0, timeLimitOf(test, request)),
      request.timeLimitMs,
    ),
    overheadMs: overheadMs === undefined ? null : Math.round(overheadMs),
    folder: request.folder,
  };
}

function gapsIn({ first, tests }: Results): readonly string[] {
  if (first === null || tests.length === 0) return [];
  const runs = [...first.tests.values()];
  const { exitCode, output } = first.summary;
  const isUnexplained =
    exitCode === null ||
    (exitCode !== 0 && runs.every(({ result }) => result === 'passed' || result === 'skipped'));
  return [
    ...(runs.some(({ recording }) => recording.isPartial)
      ? ['There were too many distinct requests to record. The later ones are neither tried nor named.']
      : []),
    ...(isUnexplained
      ? [`The command did not end well without faults, so some tests may not have run. See ${output}`]
      : []),
  ];
}

function whyEmpty(
  { runners, summary, tests }: Run,
  { commands, only, reads }: Request,
  hasSteps: boolean,
): string {
  if (tests.size === 0)
    return 'The command ran no such test, so nothing was tested. Give --test a whole name, as the report prints it.';
  const where = runners.length === 0 ? '' : ' in the body of a test';
  if (summary.commands === 0)
    return `No client sent a command${where}, so nothing was tested. Does the application connect to $REDIS_URL? If it expects a fixed port, add --port 6379.`;
  if (hasSteps) return 'No fault struck, so nothing was tested.';
  const seen = `None of the ${formatCount(summary.commands, 'command')}${where}`;
  if (only !== null)
    return `${seen} fits --repeat, so nothing was tested. After a fix, explore the test without --repeat.`;
  const wanted =
    commands === null ? `was a write${reads ? ' or a read' : ' (--reads adds reads)'}` : 'fits --commands';
  return `${seen} ${wanted}, so nothing was tested.`;
}
