/**
 * Runs tests with their faults, together or alone. It does not look at what the faults have done. A test that depends on its order always
 * runs after its predecessors, even when it is said to run alone.
 */
import type { OverlapOrder } from '../adapters/overlap/protocol.js';
import {
  type Effect,
  type NamedTest,
  type RunSummary,
  type SetAsideTest,
  TIME_LIMIT,
  timeLimitOf,
} from '../exploration.js';
import type { Fault, RepeatedFault } from '../plan/faults.js';
import { type Filter, faultWords, filterIn } from '../plan/filters.js';
import { type Baseline, type BaselineTest, hasRunners, idleMsOf, isFailure } from '../record/baseline.js';
import { BudgetSpent, type RecordRequest } from '../record/recorder.js';
import { keyOf, type Run, type RunOrder, type TestOrder, type TestRun } from '../suite/suite-run.js';
import { Predecessors, reachesTarget } from './predecessors.js';

export interface TrialRequest extends Omit<RecordRequest, 'notify'> {
  /** The only fault to try; null: the plan chooses. */
  readonly only: RepeatedFault | null;
  repeatLine(tests: readonly NamedTest[], fault: string, isInOrder: boolean): string;
}

export type FilteredFault = Fault & { readonly filter: Filter };

/** One run of a test with one fault. */
export interface Trial {
  readonly fault: FilteredFault;
  readonly run: TestRun;
  /** The same test alone and without faults. It is there only if the trial ran alone too. */
  readonly control: TestRun | null;
  /** Whether the test ran after its predecessors. */
  readonly isInOrder: boolean;
  /** Whether a fault had struck one of those, which may have spoiled what the test needs. */
  readonly followsFault: boolean;
  readonly summary: RunSummary;
  /** The command line that repeats it. */
  readonly repeat: string;
}

/** What running the trials has shown besides them. */
export interface TrialNotes {
  readonly setAside: SetAsideTest[];
  /** What each run took beyond the time of the command. */
  readonly overheadsMs: number[];
  readonly warnings: Set<string>;
}

/** Noting the places of requests takes time. Alone, a test also has its data read. */
type RunChoice = Partial<Pick<RunOrder, 'ended' | 'findsPlaces' | 'mayHang' | 'readsData' | 'transforms'>>;
const ALONE: RunChoice = { findsPlaces: true, readsData: true };

/** What a test has left open after its fault can keep the command from ending. */
const LINGER_MS = 2000;
/** What a client may need to connect again after the fault of an earlier test. */
const RECONNECT_MS = 1000;

export class TrialRunner {
  readonly notes: TrialNotes = { setAside: [], overheadsMs: [], warnings: new Set() };
  /** It is null for a test that did not pass alone, which is then set aside. */
  private readonly controls = new Map<BaselineTest, TestRun | null>();
  /** The latest effect that has struck each test without making it hang. A run that confirms it need not see where the test waits. */
  private readonly endsUnder = new Map<BaselineTest, Effect>();
  private readonly idleMs: number;
  private readonly predecessors: Predecessors;
  /** These tests have had a run with their predecessors, to see whether they need them. */
  private readonly triedInOrder = new Set<BaselineTest>();

  constructor(
    private readonly request: TrialRequest,
    private readonly baseline: Baseline,
  ) {
    this.idleMs = idleMsOf(baseline);
    this.predecessors = new Predecessors(baseline);
    for (const test of baseline.tests) if (test.control) this.controls.set(test, test.control);
  }

  isSetAside(test: BaselineTest): boolean {
    return this.controls.get(test) === null;
  }

  /** Returns what a run of the tests of these faults would take without the faults. */
  usualMsOf(faults: readonly Fault[]): number {
    const tests = faults.map(({ test }) => test);
    const all = new Map(
      [...this.earlierThan(tests), ...tests].map((test) => [keyOf(test.id), test.durationMs]),
    );
    return [...all.values()].reduce((sum, ms) => sum + ms, this.idleMs);
  }

  /** Whether the test has since turned out to need the predecessors that it lacked in this trial. */
  isOutdated({ fault, isInOrder }: Trial): boolean {
    return !isInOrder && this.predecessors.areNeededBy(fault.test);
  }

  /** Call it for a trial whose fault has missed for good. The test may send that request only after its predecessors. */
  async explainMiss({ fault, run }: Trial): Promise<void> {
    if (!reachesTarget(run, fault)) await this.tryInOrder(fault);
  }

  /** Call it before drawing conclusions from a run, which may have been cut short. */
  throwIfStopped(): void {
    this.request.signal.throwIfAborted();
    if (this.request.timeLeftMs() <= 0) throw new BudgetSpent();
  }

