/**
 * Stops scripts that work too long. All that a script does reports to the work meter: Lua's instructions (`instruction-meter.ts`), the
 * libraries, and commands. Each report lets the node show that it is alive, and lets this deadline throw.
 *
 * Only processor time counts, so a busy machine or a suspended process makes no script fail. The calls that follow a stopped one get
 * less of it (`stopped-scripts.ts`).
 *
 * V8 optimizes WebAssembly in the background, but a function that is running keeps its first code. Lua's whole loop is one function, so
 * the first long computation of a process would take three times as long to its end. That one is dropped early, and begins again.
 */
import { withCheck } from '../../base/progress/work-meter.js';
import type { BinaryString, ErrorReply } from '../../base/resp/reply.js';
import { ScriptAborted, ScriptTimedOut } from '../store/commands/scripts/interpreter.js';
import { Refusal } from '../store/refusal.js';
import { outOfShortTime, outOfTime, SCRIPT_MS_MAX, SCRIPT_WITHOUT_CALL_MS_MAX } from './limits.js';
import {
  ALLOWED_AFTER_KILL_MS_MAX,
  ALLOWED_MS_MAX,
  type ScriptCall,
  StoppedScripts,
} from './stopped-scripts.js';

/** Reading the processor time takes a system call. Most scripts end before the first reading. */
const READING_INTERVAL_MS = 2;

/** By this time V8 has optimized Lua's loop. Together with the shorter limit, it must stay below five seconds. */
const WARM_UP_MS = 400;
/** More work than this is not worth doing twice. */
const DROPPED_MS_MAX = 2000;
const WARMED_UP = new Error('The script should begin again with optimized code.');

/** A script that reaches another limit, such as that on memory, counts as a runaway if it has worked this long. */
const RUNAWAY_MS_MIN = 1000;
/** A reply that waits for a slower script may use up a good part of a short time to live. */
const SLOW_MS_MIN = 100;
const SLOW_SCRIPTS_MAX = 64;

export interface RunningScript extends ScriptCall {
  readonly text: BinaryString;
}

/** Looks after scripts that take more than a moment. Its methods run in the middle of other work. */
export interface ScriptSupervisor {
  /** Called every few milliseconds. `runningMs` is the time of the whole request, by the clock. An error ends the request. */
  check(script: RunningScript, runningMs: number): ErrorReply | null;
  /** `error` is null unless the request was stopped. */
  ended(error: ErrorReply | null): void;
}

export interface Clocks {
  /** Monotonic milliseconds. */
  nowMs(): number;
  /** The processor time that this process has used. */
  processorMs(): number;
}

export const SYSTEM_CLOCKS: Clocks = {
  nowMs: () => performance.now(),
  processorMs: () => {
    const { system, user } = process.cpuUsage();
    return (system + user) / 1000;
  },
};

export class Deadline {
  /** See `Interpreter.slowScripts`. The oldest comes first. */
  readonly slowScripts = new Set<string>();
  private isWarm = false;
  private readAtMs = 0;
  /** Null if the time up to the next reading does not count. */
  private processorMs: number | null = null;
  private workedMs = 0;
  private withoutCallMs = 0;
  private isInCall = false;
  private beganMs = 0;
  /** The script that runs, or that ran last in this request. */
  private script: RunningScript | null = null;
  private workedBeforeScriptMs = 0;
  /** Its short limit, if it has one. */
  private allowedMs: number | null = null;
  /** It is thrown at every later check too, because a script can catch the first abort of a command. */
  private abort: ScriptAborted | null = null;
  private isKilled = false;
  private readonly stopped = new StoppedScripts();

  constructor(
    private readonly clocks: Clocks,
    private readonly supervisor?: ScriptSupervisor,
  ) {}

  /** See `Interpreter.withinTime`. */
  run<Result>(work: () => Result): Result {
    this.beganMs = this.clocks.nowMs();
    this.stopped.expire(this.beganMs);
    let error: unknown = null;
    try {
      return this.runWarm(work);
    } catch (thrown) {
      error = thrown;
      throw thrown;
    } finally {
      this.end(error instanceof ScriptAborted || error instanceof Refusal ? error.reply : null);
    }
  }

