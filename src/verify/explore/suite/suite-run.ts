/**
 * One run of the user's command. It follows the tests as their adapter reports them, and has each one's fault in force during its body.
 * If no adapter reports a test, the whole command is the body of the only one.
 */
import { closeSync, existsSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { withFileErrors } from '../../../base/errors/user-error.js';
import type { ProgramOrder } from '../../../base/process/program-thread.js';
import { runProgram } from '../../../base/process/run-program.js';
import { GRACE_MS, type Supervisor } from '../../../base/process/supervisor.js';
import { durationText, WAIT_MS_MAX } from '../../../base/text/duration.js';
import { exploringEnvironment, type Language } from '../adapters/environment.js';
import { type BodyRecord, OVERLAP_VARIABLE, type OverlapOrder } from '../adapters/overlap/protocol.js';
import {
  type AdapterMessage,
  type Ending,
  PLACES_VARIABLE,
  placeWarningsFile,
  RERUN_VARIABLE,
  type TestId,
  WAITS_VARIABLE,
} from '../adapters/protocol.js';
import { type Frame, type RunSummary, testText } from '../exploration.js';
import { type AdapterListener, serveAdapters, type TestChoice } from './adapter-server.js';
import { type GateOrder, Gates, type RunnerExit } from './gates.js';
import { AdapterWatchdog } from './lost-adapters.js';
import { lastLinesOf, lostAdaptersIn, lostLanguagesIn, readOutput, unreadOutputIn } from './output.js';
import { OverlapFiles } from './overlap-files.js';
import { type Places, placesIn, shown } from './places.js';
import {
  type BodyOrder,
  type EmptyCluster,
  type EndBody,
  NOT_READ,
  type Observation,
} from './reused-cluster.js';
import { type Stray, StrayFinder } from './strays.js';

const NO_BODY: Observation = {
  recording: { commands: 0, requests: [], titles: new Map(), limits: [] },
  hasStruck: false,
  hasChangedTwice: false,
  ...NOT_READ,
};

export interface Program extends Omit<ProgramOrder, 'environment'> {
  readonly supervisor: Supervisor;
  readonly signal: AbortSignal;
}

export interface TestOrder extends BodyOrder {
  readonly timeLimitMs: number | null;
  /**
   * A fault in an earlier test can leave a client that never connects again, and each later test would wait for its own timeout. So after
   * a fault, the run ends without a result for this test if it has sent nothing by this time.
   */
  readonly silenceMsMax?: number;
  /** The runner waits this long after the test, while its process keeps running. */
  readonly pauseAfterMs?: number;
  /** It needs `transforms`. */
  readonly overlap?: OverlapOrder;
}

export interface RunOrder extends TestChoice {
  readonly usesAdapters: boolean;
  readonly standIns: readonly Language[];
  /** With this, the run looks for processes that have lost their adapters, and ends at the first one of these languages. */
  readonly watchdog?: { readonly endsAt: readonly Language[] };
  /** If this is null, the runners choose their own exit codes. */
  readonly gates: GateOrder | null;
  /** See `RERUN_VARIABLE`. */
  readonly isRerun: boolean;
  /** Whether to look at the requests outside the bodies of tests too. */
  readonly findsStrays: boolean;
  readonly findsPlaces: boolean;
  /** Whether the project's code is transformed, so that its calls can overlap. */
  readonly transforms?: boolean;
  /** See `WAITS_VARIABLE`. */
  readonly mayHang?: boolean;
  /** After this time the run ends, and the running test does not count. */
  readonly timeLeftMs: number;
  /** By `keyOf`. */
  orderFor(key: string): TestOrder;
  /** How long the command may take between two tests, and after the last of `tests`. */
  readonly idleLimitsMs: { readonly between: number; readonly after: number } | null;
  readonly readsData: boolean;
  /** Returns whether the run is to continue. */
  ended(test: TestRun): boolean;
}

export interface TestRun extends Observation {
  /** Null for the whole command. */
  readonly id: TestId | null;
  /** The file with its body, if the adapter says. */
  readonly definedIn?: string;
  readonly result: 'passed' | 'failed' | 'hung' | 'skipped';
  readonly message: string | null;
  /** Whether the error of `message` is a failed assertion. This is null if the adapter does not say. */
  readonly isAssertion: boolean | null;
  /** Where the project's code has crashed. The list is empty for any other error, and missing if the adapter does not say. */
  readonly crashedAt?: readonly Frame[];
  readonly durationMs: number;
  /** The end of what the whole command has printed. For a test of a runner, it is the errors that the runner has caught besides `message`. */
  readonly printed: string;
  /** This is null without `findsPlaces`. */
  readonly places: Places | null;
  /** What its transformed code has noted. */
  readonly bodies?: readonly BodyRecord[] | undefined;
  /** The cluster has failed by itself in this run of the command. */
  readonly isDisturbed?: boolean;
}

export interface Run {
  readonly summary: RunSummary;
  /** By `keyOf`, in the order in which they ran. After an interruption, those that had ended before. */
  readonly tests: ReadonlyMap<string, TestRun>;
  /** The test that was running when the budget or an interruption ended the run, or null if none was. Other runs lack it. */
  readonly unfinished?: TestId | null | undefined;
  readonly runners: readonly string[];
  readonly exits: readonly RunnerExit[];
  /** From the end of the last test to that of the command. */
  readonly afterMs: number;
  readonly strays: readonly Stray[];
  /** Whether any command was seen. Those outside the bodies of tests are seen only with `findsStrays`. */
  readonly hasTraffic: boolean;
  /** They name the runners whose adapters were lost or did not fit, and output that was not read. */
  readonly warnings: readonly string[];
  /** They say why requests have no places. */
  readonly placeWarnings?: readonly string[];
  /** The files that have run in their transformed form. */
  readonly transformed?: ReadonlySet<string> | undefined;
  readonly lostAdapters: readonly Language[];
  /** The end of the command's output. */
  readonly printed: string;
}

interface RunningTest {
  readonly id: TestId | null;
  readonly definedIn?: string | null | undefined;
  readonly startedMs: number;
  endBody: EndBody | null;
  observation: Observation;
  places?: Places;
  bodies?: TestRun['bodies'];
}

export function keyOf(id: TestId | null): string {
  return id === null ? '' : testText(id);
}

export class SuiteRun implements AdapterListener {
  private readonly tests = new Map<string, TestRun>();
  private readonly runners = new Set<string>();
  /** The runners whose adapters have spoken, even if they reported no test. */
  private readonly connected = new Set<string>();
  private readonly warnings = new Set<string>();
  private readonly outside = new StrayFinder(() => (this.order.findsStrays ? this.cluster.recorded() : null));
  private readonly watchdog: AdapterWatchdog;
  private runner = '';
  private running: RunningTest | null = null;
  private timer: NodeJS.Timeout | undefined;
  private silenceTimer: NodeJS.Timeout | undefined;
  private hasStruck = false;
  /** Why conclave has ended the command, if it has. */
  private ending: { readonly hungAfterMs: number } | { readonly error: unknown } | 'enough' | 'gate' | null =
    null;
  private readonly gates: Gates | null;
  private readonly overlapFiles: OverlapFiles | undefined;
  private lastEndMs = 0;
  private unfinished: Run['unfinished'];

  /** `output` is the file that gets the standard output and the standard error of the command. */
  constructor(
    private readonly program: Program,
    private readonly cluster: EmptyCluster,
    private readonly order: RunOrder,
    private readonly output: string,
  ) {
    this.gates = order.gates && new Gates(order.gates);
    this.overlapFiles = order.transforms ? new OverlapFiles(`${output}.overlap`) : undefined;
    this.watchdog = new AdapterWatchdog({
      tests: order.tests,
      isInTest: () => Boolean(this.running?.id),
      commands: () => cluster.recorded()?.commands ?? 0,
      lost: (language) => {
        if (order.watchdog?.endsAt.includes(language)) this.end('enough');
      },
    });
  }

  async run(): Promise<Run> {
    const { cluster, order, output, program, tests } = this;
    await program.supervisor.ready;
    program.signal.throwIfAborted();
    const endBody = await this.beginBody(null);
    const startedMs = performance.now();
    if ((order.tests ?? order.skipped).length === 0)
      this.running = { id: null, startedMs, endBody, observation: NO_BODY };
    const server = order.usesAdapters ? await serveAdapters(order, this, this.gates) : null;
    const commandCode = await this.runCommand({
      ...exploringEnvironment(process.env, order),
      [RERUN_VARIABLE]: order.isRerun ? '1' : undefined,
      [PLACES_VARIABLE]: order.findsPlaces ? this.placesFile : undefined,
      [WAITS_VARIABLE]: order.findsPlaces && order.mayHang ? '1' : undefined,
      [OVERLAP_VARIABLE]: this.overlapFiles?.orderFile,
      ...cluster.environment,
      ...server?.variables,
    }).finally(() => server?.close());
    const endedMs = performance.now();
    const { ending } = this;
    this.outside.disconnected();
    const exitCode = this.exitCodeFor(commandCode);
    if (exitCode === 0) await this.endTest('passed', null);
    else await this.endUnreported();
    clearTimeout(this.timer);
    rmSync(this.placesFile, { force: true });
    const placeWarnings = this.takePlaceWarnings();
    const transformed = this.overlapFiles?.endRun();
    if (ending instanceof Object && 'error' in ending) throw ending.error;
    const commands = [...tests.values()].reduce((sum, { recording }) => sum + recording.commands, 0);
    const durationMs = Math.round(endedMs - startedMs);
    const printed = readOutput(output);
    return {
      summary: { exitCode, durationMs, commands, output },
      tests,
      unfinished: this.unfinished,
      runners: [...this.runners],
      placeWarnings,
      transformed,
      exits: this.gates?.exits ?? [],
      afterMs: Math.max(0, endedMs - this.lastEndMs),
      strays: tests.has(keyOf(null)) ? [] : this.outside.strays,
      hasTraffic: this.outside.hasTraffic || commands > 0,
      warnings: [
        ...this.warnings,
        ...unreadOutputIn(output),
        ...(order.usesAdapters ? lostAdaptersIn(printed, this.connected) : []),
      ],
      lostAdapters: order.usesAdapters
        ? [...this.watchdog.lost, ...lostLanguagesIn(printed, this.connected)]
        : [],
      printed,
    };
  }

  async received(message: AdapterMessage): Promise<void> {
    if (this.ending !== null) return;
    const { running } = this;
    this.outside.received(message);
    if ('runner' in message) this.connected.add(message.runner);
    if (message.type === 'hello') this.runner = message.runner;
    else if (message.type === 'decline')
      this.warnings.add(
        `${message.runner} ran without its adapter, so its tests count as one. ${message.reason}`,
      );
    else if (message.type === 'setup')
      await this.beginTest({ file: message.file, name: message.name }, message.definedIn);
    else if (running?.id == null) return;
    else if (message.type === 'teardown') await this.endBody(running);
    else if (message.type === 'end')
      await this.endTest(
        message.result === 'timeout' ? 'hung' : message.result,
        message.message || null,
        message,
      );
    else if (running.endBody === null) {
      running.endBody = await this.beginBody(running.id);
      this.limitSilence(running.id);
    }
  }

  get pauseAfterTestMs(): number {
    return this.running?.id ? (this.order.orderFor(keyOf(this.running.id)).pauseAfterMs ?? 0) : 0;
  }

  async disconnected(): Promise<void> {
    this.outside.disconnected();
    if (this.running?.id) await this.endUnreported();
  }

  failed(error: unknown): void {
    this.end({ error });
  }

  endAtGate(): void {
    this.end('gate');
  }

  private exitCodeFor(commandCode: number): number | null {
    const { ending, gates } = this;
    if (ending !== null && ending !== 'gate') return null;
    return gates?.ownExitCode(ending === 'gate' ? null : commandCode) ?? commandCode;
  }

  private async beginTest(id: TestId, definedIn: RunningTest['definedIn']): Promise<void> {
    if (this.running?.id) await this.endUnreported();
    this.runners.add(this.runner);
    // A command may run a test again, as in a second configuration. Its first run counts.
    const isKnown = this.tests.has(keyOf(id));
    this.running = isKnown
      ? null
      : { id, definedIn, startedMs: performance.now(), endBody: null, observation: NO_BODY };
    this.allow(this.order.orderFor(keyOf(id)).timeLimitMs);
    this.limitSilence(id);
  }

  /** Call it when the set-up of a test begins, and again when its body does. */
  private limitSilence(id: TestId): void {
    const { silenceMsMax } = this.order.orderFor(keyOf(id));
    clearTimeout(this.silenceTimer);
    if (!this.hasStruck || silenceMsMax === undefined || this.running === null) return;
    const before = this.running.endBody === null ? this.cluster.recorded()?.commands : 0;
    this.silenceTimer = setTimeout(() => {
      try {
        if (this.cluster.recorded()?.commands === before) this.end('enough');
      } catch (error) {
        this.failed(error);
      }
    }, silenceMsMax);
  }

  private get placesFile(): string {
    return `${this.output}.places`;
  }

  private takePlaceWarnings(): readonly string[] {
    const file = placeWarningsFile(this.placesFile);
    const text = existsSync(file) ? withFileErrors(file, () => readFileSync(file, 'utf8')) : '';
    rmSync(file, { force: true });
    return text.split('\n').filter(Boolean);
  }

  private beginBody(id: TestId | null): Promise<EndBody> {
    const { cluster, order, placesFile } = this;
    if (order.findsPlaces) withFileErrors(placesFile, () => writeFileSync(placesFile, ''));
    this.overlapFiles?.beginBody(order.orderFor(keyOf(id)).overlap ?? null);
    return cluster.beginBody(order.orderFor(keyOf(id)));
  }

  private async endBody(running: RunningTest): Promise<void> {
    const { endBody } = running;
    running.endBody = null;
    clearTimeout(this.silenceTimer);
    if (endBody === null) return;
    const { order, placesFile } = this;
    const lines = order.findsPlaces
      ? withFileErrors(placesFile, () => readFileSync(placesFile, 'utf8'))
      : null;
    running.bodies = this.overlapFiles?.endBody();
    running.observation = await endBody(order.readsData);
    if (lines !== null) running.places = placesIn(lines, running.observation.recording.requests);
  }

  /** The process of the running test has ended without a result. */
  private endUnreported(): Promise<void> {
    const { ending } = this;
    if (ending instanceof Object && 'hungAfterMs' in ending)
      return this.endTest('hung', `It had not ended after ${durationText(ending.hungAfterMs)}.`);
    const crash = this.running?.id ? ['The process ended during the test.'] : [];
    return this.endTest('failed', [...crash, ...lastLinesOf(readOutput(this.output))].join('\n'));
  }

  private async endTest(
    result: TestRun['result'],
    message: string | null,
    { crashedAt, isAssertion = null, reported = '' }: Partial<Ending> = {},
  ): Promise<void> {
    const { order, running, tests } = this;
    this.running = null;
    if (running === null) return;
    const durationMs = Math.round(performance.now() - running.startedMs);
    clearTimeout(this.timer);
    await this.endBody(running);
    // Ctrl-C reaches the command too, so this result says nothing about the test.
    if (this.program.signal.aborted || this.ending === 'enough') return;
    const printed = running.id === null ? readOutput(this.output) : reported;
    const test = {
      ...running.observation,
      id: running.id,
      ...(running.definedIn && { definedIn: running.definedIn }),
      result,
      message,
      isAssertion,
      ...(crashedAt && { crashedAt: shown(crashedAt) }),
      durationMs,
      printed,
      places: running.places ?? null,
      bodies: running.bodies,
    };
    tests.set(keyOf(test.id), test);
    this.hasStruck ||= test.hasStruck;
    this.lastEndMs = performance.now();
    const isLast = tests.size === order.tests?.length;
    this.allow(order.idleLimitsMs?.[isLast ? 'after' : 'between'] ?? null);
    if (!order.ended(test) && !isLast && test.id !== null) this.end('enough');
    const expected = order.tests?.length ?? (order.gates?.route?.tests ?? 0) - order.skipped.length;
    if (order.isRerun && test.id !== null && tests.size >= expected && this.gates?.endsWithTests) {
      this.endAtGate();
      // The adapter would take an answer as leave to go on.
      await this.program.supervisor.end(GRACE_MS);
    }
  }

  /** Replaces the earlier limit. */
  private allow(limitMs: number | null): void {
    clearTimeout(this.timer);
    if (limitMs !== null)
      this.timer = setTimeout(() => this.end({ hungAfterMs: limitMs }), Math.min(limitMs, WAIT_MS_MAX));
  }

  private end(reason: SuiteRun['ending']): void {
    this.ending ??= reason;
    void this.program.supervisor.end(GRACE_MS);
  }

  private async runCommand(environment: NodeJS.ProcessEnv): Promise<number> {
    const { order, output } = this;
    const { command, signal, stdio, supervisor } = this.program;
    const descriptor = withFileErrors(output, () => openSync(output, 'w'));
    // The command may ignore the signal that has interrupted conclave.
    const interrupt = (): void => {
      this.unfinished = this.running?.id ?? null;
      this.end('enough');
    };
    let budgetTimer: NodeJS.Timeout | undefined;
    const started = (): void => {
      budgetTimer = setTimeout(interrupt, Math.min(Math.max(0, order.timeLeftMs), WAIT_MS_MAX));
      this.allow(order.idleLimitsMs?.between ?? order.orderFor(keyOf(null)).timeLimitMs);
      if (order.usesAdapters && order.watchdog)
        this.watchdog.watch().catch((error: unknown) => this.failed(error));
      if (signal.aborted) interrupt();
      else signal.addEventListener('abort', interrupt);
    };
    const exited = (): void => clearTimeout(this.timer);
    try {
      const program = {
        command,
        environment,
        stdio: stdio.toSpliced(0, 3, 'ignore', descriptor, descriptor),
      };
      return (await runProgram(program, supervisor, { started, exited, endsChildren: true })).exitCode;
    } finally {
      signal.removeEventListener('abort', interrupt);
      this.watchdog.stop();
      clearTimeout(budgetTimer);
      closeSync(descriptor);
    }
  }
}
