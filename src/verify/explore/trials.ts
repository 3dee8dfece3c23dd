/** Runs tests with their faults, together or alone, and has each one judged. */

import {
  type AcceptedCause,
  type Attempt,
  type Effect,
  type NamedTest,
  type SetAsideTest,
  TIME_LIMIT,
  timeLimitOf,
} from './exploration.js';
import { type Judgement, judge } from './judging/judge.js';
import type { KnownTest } from './planning/baseline.js';
import { type Step, subjectOf } from './planning/steps.js';
import { BudgetSpent, type SurveyRequest } from './planning/survey.js';
import { type Aim, aimIn, faultWords } from './planning/targets.js';
import type { Results } from './reporting/results.js';
import { keyOf, type Run, type RunOrder, type TestOrder, type TestRun } from './running/suite-run.js';

export interface TrialRequest extends SurveyRequest {
  /** If this is set, the user has chosen the aim. */
  readonly only: unknown;
  readonly accepted: readonly AcceptedCause[];
  /** Whether the findings will be accepted in the end. */
  readonly acceptsAll: boolean;
  repeatLine(test: NamedTest | null, fault: string): string;
}

export type AimedStep = Step & { readonly aim: Aim };

export interface Tried extends Pick<Judgement, 'damage' | 'isDismissed' | 'reaction'> {
  readonly step: AimedStep;
  readonly run: TestRun;
  readonly attempt: Attempt;
}

/** A first look is cheap. The other runs confirm what it saw, so they note the places of requests. Alone, a test also has its data read. */
type Purpose = 'look' | 'locate' | 'alone';

/** What a test has left open after its fault can keep the command from ending. */
const LINGER_MS = 2000;

export class Trials {
  /** The run of each test alone and without faults. It is null if that did not pass, and the test is then set aside. */
  readonly controls = new Map<KnownTest, TestRun | null>();
  /** The latest effect that has struck each test without making it hang. A run that confirms it need not see where the test waits. */
  private readonly endsUnder = new Map<KnownTest, Effect>();
  /** Harms are told apart and accepted by their places. Once harm is likely, noting those at the first look spares a second run. */
  private expectsHarm: boolean;

  constructor(
    private readonly request: TrialRequest,
    private readonly results: Results,
  ) {
    this.expectsHarm = request.acceptsAll || request.accepted.length > 0;
  }

  get timeLeftMs(): number {
    return this.results.survey.timeLeftMs;
  }

  /** Call it before drawing conclusions from a run, which may have been cut short. */
  throwIfStopped(): void {
    this.request.signal.throwIfAborted();
    if (this.timeLeftMs <= 0) throw new BudgetSpent();
  }

  /** `like` is a run of the test that the next one will resemble, unless a fault has changed its course. */
  aimed(step: Step, like?: TestRun): AimedStep {
    const { effect, target, test } = step;
    const isModel = like !== undefined && !like.hasStruck && this.request.only === null;
    const aim =
      (isModel ? aimIn(like.recording.requests, target, effect, test.shaper) : null) ??
      step.aim ??
      aimIn(test.usual[0], target, effect, test.shaper);
    if (aim === null) throw new Error('A target is missing from the run that it was taken from.');
    return { ...step, aim };
  }

  /** Resolves with null if the test cannot run alone. */
  async tryAlone(step: Step): Promise<Tried | null> {
    const { test } = step;
    if (!this.controls.has(test)) {
      const control = await this.runUnjudged(test, {});
      if (control?.result === 'passed') this.controls.set(test, control);
      else
        this.setAside(test, control === undefined ? 'does not run alone' : 'fails alone', control?.message);
    }
    const control = this.controls.get(test);
    if (!control) return null;
    const [tried] = await this.strike([this.aimed(step, control)], 'alone');
    this.throwIfStopped();
    if (tried === undefined) this.setAside(test, 'does not run alone');
    return tried ?? null;
  }

  async runUnjudged(test: KnownTest, order: Partial<TestOrder>): Promise<TestRun | undefined> {
    const whole = { fault: null, timeLimitMs: timeLimitOf(test, this.request), ...order };
    const { tests } = await this.runTests(new Map([[test, whole]]), 'alone');
    this.throwIfStopped();
    return tests.get(keyOf(test.id));
  }

