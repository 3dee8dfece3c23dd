/**
 * Explores races between two calls that a test awaits in turn. One run measures the tests, and shows their pairs. Each further run then
 * gives every test its next order: an overlap, or the reverse of a pair. A harm is confirmed in runs of its test alone.
 */
import type { PairOrder } from '../adapters/overlap/protocol.js';
import { EXEMPTIONS, type Exemption, exemptBy } from '../exemptions.js';
import {
  type AcceptedCause,
  type Attempt,
  type Finding,
  type Gap,
  type OverlapName,
  overlapWords,
} from '../exploration.js';
import { isChosen } from '../plan/faults.js';
import { type Baseline, type BaselineTest, isFailure } from '../record/baseline.js';
import { BudgetSpent } from '../record/recorder.js';
import { covers, type Instance, placeOf } from '../report/acceptance.js';
import type { OverlapResults } from '../report/report.js';
import { groupBy } from '../requests.js';
import type { RoundsRequest } from '../rounds.js';
import { TrialRunner } from '../run/trials.js';
import { keyOf, type Run } from '../suite/suite-run.js';
import { isSameOutcome, isUsual, judgeOverlap, type Outcome, outcomeOf } from './outcome.js';
import {
  gapOf,
  longCallsIn,
  OVERLAP_RUNNERS,
  sharedWritesOf,
  unheldIn,
  unmeasuredIn,
} from './overlap-gaps.js';
import { faultOf, findingOf, instanceOf, type Proof, subjectOfOverlap } from './overlap-report.js';
import { type Call, type CallPair, type Overlap, overlapsOf, pairsOf } from './pairs.js';

export interface OverlapRequest extends RoundsRequest {
  /** The only overlap to try; null: all. */
  readonly onlyOverlap: OverlapName | null;
}

/** A call may take this much longer than when it was measured, before it counts as waiting for the other one, or as hung. */
const SLACK = { factor: 3, holdMs: 500, limitMs: 2500 };
/** An earlier test of a shared run may have spoiled what a test needs. The last try has the tests before it in its file. */
const TRIES_MAX = 3;

const NOT_REACHED = 'The test failed before it came to these calls, although it passes in a plain run.';
const NOT_HELD = 'The call did not come to the same request in this run.';

/** What is left to do in one test. */
interface Agenda {
  overlaps: readonly Overlap[];
  /** The first overlap has given this, which only the reverse order of its pair can explain. */
  unexplained: { readonly outcome: Outcome; readonly run: Run } | null;
  tries: number;
}

/** The overlaps of one cause. Those that are undecided have the name of their rule. */
interface Race {
  readonly finding: Finding;
  readonly instance: Instance;
  readonly exemption: Exemption | null;
  readonly tests: Set<BaselineTest>;
}

export class OverlapRounds {
  private readonly runner: TrialRunner;
  private readonly agendas = new Map<BaselineTest, Agenda>();
  private readonly reversals = new Map<CallPair, Outcome>();
  private readonly attempts: Attempt[] = [];
  private readonly races = new Map<string, Race>();
  private readonly accepted = new Set<AcceptedCause>();
  private readonly gaps: Gap[] = [];
  private pairs: readonly CallPair[] = [];
  private skipped = 0;
  private orders = 0;

  constructor(
    private readonly request: OverlapRequest,
    private readonly baseline: Baseline,
  ) {
    this.runner = new TrialRunner(request, baseline);
  }

  get left(): readonly Overlap[] {
    return [...this.agendas.values()].flatMap(({ overlaps }) => overlaps);
  }