  /** `like` is a run of the test that the next one will resemble, unless a fault has changed its course. */
  withFilter(fault: Fault, like?: TestRun): FilteredFault {
    const { effect, target, test } = fault;
    const isModel = like !== undefined && !like.hasStruck && this.request.only === null;
    const filter =
      (isModel ? filterIn(like.recording.requests, target, effect, test.shaper) : null) ??
      fault.filter ??
      filterIn(test.usual[0], target, effect, test.shaper);
    if (filter === null) throw new Error('A target is missing from the run that it was taken from.');
    return { ...fault, filter };
  }

  /** Makes the control if there is none yet. Resolves with null if the test cannot run alone. */
  async controlFor(fault: Fault): Promise<TestRun | null> {
    const { controls, predecessors } = this;
    const { test } = fault;
    const known = controls.get(test);
    if (known === null) return null;
    const control = known ?? (await this.runAlone(test, {}));
    if (control?.result === 'passed') {
      controls.set(test, control);
      if (!predecessors.areNeededBy(test)) predecessors.note(test, false);
    }
    if (!reachesTarget(control, fault)) await this.tryInOrder(fault);
    if (!controls.has(test))
      this.setAside(test, isFailure(control) ? 'fails alone' : 'does not run alone', control?.message);
    return controls.get(test) ?? null;
  }

  /** Resolves with null if the test cannot run alone. */
  async alone(fault: Fault): Promise<Trial | null> {
    const { test } = fault;
    const control = await this.controlFor(fault);
    if (control === null) return null;
    const [trial] = await this.together([this.withFilter(fault, control)], ALONE, control);
    this.throwIfStopped();
    if (trial === undefined) this.setAside(test, 'does not run alone');
    return trial ?? null;
  }

  /** For a run that is no trial of a planned fault. */
  async runAlone(
    test: BaselineTest,
    order: Partial<TestOrder>,
    earlier = this.earlierThan([test]),
  ): Promise<TestRun | undefined> {
    const whole = { fault: null, timeLimitMs: timeLimitOf(test, this.request), ...order };
    const { tests } = await this.runTests(new Map([[test, whole]]), earlier, ALONE);
    this.throwIfStopped();
    return tests.get(keyOf(test.id));
  }

  /** Runs two tests of a file, the first with the fault. In between, the client gets the time to connect again. */
  async runInTurn(
    first: BaselineTest,
    fault: TestOrder['fault'],
    second: BaselineTest,
  ): Promise<readonly (TestRun | undefined)[]> {
    const limitOf = (test: BaselineTest): number => timeLimitOf(test, this.request);
    const orders = new Map<BaselineTest, TestOrder>([
      [first, { fault, timeLimitMs: limitOf(first), pipelines: first.pipelines, pauseAfterMs: RECONNECT_MS }],
      // Its silence is the result here, so it must not end the run.
      [second, { fault: null, timeLimitMs: limitOf(second), silenceMsMax: limitOf(second) + RECONNECT_MS }],
    ]);
    const { tests } = await this.runTests(orders, this.earlierThan([first, second]), { findsPlaces: true });
    this.throwIfStopped();
    return [first, second].map(({ id }) => tests.get(keyOf(id)));
  }

  /** Runs tests in their transformed form. With `in order`, each has its predecessors, whether or not it is known to need them. */
  runOverlaps(orders: ReadonlyMap<BaselineTest, OverlapOrder>, order?: 'in order'): Promise<Run> {
    const tests = [...orders.keys()];
    const whole = [...orders].map(([test, overlap]): [BaselineTest, TestOrder] => [
      test,
      {
        fault: null,
        overlap,
        timeLimitMs: timeLimitOf(test, this.request, overlap === 'measure' ? 0 : overlap.limitMs),
      },
    ]);
    const earlier = order
      ? [...new Set(tests.flatMap((test) => this.predecessors.of(test)))]
      : this.earlierThan(tests);
    return this.runTests(new Map(whole), earlier, { transforms: true });
  }

  /** From now on, the test runs after those before it in its file. */
  needsPredecessors(test: BaselineTest): void {
    this.predecessors.note(test, true);
  }

  repeatLineOf(tests: readonly BaselineTest[], fault: readonly string[]): string {
    const isInOrder = tests.some((test) => this.predecessors.areNeededBy(test));
    return this.request.repeatLine(
      tests.flatMap(({ named }) => named ?? []),
      fault.join(' '),
      isInOrder,
    );
  }