  /** Each test may have only one step. The result is in the order in which the tests ran, and lacks those that did not run. */
  async strike(
    steps: readonly AimedStep[],
    purpose: Purpose,
    ended?: RunOrder['ended'],
  ): Promise<readonly Tried[]> {
    const orders = steps.map(({ aim, effect, test, window }): [KnownTest, TestOrder] => [
      test,
      {
        fault: faultWords(aim, effect),
        timeLimitMs: timeLimitOf(test, this.request, effect.delayMs),
        pipelines: test.pipelines,
        readsLifetimes: window !== undefined,
      },
    ]);
    const mayHang = steps.some(({ effect, test }) => this.endsUnder.get(test) !== effect);
    const startedMs = performance.now();
    const { printed, summary, tests } = await this.runTests(new Map(orders), purpose, ended, mayHang);
    this.results.overheadsMs.push(performance.now() - startedMs - summary.durationMs);
    const byKey = new Map(steps.map((step) => [keyOf(step.test.id), step]));
    return [...tests].flatMap(([key, ran]) => {
      const step = byKey.get(key);
      if (step === undefined) return [];
      const { aim, effect, test } = step;
      if (ran.hasStruck && ran.result !== 'hung') this.endsUnder.set(test, effect);
      else this.endsUnder.delete(test);
      const control = purpose === 'alone' ? this.controls.get(test) : null;
      // Runners print what a test has logged when they like, so only the output of a test that ran alone is surely its own.
      const run =
        purpose === 'alone' && ran.id !== null ? { ...ran, printed: `${ran.printed}\n${printed}` } : ran;
      const usual = control ? [...test.usual, control.recording.requests] : test.usual;
      const { damage, isDismissed, reaction, ...judged } = judge(step, aim, run, usual);
      if (damage !== null) this.expectsHarm = true;
      if (damage === null && run.recording.limits.length > 0) this.results.limited.push(run);
      const fault = faultWords(aim, effect).join(' ');
      const { durationMs, hasStruck: struck, message, recording } = run;
      const own = { struck, message, durationMs, commands: recording.commands, fault };
      const repeat = this.request.repeatLine(test.named, fault);
      const attempt = { ...subjectOf(step), ...judged, ...summary, ...own, repeat };
      return { step, run, damage, isDismissed, reaction, attempt };
    });
  }

  private setAside(test: KnownTest, reason: SetAsideTest['reason'], message: string | null = null): void {
    this.controls.set(test, null);
    if (test.named !== null) this.results.setAside.push({ test: test.named, reason, message });
  }

  private async runTests(
    orders: ReadonlyMap<KnownTest, TestOrder>,
    purpose: Purpose,
    ended: RunOrder['ended'] = () => true,
    mayHang = false,
  ): Promise<Run> {
    const { extraMs, factor } = TIME_LIMIT;
    const ids = [...orders.keys()].flatMap(({ id }) => id ?? []);
    const byKey = new Map([...orders].map(([{ id }, order]) => [keyOf(id), order]));
    const { hasRunners, idleMs, runs, usesAdapters } = this.results.survey;
    const durationMs = Math.max(...runs.map(({ summary }) => summary.durationMs));
    const idleLimitsMs = {
      between: factor * idleMs + extraMs,
      after: factor * Math.max(...runs.map(({ afterMs }) => afterMs)) + LINGER_MS,
    };
    const unselected = { fault: null, timeLimitMs: timeLimitOf({ durationMs }, this.request) };
    const run = await this.request.run({
      tests: hasRunners ? ids : null,
      skipped: [],
      usesAdapters,
      standIns: this.results.survey.standIns.languages,
      gates: this.results.survey.gatesFor(true),
      isRerun: true,
      findsStrays: false,
      mayHang,
      findsPlaces: usesAdapters && (purpose !== 'look' || this.expectsHarm),
      idleLimitsMs: ids.length === 0 ? null : idleLimitsMs,
      timeLeftMs: this.timeLeftMs,
      orderFor: (key) => byKey.get(key) ?? unselected,
      readsData: purpose === 'alone',
      ended,
    });
    const { warnings } = this.results;
    for (const warning of run.placeWarnings ?? []) if (!warnings.includes(warning)) warnings.push(warning);
    return run;
  }
}
