/** How each test of a run has fared. */

import {
  type FaultName,
  isChosen,
  isFault,
  isOfSort,
  lackingKinds,
  type Stage,
  TEST_NAMES,
  TESTS,
  type TestName,
} from './catalog.js';
import type { LabPlan } from './plan.js';
import type { ReportedFinding } from './reported-finding.js';
import { isOnProgress } from './rules/finding.js';

/** Why a test was not reached. */
export type Obstacle =
  | 'not-chosen'
  | 'faults'
  | 'not-raft'
  | 'missed'
  | 'refused'
  | 'busy'
  | 'time'
  | 'ended'
  | 'basis'
  | 'no-entries';

/** A test cannot go on, mostly because it did not get the messages that it waited for. That is no finding. */
export class Missed extends Error {
  constructor(readonly obstacle: Obstacle = 'missed') {
    super(obstacle);
  }
}

export interface TestResult {
  readonly name: TestName;
  readonly stage: Stage;
  readonly result: 'passed' | 'failed' | 'not reached';
  readonly obstacle: Obstacle | null;
  readonly tries: number;
  /** How many of the tries had a finding. */
  readonly failures: number;
  /** The last of them. A test that has passed has one only if it came by chance, and another test repeats it. */
  readonly finding: ReportedFinding | null;
}

/** `chosen` counts the tests that `--only` and `--faults` allow. */
export function countsOf(
  tests: readonly TestResult[],
): Readonly<Record<'passed' | 'failed' | 'chosen' | 'all', number>> {
  return {
    passed: tests.filter(({ result }) => result === 'passed').length,
    failed: tests.filter(({ result }) => result === 'failed').length,
    chosen: tests.filter(({ obstacle }) => obstacle !== 'not-chosen' && obstacle !== 'faults').length,
    all: tests.length,
  };
}

export interface FaultTally {
  readonly name: FaultName;
  readonly isAimed: boolean;
  readonly tried: number;
  readonly completed: number;
}

interface Score {
  tries: number;
  passes: number;
  readonly findings: ReportedFinding[];
  /** Most further tries did not repeat its finding. */
  isByChance: boolean;
  obstacle: Obstacle | null;
}

/** The same lack of progress has another name in each situation. */
const isAlike = (one: ReportedFinding, other: ReportedFinding): boolean =>
  one.kind === other.kind || (isOnProgress(one) && isOnProgress(other));

export class Scores {
  /** The tests that the flags allow. */
  readonly planned: readonly TestName[];
  /** The test that has begun last. */
  current: TestName | null = null;
  /** What was found while lab measured the timers. It counts against no test, and mostly a later one finds it again. */
  findingBetweenTests: ReportedFinding | null = null;
  private readonly scores = new Map<TestName, Score>();
  private readonly tallies = new Map<FaultName, { tried: number; completed: number }>();

  constructor(private readonly plan: Pick<LabPlan, 'faults' | 'only' | 'repeat'>) {
    this.planned = TEST_NAMES.filter((name) => this.exclusionOf(name) === null);
  }

  get faults(): FaultTally[] {
    return TEST_NAMES.filter(isFault)
      .filter((name) => this.planned.includes(name) || this.tallies.has(name))
      .map((name) => ({ name, isAimed: !isOfSort(name, 'random'), ...this.tallyOf(name) }));
  }

  /** The kinds of the findings that earlier tests have repeated. */
  get kinds(): ReportedFinding['kind'][] {
    const names = this.planned.filter((name) => name !== this.current && this.repeats(name));
    return names.flatMap((name) => this.of(name).findings.map(({ kind }) => kind));
  }

  /** The finding to work on first: that of the first test which repeats it, or else any. */
  get finding(): ReportedFinding | null {
    const names = [...this.planned.filter((name) => this.repeats(name)), ...this.planned];
    return names.flatMap((name) => this.of(name).findings.slice(-1))[0] ?? this.findingBetweenTests;
  }

  of(name: TestName): Score {
    const score = this.scores.get(name) ?? {
      tries: 0,
      passes: 0,
      findings: [],
      isByChance: false,
      obstacle: this.exclusionOf(name),
    };
    this.scores.set(name, score);
    return score;
  }

  /** How often a fault was injected, by its own test or by `mixed`. */
  tallyOf(name: FaultName): { tried: number; completed: number } {
    const tally = this.tallies.get(name) ?? { tried: 0, completed: 0 };
    this.tallies.set(name, tally);
    return tally;
  }

  /** `--repeat` does not apply to the tests that `--only` merely builds on. */
  passesDue(name: TestName): number {
    const { only, repeat = 1 } = this.plan;
    return only === undefined || only.includes(name) ? repeat : 1;
  }

  /** Counts a try of the test. */
  begin(name: TestName): Score {
    this.current = name;
    this.of(name).tries += 1;
    return this.of(name);
  }

  /** Whether the test has a finding that did not come by chance. */
  repeats(name: TestName): boolean {
    const { findings, isByChance } = this.of(name);
    return findings.length > 0 && !isByChance;
  }

  /** A bug that strikes by chance would change a grade from run to run. So it counts only against the tests that repeat it, if there are any. */
  get results(): TestResult[] {
    const repeated = this.planned.flatMap((name) => (this.repeats(name) ? this.of(name).findings : []));
    return TEST_NAMES.map((name) => {
      const { findings, isByChance, obstacle, passes, tries } = this.of(name);
      const test = {
        name,
        stage: TESTS[name].stage,
        tries,
        failures: findings.length,
        finding: findings.at(-1) ?? null,
      };
      const isCountedElsewhere =
        isByChance && findings.every((one) => repeated.some((other) => isAlike(one, other)));
      if (findings.length > 0 && !isCountedElsewhere) return { ...test, result: 'failed', obstacle: null };
      // On a busy machine, a later try may have met a real stall.
      if ((isCountedElsewhere || passes >= this.passesDue(name)) && obstacle !== 'busy')
        return { ...test, result: 'passed', obstacle: null };
      return { ...test, result: 'not reached', obstacle: obstacle ?? 'ended' };
    });
  }

  private exclusionOf(name: TestName): Obstacle | null {
    if (!isChosen(name, this.plan.only)) return 'not-chosen';
    return lackingKinds(name, this.plan.faults).length > 0 ? 'faults' : null;
  }
}
