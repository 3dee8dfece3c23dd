/** `math.random` and `math.randomseed`. After a seed, a script gets the numbers that it gets in Redis: those of POSIX's `lrand48`. */
import type { Stack } from '../machine/stack.js';
import type { RunState } from '../run-state.js';

/** The generator of 48 bits, as POSIX defines it. */
const MULTIPLIER = 0x5deece66dn;
const ADDEND = 0xbn;
const SEED_LOW_BITS = 0x330en;

const FRACTION_STEPS = 2 ** 31 - 1;

export function randomSeed(lua: Stack, run: RunState): number {
  run.randomState = (BigInt(lua.checkInteger(1) >>> 0) << 16n) + SEED_LOW_BITS;
  return 0;
}

function drawFraction(run: RunState): number {
  if (run.randomState === null) return run.surroundings.random();
  run.randomState = BigInt.asUintN(48, run.randomState * MULTIPLIER + ADDEND);
  return (Number(run.randomState >> 17n) % FRACTION_STEPS) / FRACTION_STEPS;
}

/** Even a call that fails uses up a number. */
export function random(lua: Stack, run: RunState): number {
  const fraction = drawFraction(run);
  const last = lua.top;
  if (last > 2) lua.fail('wrong number of arguments');
  lua.pushNumber(last === 0 ? fraction : integerAt(fraction, lua, last));
  return 1;
}

/** The last argument is the highest choice. The lowest is the one before it, or 1. */
function integerAt(fraction: number, lua: Stack, last: number): number {
  const lowest = last === 1 ? 1 : lua.checkInteger(1) | 0;
  const choiceCount = (lua.checkInteger(last) | 0) - lowest + 1;
  if (choiceCount < 1) lua.failArgument(last, 'interval is empty');
  return lowest + Math.floor(fraction * choiceCount);
}
