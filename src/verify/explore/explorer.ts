/**
 * Explores a test suite: two runs without faults, and then runs in which each of many tests gets one fault. Tests that share a process can
 * disturb each other, so damage counts only once it has come back in a run of its test alone.
 */
import { UserError } from '../../base/errors/user-error.js';
import { ProgramError } from '../../base/process/run-program.js';
import { isAbort } from '../../base/system/interruption.js';
import { kindOfRequest } from '../../contracts/recording/recording.js';
import { baselineOf, type KnownTest } from './baseline.js';
import {
  type AcceptedCause,
  type Attempt,
  type Effect,
  type Exploration,
  type Finding,
  type NamedTest,
  type SetAsideTest,
  TIME_LIMIT,
  timeLimitOf,
} from './exploration.js';
import { evidenceOf, Findings, isOfClient, type Sighting, worstFirst } from './findings.js';
import { type Damage, judge, mereDelayIn } from './judge.js';
import { isChosen, Plan, type Step, stepsOf, subjectOf } from './plan.js';
import { newResults, type Results, reportOf } from './results.js';
import { keyOf, type Run, type RunOrder, type TestRun } from './suite-run.js';
import { Survey, type SurveyEvent, type SurveyRequest, testsOf } from './survey.js';
import { type Aim, aimIn, faultWords, struckIn } from './targets.js';

export interface ExploreRequest extends SurveyRequest {
  /** The only fault to try; null: the explorer chooses. */
  readonly only: { readonly aim: Aim; readonly effect: Effect } | null;
  /** Tries every fault, even if others have shown its result. */
  readonly isExhaustive: boolean;
  readonly accepted: readonly AcceptedCause[];
  /** Whether the findings will be accepted in the end. */
  readonly acceptsAll: boolean;
  /** It has the output of each run. */
  readonly folder: string;
  readonly hasChosenPort: boolean;
  /** Returns the files of the project that have changed since this time of day. */
  changedFiles(sinceMs: number): readonly string[];
  repeatLine(test: NamedTest | null, fault: string): string;
  notify(event: ExploreEvent): void;
}

export type ExploreEvent =
  | SurveyEvent
  | { readonly type: 'restoring' | 'changed'; readonly files: readonly string[] }
  | { readonly type: 'planned'; readonly exploration: Exploration; readonly faults: number }
  | {
      readonly type: 'progress';
      readonly done: number;
      readonly all: number;
      readonly findings: number;
      readonly leftMs: number;
    }
  | { readonly type: 'found'; readonly finding: Finding };

type AimedStep = Step & { readonly aim: Aim };

interface Tried {
  readonly step: AimedStep;
  readonly run: TestRun;
  readonly attempt: Attempt;
  readonly damage: Damage | null;
}

/** Findings are confirmed between runs, so the first runs are short. */
const FIRST_ROUND_STEPS = 10;
/** If so many tests in a row fail before their faults, an earlier one has broken what they share, and a new process is quicker. */
const SPOILED_TESTS_MAX = 2;
/** What a test has left open after its fault can keep the command from ending. */
const LINGER_MS = 2000;
const NOT_CONFIRMED = 'That did not happen again in a second run with this fault, so the test may be flaky.';
const NOT_ALONE = 'The test does not pass alone, even without a fault.';
const TIMING = 'The test also fails if the reply is merely late, so it depends on timing.';

export class Explorer {
  private readonly results: Results;
  private plan = new Plan([], false);
  private readonly findings: Findings;
  /** The run of each test alone and without faults; null if that did not pass. */
  private readonly controls = new Map<KnownTest, TestRun | null>();
  private readonly startedMs = performance.now();
  private plannedMs = 0;
  /** The time that the runs with faults so far would have taken without them. */
  private expectedMs = 0;
  /** What a run takes besides its tests. */
  private idleMs = 0;

  constructor(private readonly request: ExploreRequest) {
    this.results = newResults(new Survey(request));
    this.findings = new Findings(request.accepted);
  }

