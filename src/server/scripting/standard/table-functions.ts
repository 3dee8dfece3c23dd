/**
 * The functions of `table` that can run long. Sorting and visiting are always the interpreter's own, so the order of equal items is
 * that of Redis. They can be stopped whenever they call back: a function in Lua reaches the hook, and a relay reports for the others.
 */
import { countBytes, countStep, reportProgress } from '../../../base/progress/work-meter.js';
import { narrowInteger } from '../libraries/wide-integers.js';
import { LuaType, upvalueIndex } from '../machine/c-api.js';
import type { Native, Override, Stack } from '../machine/stack.js';
import { admitsAtOnce, BRIEF_OPERATIONS_MAX } from './brief-work.js';

/** The positions of arguments. */
const TABLE = 1;
const CALLBACK = 2;
const POSITION = 2;

/** Comparing so many bytes of two strings is one operation. */
const BYTES_PER_OPERATION = 32;
const MOVE_OPERATIONS = 4;

/** For a function whose work only the memory bounds. */
export function reporting(lua: Stack, original: Native): number {
  reportProgress();
  return original(lua);
}

/** Copies the item at each position from `first` to `last` to its neighbour. `toward` is 1 or -1, and points from `last` to `first`. */
function shift(lua: Stack, first: number, last: number, toward: number): void {
  for (let position = first; position !== last - toward; position -= toward) {
    countStep();
    lua.pushItem(TABLE, position);
    lua.api.lua_rawseti(lua.state, TABLE, position + toward);
  }
}

export function insert(lua: Stack, original: Native): number {
  if (lua.top !== 3 || lua.typeAt(TABLE) !== LuaType.Table) return original(lua);
  const position = narrowInteger(lua, POSITION);
  const length = lua.lengthAt(TABLE);
  if (position > length || admitsAtOnce(MOVE_OPERATIONS * (length - position))) return original(lua);
  shift(lua, length, position, 1);
  lua.api.lua_rawseti(lua.state, TABLE, position);
  return 0;
}

export function remove(lua: Stack, original: Native): number {
  if (lua.isAbsent(POSITION) || lua.typeAt(TABLE) !== LuaType.Table) return original(lua);
  const position = narrowInteger(lua, POSITION);
  const length = lua.lengthAt(TABLE);
  if (position < 1 || position >= length || admitsAtOnce(MOVE_OPERATIONS * (length - position)))
    return original(lua);
  lua.pushItem(TABLE, position);
  shift(lua, position + 1, length, -1);
  lua.pushNil();
  lua.api.lua_rawseti(lua.state, TABLE, length);
  return 1;
}

/**
 * The most operations that comparing two items takes, if they are all strings or all ordinary numbers. Then no script can tell equal
 * items apart, and there is only one result. Other items have no bound: with a metamethod that is no order, a sort may never end.
 */
function comparisonOperationsMax(lua: Stack, length: number): number {
  lua.pushItem(TABLE, 1);
  const type = lua.typeAt(-1);
  lua.pop();
  if (type !== LuaType.String && type !== LuaType.Number) return Infinity;
  let longest = 0;
  for (let position = 1; position <= length && longest < Infinity; position += 1) {
    lua.pushItem(TABLE, position);
    if (lua.typeAt(-1) !== type) longest = Infinity;
    else if (type === LuaType.String) longest = Math.max(longest, lua.lengthAt(-1));
    else if (!isOrdinary(lua.numberAt(-1))) longest = Infinity;
    lua.pop();
  }
  return 1 + longest / BYTES_PER_OPERATION;
}

const isOrdinary = (value: number): boolean => !Number.isNaN(value) && !Object.is(value, -0);

function shuffle(lua: Stack, length: number): void {
  for (let position = length; position > 1; position -= 1) {
    countStep();
    const other = 1 + Math.floor(Math.random() * position);
    lua.pushItem(TABLE, position);
    lua.pushItem(TABLE, other);
    lua.api.lua_rawseti(lua.state, TABLE, position);
    lua.api.lua_rawseti(lua.state, TABLE, other);
  }
}

/**
 * Whether a sort by `<` may run without a report. A quicksort makes about n² / 4 comparisons in the worst order, and n log n in a random
 * one. So a table that is too long for the worst order is shuffled.
 */
function makeSortBrief(lua: Stack): boolean {
  const length = lua.lengthAt(TABLE);
  const usualComparisons = length * Math.log2(length + 1);
  if (usualComparisons > BRIEF_OPERATIONS_MAX) return false;
  const operations = comparisonOperationsMax(lua, length);
  if (operations === Infinity) return false;
  if (admitsAtOnce((operations * length * length) / 4)) return true;
  if (!admitsAtOnce(operations * usualComparisons)) return false;
  shuffle(lua, length);
  return true;
}

/** The operator `<` as a function. */
function isLess(lua: Stack): number {
  countBytes(lua.typeAt(1) === LuaType.String ? lua.lengthAt(1) : 0);
  lua.pushBoolean(lua.api.lua_lessthan(lua.state, 1, 2) !== 0);
  return 1;
}

/** Passes its two arguments to its upvalue, a function written in C. Nothing tells how long that takes. */
function relay(lua: Stack): number {
  reportProgress();
  lua.pushCopy(upvalueIndex(1));
  lua.api.lua_insert(lua.state, 1);
  lua.api.lua_call(lua.state, 2, 1);
  return 1;
}

/** `visit` is for `foreach` and `foreachi`. */
export function callingBackIn(main: Stack): Record<'sort' | 'visit', Override> {
  const relayPointer = main.addNative(relay);
  const isLessPointer = main.addOperator(isLess);
  const visit: Override = (lua, original) => {
    if (lua.api.lua_iscfunction(lua.state, CALLBACK) !== 0) {
      lua.top = CALLBACK;
      lua.api.lua_pushcclosure(lua.state, relayPointer, 1);
    }
    return original(lua);
  };
  const sort: Override = (lua, original) => {
    if (!lua.isAbsent(CALLBACK)) return visit(lua, original);
    if (lua.typeAt(TABLE) === LuaType.Table && !makeSortBrief(lua)) {
      lua.top = TABLE;
      lua.api.lua_pushcclosure(lua.state, isLessPointer, 0);
    }
    return original(lua);
  };
  return { sort, visit };
}
