/**
 * A deadline for synchronous work. Lua's own hook counts instructions, so it misses a pattern that backtracks inside
 * `string.find`. The timeout of `node:vm` stops JavaScript and WebAssembly anywhere.
 */
import { type Context, createContext, Script } from 'node:vm';
import { withoutReports } from '../../base/progress/work-meter.js';
import { outOfTime } from './limits.js';

let runner: { readonly context: Context; readonly script: Script } | undefined;

export function withinTime<Result>(limitMs: number, work: () => Result): Result {
  runner ??= { context: createContext({ work: null }), script: new Script('work()') };
  const { context, script } = runner;
  context.work = work;
  try {
    return withoutReports(() =>
      script.runInContext(context, { timeout: Math.ceil(limitMs), displayErrors: false }),
    );
  } catch (error) {
    const isTimeout = (error as NodeJS.ErrnoException | null)?.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT';
    throw isTimeout ? outOfTime(limitMs) : error;
  } finally {
    context.work = null;
  }
}
