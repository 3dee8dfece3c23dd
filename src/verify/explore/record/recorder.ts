/**
 * Makes the runs without faults, until every test has failed once or passed twice. Two runs are usually enough. But a failing test can hide
 * others, so each further run leaves out the tests that have failed. The first whole run shows the route that all later ones must keep to.
 */
import { pagePath } from '../../../base/system/page-path.js';
import { COVERAGE_RUNNER, type TestId } from '../adapters/protocol.js';
import { type ExploreChoices, timeLimitOf } from '../exploration.js';
import { failsElsewhere, type GateOrder, type Route, UNKNOWN_ROUTE } from '../suite/gates.js';
import { keyOf, type Run, type RunOrder, type TestRun } from '../suite/suite-run.js';
import {
  type Baseline,
  type BaselineTest,
  hasPassed,
  isFailure,
  predecessorsIn,
  sequenceOf,
  testsIn,
  testsOf,
} from './baseline.js';
import { mayPipelineInPieces } from './batches.js';
import { StandIns } from './stand-ins.js';
import { mayHaveWritePairs } from './write-pairs.js';

/** A suite in which other tests fail each time would never settle. */
const RUNS_MAX = 6;

export interface RecordRequest extends ExploreChoices {
  /** Null: all that the command runs. */
  readonly tests: readonly TestId[] | null;
  /** Whether each test runs after those before it in its file, even if it would pass alone. */
  readonly isInOrder: boolean;
  readonly usesAdapters: boolean;
  /** Whether reruns may reach steps of the command that a plain run would not. */
  readonly keepsGoing: boolean;
  /** Whether a fault may cause an error between two writes. */
  readonly needsWritePairs: boolean;
  readonly signal: AbortSignal;
  /** What is left of the budget. */
  timeLeftMs(): number;
  run(order: RunOrder): Promise<Run>;
  /** Returns the files of the project that were written since this time of day. */
  changedFiles(sinceMs: number): readonly string[];
  notify(event: RecordEvent): void;
}

export type RecordEvent =
  | { readonly type: 'baseline'; readonly run: number; readonly tests: number }
  | { readonly type: 'searching' | 'ordering' }
  | { readonly type: 'restoring' | 'changed'; readonly files: readonly string[] };

/** The time of the budget is over. */
export class BudgetSpent extends Error {}

export class BaselineRecorder {
  private readonly runs: Run[] = [];
  private readonly scriptRuns: Run[] = [];
  private known: Pick<Baseline, 'setAside' | 'tests'> = { tests: [], setAside: [] };
  /** The run with adapters, if the command only passes without them. */
  private brokenRun: Run | null = null;
  private plainRun: Run | null = null;
  private cutRun: Run | null = null;
  /** The run that has shown which tests come before the chosen ones, and those of the chosen ones that need them. */
  private order: { readonly run: Run; readonly tests: readonly TestId[] } | null = null;
  /** The time of day until which the project's files were as a plain run leaves them. */
  private plainUntilMs = Date.now();
  private plainFiles: readonly string[] = [];
  private readonly standIns: StandIns;
  private count = 0;

  constructor(private readonly request: RecordRequest) {
    this.standIns = new StandIns(request.tests !== null);
  }

  /** It has no tests until `record` has ended. */
  get baseline(): Baseline {
    const { brokenRun, cutRun, plainRun, runs, scriptRuns, standIns, usesAdapters } = this;
    const warnings =
      brokenRun === null
        ? [...standIns.warnings, ...new Set(runs.flatMap((run) => run.warnings))]
        : [
            `The command failed with conclave's adapters and passed without them, so its tests count as one. ${pagePath('docs/reference/test-runners.md')} lists the runners and the variables that they need. The error is in ${brokenRun.summary.output}`,
          ];
    const hasChosenTests = runs.some((run) => this.showsChosenTests(run));
    const rerun = { usesAdapters, standIns: standIns.languages, gates: this.gatesFor(true) };
    const sequence = sequenceOf(this.order ? [this.order.run, ...runs] : runs);
    const dependent = this.request.isInOrder ? sequence.map(({ id }) => id) : (this.order?.tests ?? []);
    const order = { sequence, inOrder: new Set(dependent.map(keyOf)) };
    return { ...this.known, ...order, runs, scriptRuns, plainRun, cutRun, hasChosenTests, rerun, warnings };
  }

  async record(): Promise<Baseline> {
    await this.runUntilSettled();
    const runs = [...this.runs, ...this.scriptRuns.filter(({ hasTraffic }) => hasTraffic)];
    const { setAside, tests } = testsIn(testsOf(runs), await this.locateRequests());
    const alone = testsOf(runs.filter((run) => run.tests.size === 1));
    const withControl = (test: BaselineTest): BaselineTest => {
      const last = alone.findLast(({ id, result }) => keyOf(id) === keyOf(test.id) && result === 'passed');
      return last?.data === null && test.id !== null ? test : { ...test, control: last };
    };
    this.known = { setAside, tests: tests.map(withControl) };
    return this.baseline;
  }