  /** Each test may have only one fault. The result is in the order in which the tests ran, and lacks those that did not run. */
  async together(
    faults: readonly FilteredFault[],
    choice: RunChoice,
    control: TestRun | null = null,
  ): Promise<readonly Trial[]> {
    const orders = faults.map(({ effect, filter, test, window }): [BaselineTest, TestOrder] => [
      test,
      {
        fault: faultWords(filter, effect),
        timeLimitMs: timeLimitOf(test, this.request, effect.delayMs),
        pipelines: test.pipelines,
        readsLifetimes: window !== undefined,
      },
    ]);
    const mayHang = faults.some(({ effect, test }) => this.endsUnder.get(test) !== effect);
    const earlier = this.earlierThan(faults.map(({ test }) => test));
    const startedMs = performance.now();
    const { summary, tests } = await this.runTests(new Map(orders), earlier, { ...choice, mayHang });
    this.notes.overheadsMs.push(performance.now() - startedMs - summary.durationMs);
    const byKey = new Map(faults.map((fault) => [keyOf(fault.test.id), fault]));
    const struckFiles = new Set<string | undefined>();
    return [...tests].flatMap(([key, ran]) => {
      const fault = byKey.get(key);
      if (fault === undefined) return [];
      const { effect, filter, test } = fault;
      if (ran.hasStruck && ran.result !== 'hung') this.endsUnder.set(test, effect);
      else this.endsUnder.delete(test);
      const isInOrder = this.predecessors.areNeededBy(test);
      const followsFault = isInOrder && struckFiles.has(ran.id?.file);
      if (ran.hasStruck) struckFiles.add(ran.id?.file);
      const repeat = this.repeatLineOf([test], faultWords(filter, effect));
      return { fault, run: ran, control, isInOrder, followsFault, summary, repeat };
    });
  }

  /** The test has not come to its target without its predecessors. If it does so after them, that run is its control. */
  private async tryInOrder(fault: Fault): Promise<void> {
    const { predecessors, triedInOrder } = this;
    const { test } = fault;
    const earlier = predecessors.of(test);
    if (earlier.length === 0 || predecessors.areNeededBy(test) || triedInOrder.has(test)) return;
    triedInOrder.add(test);
    const control = await this.runAlone(test, {}, earlier);
    if (control === undefined || !reachesTarget(control, fault)) return;
    predecessors.note(test, true);
    this.controls.set(test, control);
  }

  /** Returns the predecessors that these tests need. */
  private earlierThan(tests: readonly BaselineTest[]): readonly TestRun[] {
    const { predecessors } = this;
    return [
      ...new Set(tests.flatMap((test) => (predecessors.areNeededBy(test) ? predecessors.of(test) : []))),
    ];
  }

  private setAside(test: BaselineTest, reason: SetAsideTest['reason'], message: string | null = null): void {
    this.controls.set(test, null);
    if (test.named !== null) this.notes.setAside.push({ test: test.named, reason, message });
  }

  private async runTests(
    orders: ReadonlyMap<BaselineTest, TestOrder>,
    earlier: readonly TestRun[],
    choice: RunChoice,
  ): Promise<Run> {
    const { baseline, request } = this;
    const { rerun, runs } = baseline;
    const { extraMs, factor } = TIME_LIMIT;
    const plain = earlier.map(
      (test) => [test, { fault: null, timeLimitMs: timeLimitOf(test, request) }] as const,
    );
    const byKey = new Map(
      [...plain, ...orders].map(([{ durationMs, id }, order]) => [
        keyOf(id),
        { id, order: { silenceMsMax: factor * durationMs + RECONNECT_MS, ...order } },
      ]),
    );
    const ids = [...byKey.values()].flatMap(({ id }) => id ?? []);
    const durationMs = Math.max(...runs.map(({ summary }) => summary.durationMs));
    const idleLimitsMs = {
      between: factor * this.idleMs + extraMs,
      after: factor * Math.max(...runs.map(({ afterMs }) => afterMs)) + LINGER_MS,
    };
    const unselected = { fault: null, timeLimitMs: timeLimitOf({ durationMs }, request) };
    const run = await request.run({
      ...rerun,
      tests: hasRunners(baseline) ? ids : null,
      skipped: [],
      isRerun: true,
      findsStrays: false,
      readsData: false,
      ended: () => true,
      ...choice,
      findsPlaces: rerun.usesAdapters && choice.findsPlaces === true,
      idleLimitsMs: ids.length === 0 ? null : idleLimitsMs,
      timeLeftMs: request.timeLeftMs(),
      orderFor: (key) => byKey.get(key)?.order ?? unselected,
    });
    for (const warning of run.placeWarnings ?? []) this.notes.warnings.add(warning);
    return run;
  }
}
