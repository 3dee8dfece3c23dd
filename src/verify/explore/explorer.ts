/** Explores a test suite: first runs without faults, and then rounds in which each of many tests gets one fault. */
import { UserError } from '../../base/errors/user-error.js';
import { ProgramError } from '../../base/process/run-program.js';
import { isAbort } from '../../base/system/interruption.js';
import { Confirmer } from './confirmer.js';
import { type AcceptedCause, type Effect, type Exploration, type Finding, hasMissed } from './exploration.js';
import { baselineOf, type KnownTest } from './planning/baseline.js';
import { Plan } from './planning/plan.js';
import { chosenSteps, needsWindow, type Step, stepsOf } from './planning/steps.js';
import { BudgetSpent, Survey, type SurveyEvent, testsOf } from './planning/survey.js';
import { type Aim, struckIn, targetOf } from './planning/targets.js';
import { acceptsNoTimeout } from './reporting/acceptance.js';
import { Findings, type Sighting } from './reporting/findings.js';
import { omissionsIn } from './reporting/omissions.js';
import { newResults, type Results, reportOf } from './reporting/results.js';
import { keyOf, type RunOrder } from './running/suite-run.js';
import { type AimedStep, type TrialRequest, Trials } from './trials.js';

export interface ExploreRequest extends TrialRequest {
  /** The only fault to try; null: the explorer chooses. */
  readonly only: { readonly aim: Aim; readonly effect: Effect } | null;
  /** Tries every fault, even if others have shown its result. */
  readonly isExhaustive: boolean;
  /** It has the output of each run. */
  readonly folder: string;
  readonly hasChosenPort: boolean;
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

/** Findings are confirmed between runs, so the first runs are short. */
const FIRST_ROUND_STEPS = 10;
/** If so many tests in a row fail before their faults, an earlier one has broken what they share, and a new process is quicker. */
const SPOILED_TESTS_MAX = 2;

export class Explorer {
  private readonly results: Results;
  private plan = new Plan([], false);
  private readonly findings: Findings;
  private readonly trials: Trials;
  private plannedMs = 0;
  /** The time that the runs with faults so far would have taken without them. */
  private expectedMs = 0;

  constructor(private readonly request: ExploreRequest) {
    this.results = newResults(new Survey(request));
    this.trials = new Trials(request, this.results);
    this.findings = new Findings(request.accepted, this.assumed);
  }

  /** After an interruption or an error of the cluster, it still resolves with what is known. */
  async explore(): Promise<Exploration> {
    const { results } = this;
    try {
      await this.learnTests();
      await this.runRounds();
      await this.restoreFiles();
    } catch (error) {
      if (isAbort(error)) results.stop = 'interrupted';
      else if (error instanceof UserError && !(error instanceof ProgramError) && results.attempts.size > 0) {
        results.stop = 'error';
        results.warnings.push(`An error ended the exploration: ${error.message}`);
      } else if (!(error instanceof BudgetSpent)) throw error;
      const files = results.survey.runs.length === 0 ? [] : results.survey.alteredFiles();
      if (files.length > 0) this.request.notify({ type: 'changed', files });
    }
    return this.report();
  }

  private report(): Exploration {
    return reportOf(this.results, this.request, this.findings.report(), this.plan);
  }

  /** These entries spare the silence that each client gets by default, which would cost a whole time limit. */
  private get assumed(): readonly AcceptedCause[] {
    const { accepted, effects, isExhaustive, only } = this.request;
    const isByDefault =
      only === null && !isExhaustive && effects.some(({ isOncePerClient }) => isOncePerClient);
    return isByDefault ? accepted.filter(acceptsNoTimeout) : [];
  }

  private get faultsLeft(): number {
    const { budget } = this.request;
    return budget !== null && 'faults' in budget
      ? budget.faults - this.results.attempts.size
      : Number.POSITIVE_INFINITY;
  }

  private async learnTests(): Promise<void> {
    const { request, results } = this;
    const { survey } = results;
    await survey.complete();
    const runs = [...survey.runs, ...survey.scriptRuns.filter(({ hasTraffic }) => hasTraffic)];
    const { setAside, tests } = baselineOf(testsOf(runs), await survey.locatePipelines());
    results.tests = tests;
    if (request.only === null) results.omissions = omissionsIn(tests, request.effects);
    results.setAside = [...setAside];
    const alone = testsOf(runs.filter((run) => run.tests.size === 1));
    for (const test of tests) {
      const control = alone.findLast(({ id, result }) => keyOf(id) === keyOf(test.id) && result === 'passed');
      if (control && (control.data !== null || test.id === null)) this.trials.controls.set(test, control);
    }
    this.plan = new Plan(this.stepsFor(tests), request.isExhaustive);
    this.plannedMs = performance.now();
    const faults = Math.min(this.plan.expected.length, this.faultsLeft);
    if (tests.length > 0) request.notify({ type: 'planned', exploration: this.report(), faults });
  }

  private stepsFor(tests: readonly KnownTest[]): readonly Step[] {
    const { only } = this.request;
    if (only === null)
      return chosenSteps(tests, this.request).filter(
        ({ effect }) => !effect.isOncePerClient || this.assumed.length === 0,
      );
    return tests.flatMap((test) => {
      const request = struckIn(test.usual[0], only.aim, only.effect);
      if (request === undefined) return [];
      if (!needsWindow(only.effect))
        return { ...only, test, target: targetOf(request, test.usual[0], test.shaper) };
      return stepsOf([test], [only.effect]).flatMap((step) =>
        step.target.request === request ? { ...step, ...only } : [],
      );
    });
  }

