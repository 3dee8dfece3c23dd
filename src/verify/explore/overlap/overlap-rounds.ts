/**
 * Explores races between two calls that a test awaits in turn. One run measures the tests, and shows their pairs. Each further run gives
 * every test its next order: first the reverse of a pair, and then the overlaps of that pair one by one.
 */
import type { PairOrder } from '../adapters/overlap/protocol.js';
import { type Attempt, type Gap, type OverlapName, overlapWords } from '../exploration.js';
import { isChosen } from '../plan/faults.js';
import type { Baseline, BaselineTest } from '../record/baseline.js';
import { BudgetSpent } from '../record/recorder.js';
import type { OverlapResults } from '../report/report.js';
import { groupBy } from '../requests.js';
import type { RoundsRequest } from '../rounds.js';
import { TrialRunner } from '../run/trials.js';
import { keyOf, type Run } from '../suite/suite-run.js';
import { overlapOrder, reversedOrder } from './orders.js';
import { isUsual, type Outcome, outcomeIn } from './outcome.js';
import {
  gapOf,
  longCallsIn,
  OVERLAP_RUNNERS,
  sharedWritesOf,
  unheldIn,
  unmeasuredIn,
} from './overlap-gaps.js';
import { attemptOf, faultOf, subjectOfOverlap } from './overlap-report.js';
import { type CallPair, directionsOf, type Overlap, overlapsOf, pairsOf } from './pairs.js';
import { Races } from './races.js';

export interface OverlapRequest extends RoundsRequest {
  /** The only overlap to try; null: all. */
  readonly onlyOverlap: OverlapName | null;
}

/** An earlier test of a shared run may have spoiled what a test needs. The last try has the tests before it in its file. */
const TRIES_MAX = 3;

const NOT_REACHED = 'The test failed before it came to these calls, although it passes in a plain run.';

/** What is left to do in one test. */
interface Agenda {
  /** Their reverse orders have not run yet. */
  pairs: readonly CallPair[];
  /** These are of one pair, whose reverse order has given `reversed`. */
  overlaps: readonly Overlap[];
  reversed: Outcome | null;
  tries: number;
}

export class OverlapRounds {
  private readonly runner: TrialRunner;
  private readonly races: Races;
  private readonly agendas = new Map<BaselineTest, Agenda>();
  private readonly attempts: Attempt[] = [];
  private readonly gaps: Gap[] = [];
  private pairs: readonly CallPair[] = [];
  private skipped = 0;

  constructor(
    private readonly request: OverlapRequest,
    private readonly baseline: Baseline,
  ) {
    this.runner = new TrialRunner(request, baseline);
    this.races = new Races(request, this.runner);
  }

  /** Until the reverse order of a pair has run, its overlaps are an estimate. */
  get left(): readonly Overlap[] {
    return [...this.agendas.values()].flatMap((agenda) => this.leftOn(agenda));
  }

  get results(): OverlapResults {
    return {
      ...this.races.report(),
      pairs: this.pairs.length,
      testsWithPairs: new Set(this.pairs.map(({ test }) => test)).size,
      attempts: this.attempts,
      left: this.left.map(subjectOfOverlap),
      skipped: this.skipped,
      gaps: [...groupBy(this.gaps, (gap) => JSON.stringify(gap)).values()].map(([gap]) => gap),
      omissions: this.request.onlyOverlap === null ? longCallsIn(this.pairs) : [],
    };
  }

  /** Measures the tests that may have a pair. */
  async plan(): Promise<void> {
    const { baseline, request, runner } = this;
    const tests = baseline.tests.filter(
      ({ usual: [all] }) => all.length > 1 && all.some(({ isWrite }) => isWrite),
    );
    const canTransform = baseline.runs.some(({ runners }) =>
      runners.some((name) => OVERLAP_RUNNERS.includes(name)),
    );
    const named = canTransform ? tests.filter(({ id }) => id !== null) : [];
    const run =
      named.length === 0
        ? null
        : await runner.runOverlaps(new Map(named.map((test) => [test, 'measure'])), 'in order');
    runner.throwIfStopped();
    this.gaps.push(
      ...unmeasuredIn(
        tests.filter((test) => sharedWritesOf(test).length > 0),
        run,
      ),
    );
    this.pairs = tests.flatMap((test) => {
      const measured = run?.tests.get(keyOf(test.id));
      return measured?.result === 'passed'
        ? pairsOf(test, measured.bodies ?? [], measured.recording.requests)
        : [];
    });
    const only = request.onlyOverlap;
    if (only === null) this.gaps.push(...this.pairs.flatMap((pair) => directionsOf(pair)).flatMap(unheldIn));
    const isWanted = ({ calls }: CallPair): boolean =>
      only === null
        ? calls.some(({ points }) => points.length > 0)
        : calls.every(({ line }) => line === only.heldLine || line === only.otherLine);
    for (const [test, pairs] of groupBy(this.pairs.filter(isWanted), (pair) => pair.test))
      this.agendas.set(test, { pairs, overlaps: [], reversed: null, tries: 0 });
  }

