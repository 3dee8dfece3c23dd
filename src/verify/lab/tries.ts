/**
 * Tries a test on fresh nodes: prepares what it needs, plays it, and collects what was seen. All that a try takes from earlier ones is the
 * speed of the program's timers, which every run measures in the same way. So a test gives the same result alone as among the others.
 */

import { isAbort } from '../../base/errors/interrupted.js';
import { Random } from '../../base/random/random.js';
import { buildsOn, isOfSort, type NameOf, type TestName } from './catalog.js';
import { failingCas, firstRequests, missingKey, zeroValue } from './contract.js';
import type { LabRun } from './lab-run.js';
import { isVoteRequest, termOf } from './nemesis/aiming.js';
import { Driver } from './nemesis/driver.js';
import { stableLeader } from './nemesis/election-progress.js';
import { mixedFaults, strike } from './nemesis/nemesis.js';
import { fillLogs, firstElection, measureTimers, startInTurn } from './nemesis/preparation.js';
import { endFaults, settle } from './nemesis/recovery.js';
import { Observations } from './observations.js';
import type { Pace } from './pace.js';
import type { LabPlan } from './plan.js';
import { LAST_WORDS_MS, withCircumstances } from './reported-finding.js';
import { Missed, type Scores } from './scores.js';
import type { Workbench } from './workbench.js';

/** Where messages cannot be read, nothing tells whether nodes remember earlier tries. Each try then gets keys of its own. */
const KEYS_PER_TRY = 1000;

const STEPS: Readonly<Record<NameOf<'step'>, (driver: Driver) => Promise<void>>> = {
  init: endFaults,
  'first-election': firstElection,
  'stable-leader': stableLeader,
  'first-requests': firstRequests,
  'missing-key': missingKey,
  'zero-value': zeroValue,
  'failing-cas': failingCas,
};

export class Tries {
  readonly seen = new Observations();
  /** What the first election has shown. It is null if no leader could be seen. */
  private measured: { readonly pace: Pace; readonly firstTerm: number } | null = null;
  /** The driver of nodes that keep their state outside their folders. There are no fresh ones then, so all tests use these. */
  private shared: Driver | null = null;
  /** New nodes have begun in the first term again, so they know nothing of earlier tries. */
  private isFresh = false;
  private count = 0;

  constructor(
    private readonly bench: Workbench,
    private readonly plan: LabPlan,
    private readonly signal: AbortSignal,
    private readonly scores: Scores,
  ) {}

  get hasLeaders(): boolean {
    return this.measured !== null;
  }

  get canContinue(): boolean {
    return !this.signal.aborted && !this.shared?.run.finding;
  }

  /** Enters the outcome in the scores. A fault is given up after `limitMs`. */
  async attempt(name: TestName, limitMs: number): Promise<void> {
    const score = this.scores.begin(name);
    const mayRemember = this.seen.hasWrites && !this.isFresh;
    const options = { test: name, pace: this.measured?.pace.copy(), mayRemember };
    const driver = this.shared ?? this.driverOf(await this.bench.freshRun(options), name);
    const { run } = driver;
    this.count += 1;
    try {
      await this.prepare(driver, name);
      if (isOfSort(name, 'step')) await STEPS[name](driver);
      else if (name === 'mixed') await mixedFaults(driver, limitMs, this.scores);
      else await strike(driver, name, limitMs, this.scores);
      run.checkHistory();
      driver.signal.throwIfAborted();
      if (run.judge.servesWithoutLog) throw new Missed('no-entries');
      score.passes += 1;
      score.obstacle = null;
    } catch (error) {
      if (error instanceof Missed)
        score.obstacle = run.judge.servesWithoutLog ? 'no-entries' : error.obstacle;
      else if (!isAbort(error)) throw error;
      run.checkHistory();
    }
    if (run.finding !== null) {
      await run.clock.sleep(LAST_WORDS_MS);
      score.findings.push(withCircumstances(run, run.finding, name));
    }
    const goesOn = run.finding === null || this.plan.keepsGoing;
    if (name === 'first-election' && run.pace.leader !== null && !this.hasLeaders && goesOn)
      await this.measure(run);
    this.seen.add(run);
  }

  private driverOf(run: LabRun, name: TestName, signal = AbortSignal.any([this.signal, run.ended])): Driver {
    return new Driver(run, this.plan, signal, {
      random: new Random(this.plan.seed, `${name} ${this.scores.of(name).tries}`),
      firstKey: this.measured?.firstTerm ? 0 : KEYS_PER_TRY * this.count,
      provenKinds: this.scores.kinds,
    });
  }

  private async prepare(driver: Driver, name: TestName): Promise<void> {
    if (!buildsOn(name, 'first-election')) return;
    if (this.measured === null) await endFaults(driver);
    else if (this.shared === null) {
      await settle(driver, async () => {
        await startInTurn(driver);
        if (driver.run.pace.leader === null) await driver.demandLeader('no-leader', -1);
      });
      const { firstTerm } = this.measured;
      this.isFresh ||= firstTerm > 0 && firstTermOf(driver.run) <= firstTerm;
      if (firstTerm > 0 && !this.isFresh) this.shared = driver;
      this.seen.sharesNodes = this.shared !== null;
    }
    if (!isOfSort(name, 'step') && buildsOn(name, 'first-requests')) await fillLogs(driver);
  }

  private async measure(run: LabRun): Promise<void> {
    const driver = this.driverOf(run, 'first-election', this.signal);
    await measureTimers(driver, this.scores.faults.length > 0).catch((error: unknown) => {
      if (!isAbort(error)) throw error;
    });
    this.scores.findingBetweenTests = run.finding && withCircumstances(run, run.finding, null);
    this.measured = { pace: run.pace, firstTerm: firstTermOf(run) };
  }
}

function firstTermOf({ recent }: LabRun): number {
  const request = recent.filter((event) => 'message' in event).find(({ message }) => isVoteRequest(message));
  return request === undefined ? 0 : termOf(request.message);
}
