/** Takes faults from the plan, runs and judges their trials, and confirms the harms. It alone keeps the results, and tells the plan of them. */
import { Estimate, type Outlook, type TimeLeft } from './estimate.js';
import { type AcceptedCause, type Attempt, type Finding, hasMissed } from './exploration.js';
import { confirm, type Reruns } from './judge/confirm.js';
import { type Harmful, isHarmful, type Judgement, judge, verdictOn } from './judge/judge.js';
import { checkReconnection, ReconnectionChecker } from './judge/reconnection.js';
import { chosenFaults, type Fault, repeatedFaults } from './plan/faults.js';
import { Plan, roundSizeAfter } from './plan/plan.js';
import type { Baseline } from './record/baseline.js';
import { BudgetSpent } from './record/recorder.js';
import { acceptsNoTimeout } from './report/acceptance.js';
import { Findings, worstFirst } from './report/findings.js';
import { withHalfDone } from './report/half-done.js';
import type { Results } from './report/report.js';
import { type FilteredFault, type Trial, type TrialRequest, TrialRunner } from './run/trials.js';
import { keyOf, type RunOrder, type TestRun } from './suite/suite-run.js';

export interface RoundsRequest extends TrialRequest {
  /** Tries every fault, even if others have shown its result. */
  readonly isExhaustive: boolean;
  readonly accepted: readonly AcceptedCause[];
  /** Whether the findings will be accepted in the end. */
  readonly acceptsAll: boolean;
  notify(event: RoundEvent): void;
}

export type RoundEvent =
  | { readonly type: 'found'; readonly finding: Finding }
  | ({ readonly type: 'progress' } & Readonly<Record<'all' | 'done' | 'findings', number>> & TimeLeft);

/** If so many tests in a row fail before their faults, an earlier one has broken what they share, and a new process is quicker. */
const SPOILED_TESTS_MAX = 2;

export class Rounds {
  private readonly plan: Plan;
  private readonly runner: TrialRunner;
  private readonly findings: Findings;
  private readonly attempts = new Map<Fault, Attempt>();
  private readonly unconfirmed = new Map<Fault, Attempt>();
  private readonly halfDone: Judgement[] = [];
  private readonly limited: TestRun[] = [];
  /** Harms are told apart and accepted by their places. Once harm is likely, noting those in every run spares a second one. */
  private expectsHarm: boolean;
  private readonly estimate: Estimate;
  private readonly reconnections: ReconnectionChecker;
  private reportedDone = 0;

  constructor(
    private readonly request: RoundsRequest,
    baseline: Baseline,
  ) {
    const { accepted, acceptsAll, effects, isExhaustive, only } = request;
    const isByDefault =
      only === null && !isExhaustive && effects.some(({ isOncePerClient }) => isOncePerClient);
    // These entries spare the silence that each client gets by default, which would cost a whole time limit.
    const assumed = isByDefault ? accepted.filter(acceptsNoTimeout) : [];
    const faults =
      only === null ? chosenFaults(baseline.tests, request) : repeatedFaults(baseline.tests, only);
    this.plan = new Plan(
      faults.filter(({ effect }) => !effect.isOncePerClient || assumed.length === 0),
      isExhaustive,
    );
    this.runner = new TrialRunner(request, baseline);
    this.estimate = new Estimate(request, this.runner);
    this.reconnections = new ReconnectionChecker(baseline);
    this.findings = new Findings(accepted, assumed);
    this.expectsHarm = acceptsAll || accepted.length > 0;
  }

  get outlook(): Outlook {
    return this.outlookAfter(0, []);
  }

  get results(): Results {
    const { attempts, findings, limited, plan, runner } = this;
    // Without its predecessors, a test may have had no reason for its second write.
    const halfDone = this.halfDone.filter((one) => one.attempt.passedOnError || !runner.isOutdated(one));
    const ofPlan = { left: plan.faults, skipped: plan.skipped, isSampled: plan.isLarge };
    return {
      ...runner.notes,
      ...ofPlan,
      found: withHalfDone(findings.report(), halfDone, this.request.accepted),
      attempts,
      unconfirmed: [...this.unconfirmed.values()],
      limited,
    };
  }

  async run(): Promise<void> {
    try {
      while (!this.plan.isEmpty && this.faultsLeft > 0 && this.request.timeLeftMs() > 0)
        await this.runRound();
      for (const closure of this.reconnections.toCheck) {
        this.runner.throwIfStopped();
        const harmful = await checkReconnection(closure, this.runner);
        if (harmful !== null) this.addHarm(harmful);
      }
    } catch (error) {
      if (!(error instanceof BudgetSpent)) throw error;
    }
  }

  private get faultsLeft(): number {
    const { budget } = this.request;
    return budget !== null && 'faults' in budget
      ? budget.faults - this.attempts.size
      : Number.POSITIVE_INFINITY;
  }

