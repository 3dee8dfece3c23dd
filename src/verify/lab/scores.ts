/** How each test of a run has fared. */
import {
  type FaultName,
  isChosen,
  isOfSort,
  lackingKinds,
  type Stage,
  TEST_NAMES,
  TESTS,
  type TestName,
} from './catalog.js';
import type { LabPlan } from './plan.js';

/** Why a test was not reached. */
export type Obstacle =
  'not-chosen' | 'faults' | 'not-raft' | 'missed' | 'refused' | 'busy' | 'time' | 'ended';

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
}

export interface FaultTally {
  readonly name: FaultName;
  readonly isAimed: boolean;
  readonly tried: number;
  readonly completed: number;
}

interface Score {
  tried: number;
  completed: number;
  obstacle: Obstacle | null;
}

export class Scores {
  /** The tests that the flags allow. */
  readonly planned: readonly TestName[];
  /** The test that has begun last. It lasts until the cluster has recovered from it. */
  current: TestName | null = null;
  private readonly scores = new Map<TestName, Score>();

  constructor(private readonly plan: Pick<LabPlan, 'faults' | 'only'>) {
    this.planned = TEST_NAMES.filter((name) => this.exclusionOf(name) === null);
  }

  get faults(): FaultTally[] {
    return this.planned.flatMap((name) => {
      const { completed, tried } = this.of(name);
      return isOfSort(name, 'step') ? [] : { name, isAimed: !isOfSort(name, 'random'), tried, completed };
    });
  }

  of(name: TestName): Score {
    const score = this.scores.get(name) ?? { tried: 0, completed: 0, obstacle: this.exclusionOf(name) };
    this.scores.set(name, score);
    return score;
  }

  /** Runs a test once. */
  async attempt(name: TestName, play: () => Promise<unknown>): Promise<void> {
    const score = this.of(name);
    this.current = name;
    score.tried += 1;
    try {
      await play();
      score.completed += 1;
      score.obstacle = null;
    } catch (error) {
      if (!(error instanceof Missed)) throw error;
      if (error.obstacle !== 'time') score.obstacle = error.obstacle;
    }
  }

  /** `untried`: the obstacle of the tests that have met no other. */
  results(hasFinding: boolean, untried: Obstacle): TestResult[] {
    return TEST_NAMES.map((name) => {
      const { completed, obstacle } = this.of(name);
      const test = { name, stage: TESTS[name].stage };
      if (hasFinding && name === this.current) return { ...test, result: 'failed', obstacle: null };
      // On a busy machine, a later try may have met a real stall.
      if (completed > 0 && obstacle !== 'busy') return { ...test, result: 'passed', obstacle: null };
      return { ...test, result: 'not reached', obstacle: obstacle ?? untried };
    });
  }

  private exclusionOf(name: TestName): Obstacle | null {
    if (!isChosen(name, this.plan.only)) return 'not-chosen';
    return lackingKinds(name, this.plan.faults).length > 0 ? 'faults' : null;
  }
}
