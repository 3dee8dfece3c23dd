/** Runs the statements of a transformed test in the order that the explorer asks for, and holds a call at one of its points. */
import { AsyncLocalStorage } from 'node:async_hooks';
import fs from 'node:fs';
import timers from 'node:timers';
import { inspect } from 'node:util';
import { crashedAt, describeError, isAssertion } from '../errors.js';
import {
  type BodyRecord,
  type HoldPoint,
  type MeasuredStatement,
  OVERLAP_VARIABLE,
  type OverlapOrder,
  type PairOrder,
  type PairRecord,
  RUNTIME_NAME,
  recordsFile,
  type StatementFailure,
  type TestBody,
  transformedFile,
} from './protocol.js';

type Statements = readonly (() => unknown)[];

/** A loop may pass its points without end. */
const NOTED_POINTS_MAX = 2000;
const TEXT_LENGTH_MAX = 1000;

// A test may replace these.
const { parse, stringify } = JSON;
const { appendFileSync, readFileSync } = fs;
const { clearTimeout, setImmediate, setTimeout } = timers;
const clock = process.hrtime.bigint;

const nowMs = (): number => Number(clock() / 1000n) / 1000;

/** Resolves with whether `work` has ended in time. */
function endsWithin(work: Promise<unknown>, limitMs: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, limitMs, false);
    work.then(() => resolve(true), reject).finally(() => clearTimeout(timer));
  });
}

/** One awaited statement, with all the work that it starts. */
class Call {
  readonly points: MeasuredStatement['points'][number][] = [];
  isOver = false;
  private readonly counts = new Map<string, number>();

  /** `hold` is called at `target`, and the call waits for its result. Without a target, the call notes its points. */
  constructor(
    private readonly target: HoldPoint | null = null,
    readonly hold: () => Promise<void> = async () => {},
  ) {}

  /** Returns null unless the call is to be held at this point, or is to note it. */
  enter(site: string, side: HoldPoint['side']): HoldPoint | null {
    const { counts, target } = this;
    if (this.isOver || this.points.length >= NOTED_POINTS_MAX) return null;
    const skip = counts.get(side + site) ?? 0;
    counts.set(side + site, skip + 1);
    const isWanted =
      target === null || (target.site === site && target.side === side && target.skip === skip);
    return isWanted ? { site, side, skip } : null;
  }

  /** Returns whether the call must wait now. */
  reach(point: HoldPoint): boolean {
    if (this.target === null) this.points.push({ ...point, atMs: nowMs() });
    return this.target !== null && !this.isOver;
  }
}

class OverlapRuntime {
  private readonly calls = new AsyncLocalStorage<Call | undefined>();
  private readonly usedOrders = new Set<string>();

  constructor(private readonly orderFile: string) {}

  hasLoaded(file: string): void {
    appendFileSync(transformedFile(this.orderFile), `${file}\n`);
  }

  staysWhole(reason: string): void {
    this.note({ type: 'whole', reason });
  }

  holdsBefore(site: string): boolean {
    const call = this.calls.getStore();
    const point = call?.enter(site, 'before');
    return Boolean(point && call?.reach(point));
  }

  /** Resolves with no further arguments. */
  async released(): Promise<readonly never[]> {
    await this.calls.getStore()?.hold();
    return [];
  }

  readonly after = (site: string, awaited: unknown): unknown => {
    const call = this.calls.getStore();
    const point = call?.enter(site, 'after');
    return call && point ? Promise.resolve(awaited).finally(() => call.reach(point) && call.hold()) : awaited;
  };

  readonly beforeCallback = (site: string, callback: unknown): unknown => {
    const call = this.calls.getStore();
    const point = call?.enter(site, 'after');
    if (!call || !point || typeof callback !== 'function') return callback;
    return (...values: unknown[]): unknown =>
      call.reach(point) ? call.hold().then(() => callback(...values)) : callback(...values);
  };

  readonly run = async (body: TestBody, statements: Statements): Promise<void> => {
    const order: OverlapOrder | null = parse(readFileSync(this.orderFile, 'utf8'));
    if (order === 'measure') return this.measure(body, statements);
    const isDue =
      order?.body.file === body.file && order.body.line === body.line && !this.usedOrders.has(order.id);
    const plain = statements.slice(0, isDue ? Math.min(order.held, order.other) : undefined);
    for (const [at, statement] of plain.entries()) {
      const result = statement();
      if (body.statements[at]?.awaits) await result;
    }
    if (!isDue) return;
    this.usedOrders.add(order.id);
    this.note(await new PairRun(body, statements, order, this.within).run());
  };