  /** After an interruption or an error of the cluster, it still resolves with what is known. */
  async explore(): Promise<Exploration> {
    const { results } = this;
    try {
      await this.learnTests();
      while (!this.plan.isEmpty && this.faultsLeft > 0 && this.timeLeftMs > 0) await this.runRound();
      await this.restoreFiles();
    } catch (error) {
      if (isAbort(error)) results.stop = 'interrupted';
      else if (error instanceof UserError && !(error instanceof ProgramError) && results.attempts.size > 0) {
        results.stop = 'error';
        results.warnings.push(`An error ended the exploration: ${error.message}`);
      } else throw error;
      const files =
        results.survey.runs.length === 0 ? [] : this.request.changedFiles(results.survey.plainUntilMs);
      if (files.length > 0) this.request.notify({ type: 'changed', files });
    }
    return this.report();
  }

  private report(): Exploration {
    return reportOf(this.results, this.request, this.findings.report(), this.plan);
  }

  private get faultsLeft(): number {
    const { budget } = this.request;
    return budget !== null && 'faults' in budget
      ? budget.faults - this.results.attempts.size
      : Number.POSITIVE_INFINITY;
  }

  private get timeLeftMs(): number {
    const { budget } = this.request;
    return budget !== null && 'ms' in budget
      ? this.startedMs + budget.ms - performance.now()
      : Number.POSITIVE_INFINITY;
  }

  private async learnTests(): Promise<void> {
    const { request, results } = this;
    const { survey } = results;
    await survey.complete();
    const runs = [...survey.runs, ...survey.scriptRuns.filter(({ hasTraffic }) => hasTraffic)];
    const { setAside, tests } = baselineOf(testsOf(runs));
    results.tests = tests;
    results.setAside = [...setAside];
    const idleMsOf = (run: Run): number =>
      testsOf([run]).reduce((ms, test) => ms - test.durationMs, run.summary.durationMs);
    this.idleMs = Math.max(0, ...runs.map(idleMsOf));
    const alone = testsOf(runs.filter((run) => run.tests.size === 1));
    for (const test of tests) {
      const control = alone.findLast(({ id, result }) => keyOf(id) === keyOf(test.id) && result === 'passed');
      if (control && (control.data !== null || test.id === null)) this.controls.set(test, control);
    }
    this.plan = new Plan(
      tests.flatMap((test) => this.stepsFor(test)),
      request.isExhaustive,
    );
    this.plannedMs = performance.now();
    const faults = Math.min(this.plan.expectedAfter([]).length, this.faultsLeft);
    if (tests.length > 0) request.notify({ type: 'planned', exploration: this.report(), faults });
  }

  private stepsFor(test: KnownTest): readonly Step[] {
    const { effects, only } = this.request;
    if (only === null) return stepsOf([test], effects).filter(({ target }) => isChosen(this.request, target));
    const request = struckIn(test.usual[0], only.aim, only.effect);
    if (request === undefined) return [];
    return [{ ...only, test, target: { kind: kindOfRequest(request, test.shaper), occurrence: 0, request } }];
  }

  /** The adapters keep the runners from storing a partial run, but a plugin or a script may still write its report. */
  private async restoreFiles(): Promise<void> {
    const { changedFiles, notify } = this.request;
    const { survey } = this.results;
    const files = survey.runs.length > 1 ? changedFiles(survey.plainUntilMs) : [];
    if (files.length === 0) return;
    const startedMs = Date.now();
    if (survey.hasTraffic) {
      notify({ type: 'restoring', files });
      await survey.runPlainly();
    }
    const rewritten = new Set(changedFiles(startedMs));
    const left = changedFiles(survey.plainUntilMs).filter((file) => !rewritten.has(file));
    if (left.length > 0) notify({ type: 'changed', files: left });
  }