  /** Call this when a script begins, after it was compiled. */
  begin(script: RunningScript): void {
    this.script = script;
    this.workedBeforeScriptMs = this.workedMs;
    this.allowedMs = this.stopped.isEmpty ? null : this.stopped.allowedMs(script);
    // The work since the last reading might use up a short limit.
    if (this.allowedMs !== null) this.processorMs = null;
  }

  private runWarm<Result>(work: () => Result): Result {
    try {
      return this.attempt(work, this.beganMs);
    } catch (error) {
      if (error !== WARMED_UP) throw error;
      return this.attempt(work, this.clocks.nowMs());
    }
  }

  private attempt<Result>(work: () => Result, nowMs: number): Result {
    this.readAtMs = nowMs;
    this.processorMs = null;
    this.workedMs = 0;
    this.withoutCallMs = 0;
    this.isInCall = false;
    this.allowedMs = null;
    this.abort = null;
    this.isKilled = false;
    return withCheck(this.check, work);
  }

  private end(error: ErrorReply | null): void {
    const { clocks, script, stopped, workedMs } = this;
    this.script = null;
    if (script !== null) this.noteSpeed(script.name, workedMs - this.workedBeforeScriptMs);
    this.supervisor?.ended(error);
    if (!stopped.isEmpty) stopped.noteWork(clocks.nowMs() - this.beganMs);
    if (error === null || script === null || (this.abort === null && workedMs < RUNAWAY_MS_MIN)) return;
    stopped.add(script, workedMs, clocks.nowMs(), this.isKilled ? ALLOWED_AFTER_KILL_MS_MAX : ALLOWED_MS_MAX);
  }

  private noteSpeed(name: string, tookMs: number): void {
    const { slowScripts } = this;
    if (slowScripts.size > 0) slowScripts.delete(name);
    if (tookMs < SLOW_MS_MIN) return;
    for (const oldest of slowScripts) if (slowScripts.size >= SLOW_SCRIPTS_MAX) slowScripts.delete(oldest);
    slowScripts.add(name);
  }

  /** Runs work that is not the script's own. */
  exempt<Result>(work: () => Result): Result {
    this.processorMs = null;
    return withCheck(null, work);
  }

  /** The script calls a function that is written in JavaScript. Those are several times slower than in Redis, so the shorter limit begins again. */
  readonly noteCall = (): void => {
    this.withoutCallMs = 0;
  };

  /** Runs a function that always ends, such as a command. Only the longer limit holds within it. */
  call<Argument, Result>(called: (argument: Argument) => Result, argument: Argument): Result {
    this.isInCall = true;
    try {
      return called(argument);
    } finally {
      this.isInCall = false;
    }
  }

  private readonly check = (): void => {
    const nowMs = this.clocks.nowMs();
    if (nowMs - this.readAtMs >= READING_INTERVAL_MS) this.read(nowMs);
    if (this.abort !== null) throw this.abort;
    if (this.isWarm || this.withoutCallMs < WARM_UP_MS) return;
    this.isWarm = true;
    if (this.workedMs <= DROPPED_MS_MAX) throw WARMED_UP;
  };

  private read(nowMs: number): void {
    const processorMs = this.clocks.processorMs();
    // The processor time includes other threads, such as the compiler's. One thread cannot have used more than has passed.
    const spentMs = Math.min(processorMs - (this.processorMs ?? processorMs), nowMs - this.readAtMs);
    this.processorMs = processorMs;
    this.readAtMs = nowMs;
    this.workedMs += spentMs;
    if (!this.isInCall) this.withoutCallMs += spentMs;
    this.abort ??= this.exceeded() ?? this.askSupervisor(nowMs);
  }

  private exceeded(): ScriptAborted | null {
    const { allowedMs, workedMs } = this;
    if (allowedMs !== null && workedMs - this.workedBeforeScriptMs > allowedMs)
      return outOfShortTime(allowedMs);
    if (this.withoutCallMs > SCRIPT_WITHOUT_CALL_MS_MAX) return outOfTime(SCRIPT_WITHOUT_CALL_MS_MAX);
    return workedMs > SCRIPT_MS_MAX ? outOfTime(SCRIPT_MS_MAX) : null;
  }

  private askSupervisor(nowMs: number): ScriptAborted | null {
    const { script, supervisor } = this;
    if (script === null || supervisor === undefined) return null;
    const error = withCheck(null, () => supervisor.check(script, nowMs - this.beganMs));
    this.isKilled = error !== null;
    return error && new ScriptTimedOut(error);
  }
}
