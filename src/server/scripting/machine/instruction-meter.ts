/**
 * Reports Lua's instructions to the work meter. Most take nanoseconds, but one that compares two strings can read megabytes. So the
 * hook comes more often while instructions are slow, and after a large value has appeared.
 */
import { countStep, reportProgress } from '../../../base/progress/work-meter.js';
import { COUNT_HOOK_MASK } from './c-api.js';
import type { Stack } from './stack.js';

const INSTRUCTIONS_MIN = 4;
const INSTRUCTIONS_MAX = 1024;
/** The instructions between two calls of the hook are slow if they take longer than this. */
const SLOW_MS = 2;
const STEPS_PER_HOOK = 32;

/** Coroutines inherit the hook. */
export function meterInstructions({ api, machine, state: mainState }: Stack): void {
  let calledAtMs = 0;
  const hook: number = machine.addHook((state) => {
    const nowMs = performance.now();
    const isSlow = nowMs - calledAtMs > SLOW_MS;
    calledAtMs = nowMs;
    const count = isSlow ? INSTRUCTIONS_MIN : 2 * api.lua_gethookcount(state);
    if (count <= INSTRUCTIONS_MAX) api.lua_sethook(state, hook, COUNT_HOOK_MASK, count);
    if (isSlow) reportProgress();
    else countStep(STEPS_PER_HOOK);
  });
  machine.onLargeCopy = () => api.lua_sethook(mainState, hook, COUNT_HOOK_MASK, INSTRUCTIONS_MIN);
  api.lua_sethook(mainState, hook, COUNT_HOOK_MASK, INSTRUCTIONS_MAX);
}