  private async runRound(): Promise<void> {
    const countMax = Math.min(this.faultsLeft, FIRST_ROUND_STEPS + this.results.attempts.size);
    const steps = this.plan.take(countMax).map((step) => this.aimed(step));
    const unfinished = new Set<Step>(steps);
    const sightings: Sighting[] = [];
    const doubted: Tried[] = [];
    try {
      const tried = await this.strike(steps, false, this.follower(steps));
      for (const one of tried) {
        const { attempt, damage, run, step } = one;
        if (!run.hasStruck && run.result !== 'passed' && steps.length > 1) {
          // Only the first test of a run cannot have been spoiled by another.
          if (one === tried[0]) doubted.push(one);
          continue;
        }
        unfinished.delete(step);
        if (attempt.outcome === 'never struck' && !step.isRetry)
          unfinished.add({ ...this.aimed(step, run), isRetry: true });
        else this.results.attempts.set(step, attempt);
        if (damage !== null) sightings.push({ step, damage, attempt });
        else if (!run.hasStruck && run.result !== 'passed') doubted.push(one);
      }
      for (const sighting of sightings) this.results.unconfirmed.set(sighting.step, sighting.attempt);
      this.request.signal.throwIfAborted();
      for (const step of tried.length === 0 ? steps.slice(0, 1) : doubted.map((one) => one.step)) {
        const alone = await this.tryAlone(step);
        unfinished.delete(step);
        if (alone !== null) this.results.attempts.set(step, alone.attempt);
        if (alone?.damage) sightings.push({ ...alone, step, damage: alone.damage });
      }
    } finally {
      for (const step of unfinished) if (this.controls.get(step.test) !== null) this.plan.add(step);
    }
    const { attempts } = this.results;
    this.plan.noteStruck(
      steps.filter((step) => attempts.get(step)?.struck),
      (step) => attempts.get(step)?.outcome === 'passed',
    );
    for (const sighting of sightings.sort(worstFirst)) await this.confirm(sighting);
  }

  /** Reports the progress of a run with these steps, and decides after each test whether it continues. */
  private follower(steps: readonly Step[]): RunOrder['ended'] {
    const sumMs = (all: readonly Step[]): number => all.reduce((ms, { test }) => ms + test.durationMs, 0);
    const later = this.plan.expectedAfter(steps).slice(0, this.faultsLeft - steps.length);
    const durations = new Map(steps.map(({ test }) => [keyOf(test.id), test.durationMs]));
    this.expectedMs += this.idleMs;
    const allMs = this.expectedMs + sumMs(steps) + sumMs(later) + (later.length / steps.length) * this.idleMs;
    let done = this.results.attempts.size;
    const all = done + steps.length + later.length;
    let spoiled = 0;
    return ({ hasStruck, id, result }) => {
      done += 1;
      this.expectedMs += durations.get(keyOf(id)) ?? 0;
      const slowdown = (performance.now() - this.plannedMs) / Math.max(1, this.expectedMs);
      const leftMs = Math.max(0, Math.min((allMs - this.expectedMs) * slowdown, this.timeLeftMs));
      this.request.notify({ type: 'progress', done, all, findings: this.findings.count, leftMs });
      spoiled = hasStruck || result === 'passed' ? 0 : spoiled + 1;
      return spoiled < SPOILED_TESTS_MAX && this.timeLeftMs > 0;
    };
  }

  private async confirm(seen: Sighting): Promise<void> {
    const { attempts, unconfirmed } = this.results;
    const { step } = seen;
    const sighting = this.findings.isKnown(seen) ? seen : await this.sightAlone(step);
    unconfirmed.delete(step);
    if (typeof sighting === 'string') {
      for (const list of [attempts, unconfirmed]) list.set(step, { ...seen.attempt, note: sighting });
      return;
    }
    const finding = this.findings.add(sighting);
    if (finding !== null) this.request.notify({ type: 'found', finding });
    // A finding is accepted only for its own keys, so the others must still be tried.
    const isAccepted = this.request.acceptsAll || this.findings.isAccepted(sighting);
    // Nothing is worse than a write that is applied twice, and each further hang would cost a whole time limit.
    if (isOfClient(sighting.damage)) this.plan.skipLike(step, 'effect');
    else if (sighting.damage.harm !== 'wrong result')
      this.plan.skipLike(step, isAccepted ? 'kind' : 'family');
  }

  /** Resolves with the reason if that confirms nothing. */
  private async sightAlone(step: Step): Promise<Sighting | string> {
    const alone = await this.tryAlone(step);
    const control = this.controls.get(step.test);
    if (!control) return NOT_ALONE;
    if (!alone?.damage) return NOT_CONFIRMED;
    const delay = mereDelayIn(alone.damage);
    const delayed = delay && (await this.tryAlone({ ...step, effect: delay }));
    if (delayed && delayed.run.result !== 'passed') return TIMING;
    const sighting = { step, attempt: alone.attempt, damage: alone.damage };
    return { ...sighting, evidence: evidenceOf(sighting, alone.run, control) };
  }