  /** `faultsMax` is what is left of a budget of faults. */
  async run(faultsMax: number): Promise<void> {
    try {
      for (let due = this.dueWithin(faultsMax); due.length > 0; due = this.dueWithin(faultsMax))
        this.reportProgress(await this.runRound(due), faultsMax);
    } catch (error) {
      if (!(error instanceof BudgetSpent)) throw error;
    }
  }

  private dueWithin(faultsMax: number): readonly (readonly [BaselineTest, Agenda])[] {
    const open = [...this.agendas].filter(([, { overlaps, pairs }]) => overlaps.length + pairs.length > 0);
    return open.slice(0, Math.max(0, faultsMax - this.attempts.length));
  }

  private async runRound(due: readonly (readonly [BaselineTest, Agenda])[]): Promise<Run> {
    const { runner } = this;
    const nextOrder = ({ overlaps: [overlap], pairs: [pair] }: Agenda): PairOrder =>
      overlap === undefined ? reversedOrder(pair as CallPair) : overlapOrder(overlap);
    runner.throwIfStopped();
    const run = await runner.runOverlaps(new Map(due.map(([test, agenda]) => [test, nextOrder(agenda)])));
    // A test has no result if an earlier one has ended the run, and then simply runs again.
    const ran = due.filter(([{ id }]) => run.tests.has(keyOf(id)));
    if (ran.length === 0) runner.throwIfStopped();
    for (const [test, agenda] of ran.length === 0 ? due : ran) {
      const [overlap] = agenda.overlaps;
      const pair = overlap?.pair ?? (agenda.pairs[0] as CallPair);
      const outcome = outcomeIn(run, pair);
      agenda.tries = outcome === null ? agenda.tries + 1 : 0;
      if (outcome === null) this.retry(test, agenda);
      else if (overlap === undefined) this.beginPair(agenda, pair, outcome);
      else await this.judge(agenda, overlap, outcome);
    }
    return run;
  }

  private beginPair(agenda: Agenda, pair: CallPair, reversed: Outcome): void {
    agenda.pairs = agenda.pairs.slice(1);
    agenda.overlaps = this.chosenOverlapsOf(pair, reversed);
    agenda.reversed = reversed;
  }

  private async judge(agenda: Agenda, overlap: Overlap, outcome: Outcome): Promise<void> {
    const isMissed = outcome.record?.hold === null && !outcome.hasHung;
    const ruling =
      isMissed || isUsual(outcome)
        ? null
        : await this.races.judge(overlap, outcome, agenda.reversed as Outcome);
    const repeat = this.runner.repeatLineOf([overlap.pair.test], faultOf(overlap));
    this.attempts.push(attemptOf(overlap, outcome, isMissed ? 'missed' : ruling, repeat));
    // The other overlaps of this pair would mostly show the same race again.
    const skipsRest = ruling === 'harm' && !this.request.isExhaustive;
    if (skipsRest) this.skipped += agenda.overlaps.length - 1;
    agenda.overlaps = skipsRest ? [] : agenda.overlaps.slice(1);
  }

  private retry(test: BaselineTest, agenda: Agenda): void {
    if (agenda.tries === TRIES_MAX - 1) this.runner.needsPredecessors(test);
    if (agenda.tries < TRIES_MAX) return;
    const requests = this.leftOn(agenda).map(({ request }) => request);
    this.gaps.push(...gapOf(test, requests, NOT_REACHED));
    this.agendas.delete(test);
  }

  private leftOn({ overlaps, pairs }: Agenda): readonly Overlap[] {
    return [...overlaps, ...pairs.flatMap((pair) => this.chosenOverlapsOf(pair))];
  }

  private chosenOverlapsOf(pair: CallPair, reversed?: Outcome): readonly Overlap[] {
    const { request } = this;
    const only = request.onlyOverlap && overlapWords(request.onlyOverlap).join();
    const moved = reversed?.record?.measured;
    return directionsOf(pair, moved ? { ...moved, requests: reversed.run.recording.requests } : undefined)
      .flatMap(overlapsOf)
      .filter((one) =>
        only === null ? request.commands === null || isChosen(request, one) : faultOf(one).join() === only,
      );
  }

  /** The test with the most overlaps decides the number of runs. */
  private reportProgress({ summary }: Run, faultsMax: number): void {
    const done = this.attempts.length;
    const runs = Math.max(
      0,
      ...[...this.agendas.values()].map((one) => this.leftOn(one).length + one.pairs.length),
    );
    const leftMs = Math.min(runs * summary.durationMs, this.request.timeLeftMs());
    this.request.notify({
      type: 'progress',
      ...{
        done,
        all: Math.min(faultsMax, done + this.left.length),
        findings: this.races.report().findings.length,
      },
      ...{ leftMs, isLowerBound: false, isCutShort: leftMs < runs * summary.durationMs },
    });
  }
}
