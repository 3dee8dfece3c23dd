/** Takes a program through the stages that a beginner can pass one by one. It decides which test is tried next, and how often. */

import { BASIC_TESTS, buildsOn, isOfSort, TESTS, type TestName } from './catalog.js';
import { EXTENDED_MS_MAX, type LabPlan } from './plan.js';
import { type LabReport, reportOf } from './report.js';
import { isOnProgress } from './rules/finding.js';
import type { Scores } from './scores.js';
import { Tries } from './tries.js';
import type { Workbench } from './workbench.js';

/** Relative to the time limit, how long elections may take before the first request. The last stage tries those that are left. */
const ELECTIONS_SHARE = 1 / 3;
/** A test is given up once this many tries have not got to their end. */
const MISSES_MAX = 4;
/** A test is tried at most this often to learn whether its finding repeats. */
const CONFIRMATIONS_MAX = 8;
/** A finding repeats once the failures of its test outnumber the passes by this many. */
const USUAL_MARGIN = 2;
const GRADING_MARGIN = 3;

/** Does not close the workbench. If `signal` is aborted, the report covers what has happened until then. */
export async function runStages(
  bench: Workbench,
  plan: LabPlan,
  signal: AbortSignal,
  scores: Scores,
): Promise<LabReport> {
  const tries = new Tries(bench, plan, signal, scores);
  await new Schedule(plan, tries, scores, () => bench.clock.nowMs).run();
  return reportOf({ bench, plan, scores, seen: tries.seen, isInterrupted: signal.aborted });
}

const isTimed = (name: TestName): boolean => !isOfSort(name, 'step') && !isOfSort(name, 'absence');

class Schedule {
  private leftMs = 0;
  private isStopped = false;

  constructor(
    private readonly plan: LabPlan,
    private readonly tries: Tries,
    private readonly scores: Scores,
    private readonly nowMs: () => number,
  ) {}

  private get isOver(): boolean {
    return this.isStopped || !this.tries.canContinue;
  }

  async run(): Promise<void> {
    const { durationMs, keepsGoing, only, repeat = 1 } = this.plan;
    const { planned } = this.scores;
    const last = planned.filter((name) => TESTS[name].stage === 'survives');
    const limitMs = durationMs ?? EXTENDED_MS_MAX * Math.max(repeat, keepsGoing ? 2 : 1);
    this.leftMs = last.length === 0 ? limitMs : ELECTIONS_SHARE * limitMs;
    for (const name of planned) if (!last.includes(name)) await this.decide(name);
    if (last.length > 0) this.leftMs = limitMs;
    const leftOver = planned.filter((name) => this.scores.of(name).obstacle === 'time');
    const late: TestName[] = last.filter((name) => isOfSort(name, 'random') || name === 'mixed');
    for (const name of [...last.filter((one) => !late.includes(one)), ...leftOver, ...late])
      await this.decide(name);
    if (durationMs !== null && only !== undefined) await this.spendRestOfTime();
  }

  private async decide(name: TestName): Promise<void> {
    if (this.isOver) return;
    const { durationMs, keepsGoing } = this.plan;
    const score = this.scores.of(name);
    const lacksBasis = BASIC_TESTS.some((basis) => buildsOn(name, basis) && this.blocksOthers(basis));
    const needsLeader = isOfSort(name, 'aimed') || name === 'stable-leader';
    if (lacksBasis || (needsLeader && !this.tries.hasLeaders)) {
      score.obstacle = lacksBasis ? 'basis' : 'not-raft';
      return;
    }
    // A program that is known to be faulty may pass once by luck.
    const least = keepsGoing && durationMs === null && this.scores.finding !== null ? 2 : 1;
    const passes = Math.max(least, this.scores.passesDue(name));
    while (!this.isOver && score.passes < passes && score.findings.length === 0) {
      if (isTimed(name) && this.leftMs <= 0) {
        score.obstacle ??= 'time';
        return;
      }
      await this.attempt(name, isTimed(name));
      const mayPass = score.obstacle === null || score.obstacle === 'missed';
      if (!mayPass || score.tries - score.passes >= MISSES_MAX * passes) break;
    }
  }

  /** After a broken rule, other tests may still pass. But where nodes do not start, elect or serve, each would only wait in vain. */
  private blocksOthers(basis: TestName): boolean {
    const hasStalled = this.scores.of(basis).findings.some(isOnProgress);
    return this.scores.repeats(basis) && (hasStalled || !this.tries.hasLeaders);
  }

  private async spendRestOfTime(): Promise<void> {
    const { scores } = this;
    const due = (): TestName[] =>
      scores.planned.filter((name) => {
        const { findings, passes } = scores.of(name);
        return !isOfSort(name, 'step') && passes > 0 && findings.length === 0;
      });
    const hasTime = (): boolean => this.leftMs > 0 && !this.isOver;
    while (hasTime() && due().length > 0)
      for (const name of due()) if (hasTime()) await this.attempt(name, true);
  }

  /** Tries with a finding use none of the time, so that a stall in one test does not cost the others their turn. */
  private async attempt(name: TestName, isLimited: boolean): Promise<void> {
    const startMs = this.nowMs();
    await this.tries.attempt(name, isLimited ? this.leftMs : Number.POSITIVE_INFINITY);
    if (this.scores.of(name).findings.length > 0) await this.confirm(name);
    else if (isLimited) this.leftMs -= this.nowMs() - startMs;
  }

  /**
   * The program's own timers can bring a bug out in any test, for example by a split vote. Such a test would pass when it is tried again.
   * So the run stops only at a finding that repeats, and otherwise goes on to look for the test that aims at this bug.
   */
  private async confirm(name: TestName): Promise<void> {
    const { durationMs, keepsGoing, only } = this.plan;
    const score = this.scores.of(name);
    const isFinal = only?.join() === name || (name === 'mixed' && durationMs !== null);
    // A beginner whose nodes do not start, elect or serve yet should not wait for that twice.
    const isUnbuilt = name === 'init' || (BASIC_TESTS.includes(name) && score.findings.some(isOnProgress));
    if (!isFinal && (keepsGoing || !isUnbuilt)) {
      // Each stall takes long.
      const margin = keepsGoing && !score.findings.some(isOnProgress) ? GRADING_MARGIN : USUAL_MARGIN;
      const lead = (): number => score.findings.length - score.passes;
      const lastTry = score.tries + CONFIRMATIONS_MAX;
      while (!this.isOver && score.tries < lastTry && lead() > 1 - margin && lead() < margin)
        await this.tries.attempt(name, Number.POSITIVE_INFINITY);
      score.isByChance = lead() <= 0;
    }
    this.isStopped = !keepsGoing && !score.isByChance;
  }
}
