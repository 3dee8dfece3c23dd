/**
 * Stops scripts that run too long. Only the timeout of `node:vm` stops JavaScript and WebAssembly anywhere, also in a pattern that
 * backtracks inside `string.find`. But that _watchdog_ starts a thread, which takes longer than a small script.
 *
 * So a script that was _light_ in all its runs so far goes without it. A light run has few instructions, and calls only built-in
 * functions whose time is linear in their input. Lua's hook checks that before each call, and the work meter checks the deadline. If
 * the run turns out not to be light, it is dropped, and the work begins again under the watchdog.
 */
import { type Context, createContext, Script } from 'node:vm';
import { withListener } from '../../base/progress/work-meter.js';
import { outOfTime } from './limits.js';

const NEEDS_WATCHDOG = new Error('The script needs the watchdog.');

let runner: { readonly context: Context; readonly script: Script } | undefined;

export class Deadline {
  /** Whether work is running without the watchdog. */
  private isUnwatched = false;
  /** Work usually resembles the work before it, so a node whose scripts are not light does not begin each one twice. */
  private wasLight = false;
  private limitMs = 0;
  private endMs = 0;

  /** See `Interpreter.withinTime`. */
  run<Result>(limitMs: number, work: () => Result): Result {
    if (this.wasLight) {
      this.limitMs = limitMs;
      this.endMs = performance.now() + limitMs;
      this.isUnwatched = true;
      try {
        return withListener(this.check, work);
      } catch (error) {
        if (error !== NEEDS_WATCHDOG) throw error;
      } finally {
        this.isUnwatched = false;
      }
    }
    this.wasLight = true;
    return underWatchdog(limitMs, work);
  }

  /** Call this before anything that may not be light. Without the watchdog, it throws. */
  requireWatchdog(): void {
    this.wasLight = false;
    if (this.isUnwatched) throw NEEDS_WATCHDOG;
  }

  private readonly check = (): void => {
    if (performance.now() >= this.endMs) throw outOfTime(this.limitMs);
  };
}

function underWatchdog<Result>(limitMs: number, work: () => Result): Result {
  runner ??= { context: createContext({ work: null }), script: new Script('work()') };
  const { context, script } = runner;
  context.work = work;
  try {
    return withListener(null, () =>
      script.runInContext(context, { timeout: Math.ceil(limitMs), displayErrors: false }),
    );
  } catch (error) {
    const isTimeout = (error as NodeJS.ErrnoException | null)?.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT';
    throw isTimeout ? outOfTime(limitMs) : error;
  } finally {
    context.work = null;
  }
}