  get results(): OverlapResults {
    const races = [...this.races.values()].map(({ exemption, finding, instance, tests }) => ({
      exemption,
      cause: placeOf(instance.cause),
      finding: { ...finding, otherTests: [...tests].slice(1).flatMap(({ named }) => named ?? []) },
    }));
    return {
      pairs: this.pairs.length,
      testsWithPairs: new Set(this.pairs.map(({ test }) => test)).size,
      findings: races.flatMap(({ exemption, finding }) => (exemption === null ? finding : [])),
      undecided: races.flatMap(({ cause, exemption, finding }) =>
        exemption === null ? [] : { ...finding, cause, exemption, reason: EXEMPTIONS[exemption].sentence },
      ),
      accepted: [...this.accepted],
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
      (test) => test.usual[0].length > 1 && test.usual[0].some(({ isWrite }) => isWrite),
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
    const wanted = request.onlyOverlap && overlapWords(request.onlyOverlap).join();
    const isWanted = (one: Overlap): boolean =>
      wanted === null ? request.commands === null || isChosen(request, one) : faultOf(one).join() === wanted;
    for (const [test, pairs] of groupBy(this.pairs, (pair) => pair.test)) {
      const all = pairs.flatMap(overlapsOf);
      if (wanted === null) this.gaps.push(...pairs.flatMap((pair) => unheldIn(pair, all)));
      this.agendas.set(test, { overlaps: all.filter(isWanted), unexplained: null, tries: 0 });
    }
  }

  /** `faultsMax` is what is left of a budget of faults. */
  async run(faultsMax: number): Promise<void> {
    try {
      await this.runRounds(faultsMax);
    } catch (error) {
      if (!(error instanceof BudgetSpent)) throw error;
    }
  }

  private async runRounds(faultsMax: number): Promise<void> {
    for (;;) {
      const open = [...this.agendas].filter(([, { overlaps }]) => overlaps.length > 0);
      const due = open.slice(0, Math.max(0, faultsMax - this.attempts.length));
      if (due.length === 0) return;
      this.runner.throwIfStopped();
      const run = await this.runner.runOverlaps(
        new Map(due.map(([test, agenda]) => [test, this.nextOrder(agenda)])),
      );
      // A test has no result if an earlier one has ended the run, and then simply runs again.
      const ran = due.filter(([{ id }]) => run.tests.has(keyOf(id)));
      if (ran.length === 0) this.runner.throwIfStopped();
      for (const [test, agenda] of ran.length === 0 ? due : ran) await this.advance(test, agenda, run);
      this.reportProgress(run, faultsMax);
    }
  }

  private nextOrder({ overlaps, unexplained }: Agenda): PairOrder {
    const overlap = overlaps[0] as Overlap;
    return unexplained === null ? this.overlapOrder(overlap) : this.reversedOrder(overlap.pair);
  }

  private async advance(test: BaselineTest, agenda: Agenda, latest: Run): Promise<void> {
    const overlap = agenda.overlaps[0] as Overlap;
    const { pair } = overlap;
    const seen = outcomeIn(latest, pair);
    if (seen === null) {
      this.retry(test, agenda);
      return;
    }
    agenda.tries = 0;
    if (agenda.unexplained !== null) this.reversals.set(pair, seen);
    const { outcome, run } = agenda.unexplained ?? { outcome: seen, run: latest };
    const reversed = this.reversals.get(pair);
    const isMissed = outcome.record?.hold === null && !outcome.hasHung;
    agenda.unexplained = isMissed || isUsual(outcome) || reversed !== undefined ? null : { outcome, run };
    if (agenda.unexplained !== null) return;
    const first =
      isMissed || isUsual(outcome) || reversed === undefined ? null : judgeOverlap(outcome, reversed);
    const judged =
      first === 'harm' || first === 'waited'
        ? await this.confirm(overlap, first, reversed as Outcome)
        : first;
    this.attempts.push(this.attemptOf(overlap, outcome, run, isMissed ? 'missed' : judged));
    // The other overlaps of this pair would mostly show the same race again.
    const isDone = judged === 'harm' && !this.request.isExhaustive;
    const rest = agenda.overlaps.slice(1);
    agenda.overlaps = rest.filter((one) => !isDone || one.pair !== pair);
    this.skipped += rest.length - agenda.overlaps.length;
  }

  private retry(test: BaselineTest, agenda: Agenda): void {
    agenda.tries += 1;
    if (agenda.tries === TRIES_MAX - 1) this.runner.needsPredecessors(test);
    if (agenda.tries < TRIES_MAX) return;
    this.gaps.push(
      ...gapOf(
        test,
        agenda.overlaps.map(({ request }) => request),
        NOT_REACHED,
      ),
    );
    agenda.overlaps = [];
  }

  /** Resolves with what the runs of the test alone say, unless the cause is known or accepted. */
  private async confirm(
    overlap: Overlap,
    first: 'harm' | 'waited',
    sharedReversed: Outcome,
  ): Promise<Exemption | 'harm'> {
    const { pair } = overlap;
    if (this.isKnown(overlap, first)) return first;
    const alone = async (order: PairOrder): Promise<readonly [Outcome | null, Run]> => {
      const run = await this.runner.runOverlaps(new Map([[pair.test, order]]));
      this.runner.throwIfStopped();
      return [outcomeIn(run, pair), run];
    };
    const [overlapped, { summary }] = await alone(this.overlapOrder(overlap));
    if (overlapped === null || isUsual(overlapped)) return 'not-repeated';
    const [reversed] = await alone(this.reversedOrder(pair));
    if (reversed === null) return 'not-repeated';
    this.reversals.set(pair, reversed);
    const seen = judgeOverlap(overlapped, reversed);
    if (seen !== 'harm' && seen !== 'waited') return seen;
    const [inOrder] = await alone(this.orderOf(pair, pair.calls[0], pair.calls[1], null));
    const [again] = isSameOutcome(reversed, sharedReversed)
      ? [sharedReversed]
      : await alone(this.reversedOrder(pair));
    const isSteady = inOrder !== null && isUsual(inOrder) && again !== null && isSameOutcome(reversed, again);
    const isDisturbed = [overlapped, reversed].some(({ run }) => run.isDisturbed);
    const verdict = isDisturbed ? 'cluster-failed' : isSteady ? seen : 'serial-varies';
    if (inOrder !== null && !this.isKnown(overlap, verdict))
      this.addRace(overlap, verdict, { overlapped, inOrder, reversed, output: summary.output });
    return inOrder === null ? 'not-repeated' : verdict;
  }

  /** Notes the overlap if its cause is accepted, or has been confirmed in another test. */
  private isKnown(overlap: Overlap, verdict: Exemption | 'harm'): boolean {
    const instance = instanceWith(overlap, verdict);
    const entries = this.request.accepted.filter((entry) => covers(entry, instance));
    for (const entry of entries) this.accepted.add(entry);
    const race = this.races.get(nameOfCause(instance));
    race?.tests.add(overlap.pair.test);
    return entries.length > 0 || race !== undefined;
  }

  private addRace(overlap: Overlap, verdict: Exemption | 'harm', proof: Proof): void {
    const instance = instanceWith(overlap, verdict);
    const finding = findingOf(overlap, instance, proof, this.repeatLineOf(overlap));
    const exemption = verdict === 'harm' ? null : verdict;
    this.races.set(nameOfCause(instance), {
      finding,
      instance,
      exemption,
      tests: new Set([overlap.pair.test]),
    });
    if (exemption === null) this.request.notify({ type: 'found', finding });
  }

  private attemptOf(
    overlap: Overlap,
    outcome: Outcome,
    { summary }: Run,
    judged: Exemption | 'harm' | 'missed' | null,
  ): Attempt {
    const { durationMs, recording } = outcome.run;
    const hasFailed = isFailure(outcome.run) || (outcome.record?.failures.length ?? 0) > 0;
    const plain = { verdict: judged === 'harm' ? 'harm' : 'no harm', exemption: null, note: null } as const;
    return {
      ...subjectOfOverlap(overlap),
      ...summary,
      ...{
        durationMs,
        commands: recording.commands,
        appliedTwice: 'no',
        passedOnError: false,
        struck: judged !== 'missed',
      },
      outcome: outcome.hasHung ? 'hung' : hasFailed ? 'failed' : 'passed',
      message: outcome.record?.failures[0]?.text ?? outcome.run.message,
      fault: faultOf(overlap).join(' '),
      repeat: this.repeatLineOf(overlap),
      ...(judged === null || judged === 'harm' || judged === 'missed' ? plain : exemptBy(judged)),
      ...(judged === 'missed' && { outcome: 'never struck', verdict: null, note: NOT_HELD }),
    };
  }

  private repeatLineOf(overlap: Overlap): string {
    return this.runner.repeatLineOf([overlap.pair.test], faultOf(overlap));
  }

  private overlapOrder({ held, other, pair, point }: Overlap): PairOrder {
    return this.orderOf(pair, held, other, point);
  }

  private reversedOrder(pair: CallPair): PairOrder {
    return this.orderOf(pair, pair.calls[1], pair.calls[0], null);
  }

  private orderOf(
    { body: { file, line }, restMs }: CallPair,
    held: Call,
    other: Call,
    at: PairOrder['at'],
  ): PairOrder {
    const holdMsMax = SLACK.factor * (other.endMs - other.startMs) + SLACK.holdMs;
    const limitMs = holdMsMax + SLACK.factor * restMs + SLACK.limitMs;
    this.orders += 1;
    return {
      id: String(this.orders),
      body: { file, line },
      held: held.at,
      other: other.at,
      at,
      holdMsMax,
      limitMs,
    };
  }

  /** The test with the most overlaps decides the number of runs. */
  private reportProgress({ summary }: Run, faultsMax: number): void {
    const done = this.attempts.length;
    const runs = Math.max(0, ...[...this.agendas.values()].map(({ overlaps }) => overlaps.length));
    const leftMs = Math.min(runs * summary.durationMs, this.request.timeLeftMs());
    this.request.notify({
      type: 'progress',
      ...{ done, all: Math.min(faultsMax, done + this.left.length), findings: this.results.findings.length },
      ...{ leftMs, isLowerBound: false, isCutShort: leftMs < runs * summary.durationMs },
    });
  }
}

function outcomeIn({ tests }: Run, pair: CallPair): Outcome | null {
  const run = tests.get(keyOf(pair.test.id));
  return run === undefined ? null : outcomeOf(pair, run);
}

function instanceWith(overlap: Overlap, verdict: Exemption | 'harm'): Instance {
  const instance = instanceOf(overlap);
  return verdict === 'harm' ? instance : { ...instance, cause: { ...instance.cause, undecided: verdict } };
}

function nameOfCause({ cause }: Instance): string {
  return `${placeOf(cause)} ${cause.commands} ${cause.undecided} ${cause.sentFrom?.function ? '' : cause.keys}`;
}