  /** The adapters keep the runners from storing a partial run, but a plugin or a script may still write its report. */
  private async restoreFiles(): Promise<void> {
    const { changedFiles, notify } = this.request;
    const { survey } = this.results;
    const files = survey.runs.length > 1 ? survey.alteredFiles() : [];
    if (files.length === 0) return;
    const startedMs = Date.now();
    if (survey.hasTraffic) {
      notify({ type: 'restoring', files });
      // Half a report would be worse than an overdrawn budget.
      await survey.runPlainly({ timeLeftMs: Number.POSITIVE_INFINITY });
    }
    const rewritten = new Set(changedFiles(startedMs));
    const left = changedFiles(survey.plainUntilMs).filter((file) => !rewritten.has(file));
    if (left.length > 0) notify({ type: 'changed', files: left });
  }

  private async runRounds(): Promise<void> {
    const { findings, plan, request, results, trials } = this;
    const found = (finding: Finding): void => request.notify({ type: 'found', finding });
    const confirmer = new Confirmer({
      findings,
      plan,
      results,
      trials,
      found,
      acceptsAll: request.acceptsAll,
    });
    try {
      while (!plan.isEmpty && this.faultsLeft > 0 && trials.timeLeftMs > 0) await this.runRound(confirmer);
    } catch (error) {
      if (!(error instanceof BudgetSpent)) throw error;
    }
  }

  private async runRound(confirmer: Confirmer): Promise<void> {
    const { plan, trials } = this;
    const { attempts, unconfirmed } = this.results;
    const steps = plan
      .take(Math.min(this.faultsLeft, FIRST_ROUND_STEPS + attempts.size))
      .map((step) => trials.aimed(step));
    const unfinished = new Set<Step>(steps);
    try {
      // A hang is likely then, and should cost its time limit only once.
      const { doubted, sightings } = steps[0]?.effect.isOncePerClient
        ? { doubted: steps, sightings: [] }
        : await this.look(steps, unfinished);
      await confirmer.confirm(sightings);
      for (const step of doubted) {
        trials.throwIfStopped();
        const alone = await trials.tryAlone(step);
        unfinished.delete(step);
        if (alone !== null) attempts.set(step, alone.attempt);
        if (!alone?.damage) continue;
        unconfirmed.set(step, alone.attempt);
        await confirmer.conclude({ step, attempt: alone.attempt, damage: alone.damage }, alone);
      }
      this.request.signal.throwIfAborted();
    } finally {
      for (const step of steps) {
        const attempt = attempts.get(step);
        if (attempt && hasMissed(attempt)) plan.replace(step);
      }
      const unusable = steps.map(({ test }) => test).filter((test) => trials.controls.get(test) === null);
      plan.finish(unfinished, unusable);
    }
  }

  /** Tries the steps in one run, and removes from `unfinished` those that need no other. The `doubted` ones failed before their faults. */
  private async look(
    steps: readonly AimedStep[],
    unfinished: Set<Step>,
  ): Promise<{ doubted: Step[]; sightings: Sighting[] }> {
    const { attempts, unconfirmed } = this.results;
    const tried = await this.trials.strike(steps, 'look', this.follower(steps));
    const doubted: Step[] = tried.length === 0 ? steps.slice(0, 1) : [];
    const sightings: Sighting[] = [];
    for (const [at, { attempt, damage, reaction, run, step }] of tried.entries()) {
      if (!run.hasStruck && run.result !== 'passed') {
        // Only the first test of a run cannot have been spoiled by another.
        if (at === 0) doubted.push(step);
        continue;
      }
      unfinished.delete(step);
      if (attempt.outcome === 'never struck' && !step.isRetry)
        unfinished.add({ ...this.trials.aimed(step, run), isRetry: true });
      else attempts.set(step, attempt);
      if (reaction !== null) this.plan.note(step, reaction);
      if (damage === null) continue;
      sightings.push({ step, damage, attempt });
      unconfirmed.set(step, attempt);
    }
    return { doubted, sightings };
  }

  /** Reports the progress of a run with these steps, and decides after each test whether it continues. */
  private follower(steps: readonly Step[]): RunOrder['ended'] {
    const sumMs = (all: readonly Step[]): number => all.reduce((ms, { test }) => ms + test.durationMs, 0);
    const later = this.plan.expected.slice(0, this.faultsLeft - steps.length);
    const durations = new Map(steps.map(({ test }) => [keyOf(test.id), test.durationMs]));
    const { idleMs } = this.results.survey;
    // The other half of the time is for confirming what this run sees.
    const reserveMs = this.trials.timeLeftMs / 2;
    this.expectedMs += idleMs;
    const allMs = this.expectedMs + sumMs(steps) + sumMs(later) + (later.length / steps.length) * idleMs;
    let done = this.results.attempts.size;
    const all = done + steps.length + later.length;
    let spoiled = 0;
    return ({ hasStruck, id, result }) => {
      done += 1;
      this.expectedMs += durations.get(keyOf(id)) ?? 0;
      const slowdown = (performance.now() - this.plannedMs) / Math.max(1, this.expectedMs);
      const leftMs = Math.max(0, Math.min((allMs - this.expectedMs) * slowdown, this.trials.timeLeftMs));
      this.request.notify({ type: 'progress', done, all, findings: this.findings.count, leftMs });
      spoiled = hasStruck || result === 'passed' ? 0 : spoiled + 1;
      return spoiled < SPOILED_TESTS_MAX && this.trials.timeLeftMs >= reserveMs;
    };
  }
}