  private async runRound(): Promise<void> {
    const { attempts, plan, runner } = this;
    const faults = plan
      .take(Math.min(this.faultsLeft, roundSizeAfter(attempts.size)))
      .map((fault) => runner.withFilter(fault));
    const unfinished = new Set<Fault>(faults);
    try {
      // A hang is likely then, and should cost its time limit only once.
      const needRunAlone = faults[0]?.effect.isOncePerClient
        ? faults
        : await this.tryTogether(faults, unfinished);
      for (const fault of needRunAlone) {
        runner.throwIfStopped();
        this.announce(fault, unfinished);
        const alone = await this.reruns.judgeAlone(fault);
        unfinished.delete(fault);
        if (alone !== null) this.note(fault, alone.attempt, alone.harm !== null);
        if (isHarmful(alone)) await this.confirm({ ...alone, fault });
      }
      this.request.signal.throwIfAborted();
    } finally {
      for (const fault of faults) {
        const attempt = attempts.get(fault);
        if (attempt && hasMissed(attempt)) plan.replace(fault);
      }
      plan.finish(
        unfinished,
        faults.map(({ test }) => test).filter((test) => runner.isSetAside(test)),
      );
    }
  }

  /** Removes from `unfinished` the faults that need no other run. Returns those whose tests failed before the fault could strike. */
  private async tryTogether(
    faults: readonly FilteredFault[],
    unfinished: Set<Fault>,
  ): Promise<readonly FilteredFault[]> {
    const trials = await this.runner.together(faults, {
      findsPlaces: this.expectsHarm,
      ended: this.follower(faults),
    });
    const all = trials.map(this.judge);
    this.reconnections.note(all, trials.length < faults.length);
    const judged = all.filter(this.isTelling);
    for (const { attempt, fault, harm, reaction, run } of judged) {
      unfinished.delete(fault);
      if (attempt.outcome === 'never struck' && !fault.isRetry)
        unfinished.add({ ...this.runner.withFilter(fault, run), isRetry: true });
      else this.note(fault, attempt, harm !== null);
      if (reaction !== null) this.plan.note(fault, reaction);
    }
    this.estimate.endRun(judged.map(({ fault }) => fault));
    await this.confirmNew(judged.filter(isHarmful), unfinished);
    await this.reopenOutdated(judged, unfinished);
    // Only the first test of a run cannot have been spoiled by another.
    const first = trials[0]?.fault ?? faults[0];
    return first === undefined || first === judged[0]?.fault ? [] : [first];
  }

  /** Takes back the results of tests that turn out to need the predecessors which they lacked, so that their faults are tried again. */
  private async reopenOutdated(judged: readonly Judgement[], unfinished: Set<Fault>): Promise<void> {
    for (const one of judged) {
      if (one.attempt.outcome === 'never struck' && one.fault.isRetry) await this.runner.explainMiss(one);
      if (!this.runner.isOutdated(one) || !this.attempts.delete(one.fault)) continue;
      this.unconfirmed.delete(one.fault);
      unfinished.add(this.runner.withFilter({ ...one.fault, filter: undefined, isRetry: false }));
    }
  }

  /** To spare most runs of single tests, one shared run first finds the lines that the harms come from. */
  private async confirmNew(harmful: readonly Harmful[], unfinished: ReadonlySet<Fault>): Promise<void> {
    const { findings, plan, runner } = this;
    const isKnown = (one: Harmful): boolean => findings.isKnown(one, plan.isLarge);
    // A hang would cost its whole time limit once more.
    const vague = harmful.filter(
      (one) => !one.harm.isLocated && !isKnown(one) && one.attempt.outcome !== 'hung',
    );
    const isWorthRun = vague.length > (plan.isLarge ? 0 : 1);
    const located = isWorthRun
      ? (
          await runner.together(
            vague.map(({ fault }) => fault),
            { findsPlaces: true },
          )
        ).map(this.judge)
      : [];
    for (const first of harmful.toSorted(worstFirst)) {
      const again = located.find(
        (one) => one.fault === first.fault && (!one.followsFault || this.isTelling(one)),
      );
      const seen = isHarmful(again) ? { ...first, harm: again.harm, run: again.run } : first;
      if (runner.isOutdated(seen)) continue;
      if (again?.isDismissed) this.note(seen.fault, again.attempt, false);
      else if (isKnown(seen)) this.addHarm(seen);
      else {
        runner.throwIfStopped();
        this.announce(seen.fault, unfinished);
        await runner.controlFor(seen.fault);
        if (!runner.isOutdated(seen)) await this.confirm(seen);
      }
    }
  }

  private async confirm(seen: Harmful): Promise<void> {
    const judged = { ...(await confirm(seen, this.reruns)), fault: seen.fault };
    if (judged.halfDone !== null) this.halfDone.push(judged);
    if (isHarmful(judged)) this.addHarm(judged);
    else this.note(seen.fault, judged.attempt, !judged.isDismissed);
  }