  /** The adapters keep the runners from storing a partial run, but a plugin or a script may still write its report. */
  async restoreFiles(): Promise<void> {
    const { changedFiles, notify } = this.request;
    const files = this.runs.length > 1 ? this.alteredFiles() : [];
    if (files.length === 0) return;
    const startedMs = Date.now();
    if (this.hasTraffic) {
      notify({ type: 'restoring', files });
      // Half a report would be worse than an overdrawn budget.
      await this.runPlainly({ timeLeftMs: Number.POSITIVE_INFINITY });
    }
    const rewritten = new Set(changedFiles(startedMs));
    const left = changedFiles(this.plainUntilMs).filter((file) => !rewritten.has(file));
    if (left.length > 0) notify({ type: 'changed', files: left });
  }

  /** Returns the files that were written or deleted since the project was as a plain run leaves it. */
  alteredFiles(): readonly string[] {
    if (this.runs.length === 0) return [];
    const { changedFiles } = this.request;
    const present = new Set(changedFiles(0));
    return [...changedFiles(this.plainUntilMs), ...this.plainFiles.filter((file) => !present.has(file))];
  }

  private get usesAdapters(): boolean {
    return this.request.usesAdapters && this.brokenRun === null;
  }

  /** Whether a client has reached the cluster, in a test or outside. */
  private get hasTraffic(): boolean {
    return this.runs.some(({ hasTraffic }) => hasTraffic);
  }

  private get route(): Route | null {
    const run = this.plainRun;
    return run && { exits: run.exits, exitCode: run.summary.exitCode, tests: run.tests.size };
  }

  /** A run `isAltered` if it has faults or a selection of tests. */
  private gatesFor(isAltered: boolean): GateOrder | null {
    if (this.request.keepsGoing || !this.usesAdapters) return null;
    return { route: this.route ?? (isAltered ? UNKNOWN_ROUTE : null), hidesFailures: isAltered };
  }

  private async runUntilSettled(): Promise<void> {
    const { runs, scriptRuns } = this;
    if (this.request.tests !== null) this.notePlainFiles();
    runs.push(await this.runFirst());
    if (this.request.tests === null) this.notePlainFiles();
    while (runs.length < RUNS_MAX && this.needsAnotherRun()) {
      // Tests that have not reached this cluster may be using another server, and must not run again.
      const skipped = testsOf(runs).flatMap((test) =>
        isFailure(test) || !this.hasTraffic ? (test.id ?? []) : [],
      );
      runs.push(await this.run({ skipped, readsData: runs[0]?.tests.size === 1 }));
    }
    if (this.route !== null && failsElsewhere(this.route)) return;
    const hasScripts = runs.some(({ strays }) => strays.some(({ place }) => place === 'script'));
    while (hasScripts && scriptRuns.length < 2 && scriptRuns.every((run) => hasPassed(run) && run.hasTraffic))
      scriptRuns.push(await this.run({ tests: [], readsData: true }));
  }

  /** Makes one more run, with places, if a test may have pipelines in pieces or calls with several writes. Its results do not count. */
  private async locateRequests(): Promise<Run['tests']> {
    const needsPlaces = (test: TestRun): boolean =>
      test.result === 'passed' &&
      (mayPipelineInPieces(test) || (this.request.needsWritePairs && mayHaveWritePairs(test)));
    if (!this.usesAdapters || !testsOf(this.runs.slice(1)).some(needsPlaces)) return new Map();
    const skipped = testsOf(this.runs).flatMap((test) => (isFailure(test) ? (test.id ?? []) : []));
    return (await this.run({ skipped, findsPlaces: true, findsStrays: false })).tests;
  }

  /** Runs the whole command like the first time, so that it writes its reports and snapshots again. */
  private runPlainly(order: Partial<RunOrder> = {}): Promise<Run> {
    const unlimited = { orderFor: () => ({ fault: null, timeLimitMs: this.request.timeLimitMs }) };
    return this.run({ ...order, tests: null, isRerun: false, ...(this.request.tests !== null && unlimited) });
  }

  private notePlainFiles(): void {
    this.plainUntilMs = Date.now();
    this.plainFiles = this.request.changedFiles(0);
  }

  private async runFirst(): Promise<Run> {
    const { keepsGoing, tests, usesAdapters } = this.request;
    if (tests !== null) return this.runChosenInOrder(tests);
    const first = await this.standIns.settle((order) => this.run({ ...order, isRerun: false }));
    if (!keepsGoing) this.plainRun = first;
    const works = hasPassed(first) || testsOf([first]).some(({ result }) => result === 'passed');
    if (works || !usesAdapters) return first;
    const plain = await this.run({ isRerun: false, usesAdapters: false, gates: null });
    if (!hasPassed(plain)) return first;
    this.brokenRun = first;
    this.plainRun = null;
    return plain;
  }

