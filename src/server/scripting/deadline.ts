/**
 * Stops scripts that work too long. All that a script does reports to the work meter: Lua's instructions (`instruction-meter.ts`), the
 * libraries, and commands. Each report lets the node show that it is alive, and lets this deadline throw.
 *
 * Only processor time counts, so a busy machine or a suspended process makes no script fail.
 *
 * V8 optimizes WebAssembly in the background, but a function that is running keeps its first code. Lua's whole loop is one function, so
 * the first long computation of a process would take three times as long to its end. That one is dropped early, and begins again.
 */
import { withCheck } from '../../base/progress/work-meter.js';
import { outOfTime, SCRIPT_MS_MAX, SCRIPT_WITHOUT_CALL_MS_MAX } from './limits.js';

/** Reading the processor time takes a system call. Most scripts end before the first reading. */
const READING_INTERVAL_MS = 2;

/** By this time V8 has optimized Lua's loop. Together with the shorter limit, it must stay below five seconds. */
const WARM_UP_MS = 400;
/** More work than this is not worth doing twice. */
const DROPPED_MS_MAX = 2000;
const WARMED_UP = new Error('The script should begin again with optimized code.');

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
  private isWarm = false;
  private readAtMs = 0;
  /** Null if the time up to the next reading does not count. */
  private processorMs: number | null = null;
  private workedMs = 0;
  private withoutCallMs = 0;
  private isInCall = false;
  /** The limit that was exceeded. It stays exceeded, because a script can catch the first abort of a command. */
  private exceededMs: number | null = null;

  constructor(private readonly clocks: Clocks) {}

  /** See `Interpreter.withinTime`. */
  run<Result>(work: () => Result): Result {
    try {
      return this.attempt(work);
    } catch (error) {
      if (error !== WARMED_UP) throw error;
      return this.attempt(work);
    }
  }

  private attempt<Result>(work: () => Result): Result {
    this.readAtMs = this.clocks.nowMs();
    this.processorMs = null;
    this.workedMs = 0;
    this.withoutCallMs = 0;
    this.isInCall = false;
    this.exceededMs = null;
    return withCheck(this.check, work);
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
    if (this.exceededMs !== null) throw outOfTime(this.exceededMs);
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
    if (this.withoutCallMs > SCRIPT_WITHOUT_CALL_MS_MAX) this.exceededMs ??= SCRIPT_WITHOUT_CALL_MS_MAX;
    if (this.workedMs > SCRIPT_MS_MAX) this.exceededMs ??= SCRIPT_MS_MAX;
  }
}