  private readonly judge = (trial: Trial): Judgement => {
    const judged = judge(trial);
    if (judged.halfDone !== null && (!trial.followsFault || this.isTelling(judged)))
      this.halfDone.push(judged);
    if (judged.harm !== null) this.expectsHarm = true;
    else if (trial.run.recording.limits.length > 0) this.limited.push(trial.run);
    return judged;
  };

  /** Whether a trial of a shared run says something about its own fault. If not, it is tried again. */
  private readonly isTelling = (judged: Judgement): boolean => {
    const { attempt, followsFault, run } = judged;
    if (!followsFault) return run.hasStruck || run.result === 'passed';
    if (!isHarmful(judged))
      return attempt.passedOnError || (attempt.outcome === 'passed' && judged.halfDone === null);
    // An earlier fault can make the test fail or leave other data, but it cannot make a write count twice.
    return attempt.appliedTwice === 'yes' || this.findings.isKnown(judged, this.plan.isLarge);
  };

  private readonly reruns: Reruns = {
    runAlone: (test, order) => this.runner.runAlone(test, order),
    judgeAlone: (fault) => this.runner.alone(fault).then((trial) => trial && this.judge(trial)),
  };

  private note(fault: Fault, attempt: Attempt, isUnconfirmed: boolean): void {
    this.attempts.set(fault, attempt);
    if (isUnconfirmed) this.unconfirmed.set(fault, attempt);
    else this.unconfirmed.delete(fault);
  }

  private addHarm(judged: Harmful): void {
    const { attempt, fault, harm } = judged;
    this.note(fault, { ...(this.attempts.get(fault) ?? attempt), ...verdictOn(harm) }, false);
    const finding = this.findings.add(judged);
    if (finding !== null) this.request.notify({ type: 'found', finding });
    if (harm.doubt === null) this.skipLike(judged);
  }

  /** Spares the faults that would only show this cause again. */
  private skipLike(judged: Harmful): void {
    const { fault, harm } = judged;
    const { kind, origin, remedy, window } = harm;
    // Another test may still show more than a wrong result, and another function may have the same window.
    const mayShowMore = kind === 'wrong result' || (window !== undefined && origin !== undefined);
    // Each further hang would cost a whole time limit.
    if (remedy === 'timeout' || (remedy === 'reconnect' && kind === 'hung'))
      this.plan.skipLike(fault, 'effect');
    else if (mayShowMore) return;
    else if (!this.request.acceptsAll && !this.findings.isAccepted(judged))
      this.plan.skipLike(fault, 'family');
    // A finding is accepted only for its own place or keys, so the others must still be tried.
    else if (origin === undefined || kind === 'hung') this.plan.skipLike(fault, 'kind');
  }

  /** Reports the progress of a run with these faults, and decides after each test whether it continues. */
  private follower(faults: readonly Fault[]): RunOrder['ended'] {
    const { timeLeftMs } = this.request;
    const outlook = this.outlookAfter(faults.length, []);
    const timeLeftAfter = this.estimate.beginRun(faults, outlook);
    const awaited = new Set(faults.map(({ test }) => keyOf(test.id)));
    // The other half of the time is for confirming what this run sees.
    const reserveMs = timeLeftMs() / 2;
    let spoiled = 0;
    let seemsHarmed = false;
    return ({ hasChangedTwice, hasStruck, id, result }) => {
      const hasFault = awaited.delete(keyOf(id));
      seemsHarmed ||= hasChangedTwice || result === 'hung';
      this.report(outlook, awaited.size, timeLeftAfter(faults.length - awaited.size, seemsHarmed));
      // A predecessor that fails quickly costs less than running all of them again.
      if (hasFault || result === 'hung') spoiled = hasStruck || result === 'passed' ? 0 : spoiled + 1;
      return spoiled < SPOILED_TESTS_MAX && timeLeftMs() >= reserveMs;
    };
  }

  /** Reports the progress before the test of this fault runs alone. */
  private announce(fault: Fault, unfinished: ReadonlySet<Fault>): void {
    const running = Number(unfinished.has(fault));
    const outlook = this.outlookAfter(
      running,
      [...unfinished].filter((one) => one !== fault),
    );
    this.report(outlook, running, this.estimate.beforeAlone(fault, outlook));
  }

  /** So many faults are `running`, and the `unfinished` ones of this round will return to the plan. */
  private outlookAfter(running: number, unfinished: readonly Fault[]): Outlook {
    const { attempts, faultsLeft, plan } = this;
    const later = [...unfinished, ...plan.expected].slice(0, Math.max(0, faultsLeft - running));
    return {
      later,
      done: attempts.size + running,
      mayGrow: plan.isInPilot && running + later.length < faultsLeft,
    };
  }

  private report({ done, later }: Outlook, running: number, timeLeft: TimeLeft): void {
    const all = done + later.length;
    // A fault counts when its test ends, but may turn out to need another run. The count then waits instead of falling.
    this.reportedDone = Math.min(all, Math.max(this.reportedDone, done - running));
    const counts = { done: this.reportedDone, all, findings: this.findings.count };
    this.request.notify({ type: 'progress', ...counts, ...timeLeft });
  }
}