  private async measure(body: TestBody, statements: Statements): Promise<void> {
    const measured: MeasuredStatement[] = [];
    for (const [at, statement] of statements.entries()) {
      const [call, startMs] = [new Call(), nowMs()];
      if (body.statements[at]?.awaits) await this.within(call, statement);
      else statement();
      measured.push({ startMs, endMs: nowMs(), points: call.points });
    }
    this.note({ type: 'measured', body, statements: measured });
  }

  private readonly within = async (call: Call | undefined, statement: () => unknown): Promise<void> => {
    try {
      await this.calls.run(call, statement);
    } finally {
      if (call !== undefined) call.isOver = true;
    }
  };

  private note(record: BodyRecord): void {
    appendFileSync(recordsFile(this.orderFile), `${stringify(record)}\n`);
  }
}

/** Runs a body from its pair on. A statement that fails is noted, and the next one runs, since another order is expected to fail some. */
class PairRun {
  private readonly failures: StatementFailure[] = [];
  private hold: PairRecord['hold'] = null;
  private measured: PairRecord['measured'] = null;
  private endMs: number | null = null;
  private isGivenUp = false;

  constructor(
    private readonly body: TestBody,
    private readonly statements: Statements,
    private readonly order: PairOrder,
    private readonly within: (call: Call | undefined, statement: () => unknown) => Promise<void>,
  ) {}

  async run(): Promise<PairRecord> {
    const startMs = nowMs();
    this.isGivenUp = !(await endsWithin(this.runRest(), this.order.limitMs));
    const { endMs, failures, hold, isGivenUp: hasHung, measured } = this;
    return { type: 'pair', startMs, hold, measured, endMs, failures, hasHung };
  }

  private async runRest(): Promise<void> {
    const { held, other } = this.order;
    const first = Math.min(held, other);
    const prepare = this.body.pairs.find((pair) => pair.first === first)?.prepare ?? [];
    for (const at of prepare) await this.attempt(at);
    await this.runPair();
    this.endMs = nowMs();
    for (let at = first; at < this.statements.length && !this.isGivenUp; at += 1)
      if (at !== held && at !== other && !prepare.includes(at)) await this.attempt(at);
  }

  private async runPair(): Promise<void> {
    const { at, held, holdMsMax, other } = this.order;
    let otherCall: Promise<void> | undefined;
    const runOther = async (): Promise<void> => {
      const fromMs = nowMs();
      // The held call may have work of the same moment left, such as the other requests of a pipeline.
      await new Promise((resolve) => setImmediate(resolve));
      otherCall ??= this.attempt(other);
      this.hold = { fromMs, untilMs: fromMs, wasCutShort: false };
      const wasCutShort = !(await endsWithin(otherCall, holdMsMax));
      this.hold = { fromMs, untilMs: nowMs(), wasCutShort };
    };
    const [call, startMs] = [new Call(at, runOther), nowMs()];
    await this.attempt(held, call);
    if (at === null) this.measured = { startMs, endMs: nowMs(), points: call.points };
    otherCall ??= this.attempt(other);
    await otherCall;
  }

  private async attempt(statement: number, call?: Call): Promise<void> {
    try {
      await this.within(call, this.statements[statement] as () => unknown);
    } catch (error) {
      const kind = isAssertion(error) ? 'assertion' : crashedAt(error).length > 0 ? 'crash' : 'error';
      const text = kind === 'assertion' ? seenBy(error) : describeError(error);
      this.failures.push({ statement, kind, text: text.slice(0, TEXT_LENGTH_MAX) });
    }
  }
}

/** The message of an assertion may leave out the value, or cut it short. */
function seenBy(error: unknown): string {
  const details = Object(Object(error).matcherResult ?? error);
  if (!('actual' in details) || (details.actual === undefined && details.expected === undefined))
    return describeError(error);
  return typeof details.actual === 'string'
    ? details.actual
    : inspect(details.actual, { depth: 4, breakLength: Number.POSITIVE_INFINITY });
}

/** Call it with the global object of the tests, before any transformed file runs. It does nothing unless calls are to overlap. */
export function installOverlapRuntime(global: object): void {
  const orderFile = process.env[OVERLAP_VARIABLE];
  if (!orderFile || RUNTIME_NAME in global) return;
  Object.defineProperty(global, RUNTIME_NAME, { value: new OverlapRuntime(orderFile), configurable: true });
}