  /** Null if the test cannot run alone. It is then set aside. */
  private async tryAlone(step: Step): Promise<Tried | null> {
    const { test } = step;
    if (!this.controls.has(test)) {
      const control = (await this.runTests([{ test, fault: null, delayMs: 0 }], true)).tests.get(
        keyOf(test.id),
      );
      this.request.signal.throwIfAborted();
      if (control?.result === 'passed') this.controls.set(test, control);
      else
        this.setAside(test, control === undefined ? 'does not run alone' : 'fails alone', control?.message);
    }
    const control = this.controls.get(test);
    if (!control) return null;
    const [tried] = await this.strike([this.aimed(step, control)], true);
    this.request.signal.throwIfAborted();
    if (tried === undefined) this.setAside(test, 'does not run alone');
    return tried ?? null;
  }

  private setAside(test: KnownTest, reason: SetAsideTest['reason'], message: string | null = null): void {
    this.controls.set(test, null);
    this.plan.dropTest(test);
    if (test.named !== null) this.results.setAside.push({ test: test.named, reason, message });
  }

  /** `like`: a run of the test that the next one will resemble, unless a fault has changed its course. */
  private aimed(step: Step, like?: TestRun): AimedStep {
    const { effect, target, test } = step;
    const isModel = like !== undefined && !like.hasStruck && this.request.only === null;
    const aim =
      (isModel ? aimIn(like.recording.requests, target, effect, test.shaper) : null) ??
      step.aim ??
      aimIn(test.usual[0], target, effect, test.shaper);
    if (aim === null) throw new Error('A target is missing from the run that it was taken from.');
    return { ...step, aim };
  }

  /** Resolves with the steps whose tests have run, in the order of those. */
  private async strike(
    steps: readonly AimedStep[],
    isAlone: boolean,
    ended?: RunOrder['ended'],
  ): Promise<readonly Tried[]> {
    const orders = steps.map(({ aim, effect, test }) => ({
      test,
      fault: faultWords(aim, effect),
      delayMs: effect.delayMs,
    }));
    const startedMs = performance.now();
    const { summary, tests } = await this.runTests(orders, isAlone, ended);
    this.results.overheadsMs.push(performance.now() - startedMs - summary.durationMs);
    const byKey = new Map(steps.map((step) => [keyOf(step.test.id), step]));
    return [...tests].flatMap(([key, run]) => {
      const step = byKey.get(key);
      if (step === undefined) return [];
      const { aim, effect, test } = step;
      const control = isAlone ? this.controls.get(test) : null;
      const { damage, ...judged } = judge(
        step,
        aim,
        run,
        control ? [...test.usual, control.recording.requests] : test.usual,
      );
      const fault = faultWords(aim, effect).join(' ');
      const { durationMs, hasStruck: struck, message, recording } = run;
      const own = { struck, message, durationMs, commands: recording.commands, fault };
      const repeat = this.request.repeatLine(test.named, fault);
      return { step, run, damage, attempt: { ...subjectOf(step), ...judged, ...summary, ...own, repeat } };
    });
  }

  private runTests(
    orders: readonly { test: KnownTest; fault: readonly string[] | null; delayMs: number }[],
    readsData: boolean,
    ended: RunOrder['ended'] = () => true,
  ): Promise<Run> {
    const { extraMs, factor } = TIME_LIMIT;
    const ids = orders.flatMap(({ test }) => test.id ?? []);
    const byKey = new Map(
      orders.map(({ delayMs, fault, test }) => [
        keyOf(test.id),
        { fault, timeLimitMs: timeLimitOf(test, this.request, delayMs) },
      ]),
    );
    const { hasRunners, runs, usesAdapters } = this.results.survey;
    const durationMs = Math.max(...runs.map(({ summary }) => summary.durationMs));
    const idleLimitsMs = {
      between: factor * this.idleMs + extraMs,
      after: factor * Math.max(...runs.map(({ afterMs }) => afterMs)) + LINGER_MS,
    };
    const unselected = { fault: null, timeLimitMs: timeLimitOf({ durationMs }, this.request) };
    return this.request.run({
      tests: hasRunners ? ids : null,
      skipped: [],
      usesAdapters,
      isRerun: true,
      findsStrays: false,
      idleLimitsMs: ids.length === 0 ? null : idleLimitsMs,
      orderFor: (key) => byKey.get(key) ?? unselected,
      readsData,
      ended,
    });
  }
}