  /** A test that fails alone gets another try after those before it in its file. */
  private async runChosenInOrder(tests: readonly TestId[]): Promise<Run> {
    const { isInOrder } = this.request;
    // Alone, such a test might wait for ever.
    if (isInOrder) this.order = { run: await this.runUpTo(tests), tests };
    const first = await this.runChosen();
    const failed = tests.filter((id) => isFailure(first.tests.get(keyOf(id))));
    if (isInOrder || failed.length === 0) return first;
    this.order = { run: this.plainRun ?? (await this.runUpTo(failed)), tests: failed };
    return this.withPredecessors(failed).length > failed.length ? this.run({}) : first;
  }

  /** Adapters select tests by name, so only a run without a selection shows the names of earlier tests. It ends at the first runner. */
  private runUpTo(tests: readonly TestId[]): Promise<Run> {
    this.request.notify({ type: 'ordering' });
    const gates = this.gatesFor(true) && {
      route: { ...UNKNOWN_ROUTE, tests: Number.POSITIVE_INFINITY },
      hidesFailures: true,
    };
    return this.standIns.settle((order) => {
      const awaited = new Set(tests.map(keyOf));
      const ended: RunOrder['ended'] = ({ id }) => !awaited.delete(keyOf(id)) || awaited.size > 0;
      return this.run({ ...order, tests: null, gates, ended });
    });
  }

  private withPredecessors(tests: readonly TestId[]): readonly TestId[] {
    if (this.order === null) return tests;
    const sequence = sequenceOf([this.order.run]);
    const earlier = this.order.tests
      .filter((id) => tests.some((one) => keyOf(one) === keyOf(id)))
      .flatMap((id) => predecessorsIn(sequence, id).flatMap((test) => test.id ?? []));
    return [...new Map([...earlier, ...tests].map((id) => [keyOf(id), id])).values()];
  }

  /** This run ends at the first runner. If the tests belong to another one, only a plain run can tell whether the command gets there. */
  private async runChosen(): Promise<Run> {
    const first = await this.standIns.settle((order) => this.run(order));
    const runners = first.exits.filter(({ runner }) => runner !== COVERAGE_RUNNER);
    if (first.exits.length === 0 || (runners.length <= 1 && this.showsChosenTests(first))) return first;
    this.request.notify({ type: 'searching' });
    this.plainRun = await this.standIns.settle((order) => this.runPlainly(order));
    this.notePlainFiles();
    this.order &&= { ...this.order, run: this.plainRun };
    return this.run({});
  }

  private showsChosenTests({ tests }: Run): boolean {
    return this.request.tests?.every((id) => tests.has(keyOf(id))) ?? false;
  }

  private needsAnotherRun(): boolean {
    const { runs } = this;
    const earlier = new Map(testsOf(runs.slice(0, -1)).map((test) => [keyOf(test.id), test]));
    const latest = testsOf(runs.slice(-1));
    const hasNewPass = latest.some(({ id, result }) => result === 'passed' && !earlier.has(keyOf(id)));
    if (hasNewPass && this.hasTraffic) return true;
    const hasNewFailure = latest.some(
      (test) => test.id && isFailure(test) && !isFailure(earlier.get(keyOf(test.id))),
    );
    if (!hasNewFailure || this.request.tests !== null) return false;
    const lacksSecondRun = [...earlier].some(
      ([key, { result }]) => result === 'passed' && runs.filter(({ tests }) => tests.has(key)).length < 2,
    );
    // If no runner has reported its exit, nothing would hold back a run in which no test is left.
    return lacksSecondRun || (!runs.some(hasPassed) && this.plainRun?.exits.length !== 0);
  }

  private async run(order: Partial<RunOrder>): Promise<Run> {
    const { request, runs } = this;
    const event = { type: 'baseline' as const, run: ++this.count, tests: 0 };
    request.notify(event);
    const { tests = request.tests } = order;
    const run = await request.run({
      gates: this.gatesFor(tests !== null),
      skipped: [],
      usesAdapters: this.usesAdapters,
      standIns: this.standIns.languages,
      isRerun: true,
      findsStrays: request.tests === null,
      orderFor: (key) => {
        const usual = runs.find((one) => one.tests.has(key) || hasPassed(one));
        return {
          fault: null,
          readsLifetimes: runs.length > 0,
          timeLimitMs: usual ? timeLimitOf(usual.summary, request) : request.timeLimitMs,
        };
      },
      findsPlaces: false,
      timeLeftMs: request.timeLeftMs(),
      idleLimitsMs: null,
      readsData: false,
      ended: () => {
        event.tests += 1;
        request.notify(event);
        return true;
      },
      ...order,
      tests: tests && this.withPredecessors(tests),
    });
    request.signal.throwIfAborted();
    if (run.unfinished !== undefined) {
      this.cutRun = run;
      throw new BudgetSpent();
    }
    if (this.order === null || tests === null) return run;
    // The earlier tests only prepare the chosen ones, and are not explored.
    const chosen = new Set(tests.map(keyOf));
    return { ...run, tests: new Map([...run.tests].filter(([key]) => chosen.has(key))) };
  }
}
