/** `math.random` and `math.randomseed`. After a seed, the numbers are those of Redis: POSIX's `lrand48`. */
import type { Stack } from '../machine/stack.js';
import type { RunState } from '../run-state.js';

const MULTIPLIER = 0x5deece66dn;
const INCREMENT = 0xbn;
const SEED_LOW_BITS = 0x330en;
const INT32_MAX = 2 ** 31 - 1;

function nextFraction(run: RunState): number {
  if (run.randomState === null) return run.surroundings.random();
  run.randomState = BigInt.asUintN(48, run.randomState * MULTIPLIER + INCREMENT);
  return (Number(run.randomState >> 17n) % INT32_MAX) / INT32_MAX;
}

export function random(lua: Stack, run: RunState): number {
  const fraction = nextFraction(run);
  const count = lua.top;
  if (count > 2) lua.fail('wrong number of arguments');
  if (count === 0) lua.pushNumber(fraction);
  else {
    const low = count === 1 ? 1 : lua.checkInteger(1) | 0;
    const high = lua.checkInteger(count) | 0;
    if (low > high) lua.failArgument(count, 'interval is empty');
    lua.pushNumber(Math.floor(fraction * (high - low + 1)) + low);
  }
  return 1;
}

export function randomSeed(lua: Stack, run: RunState): number {
  run.randomState = (BigInt(lua.checkInteger(1) >>> 0) << 16n) | SEED_LOW_BITS;
  return 0;
}
