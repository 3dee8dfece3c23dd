/** The functions of Lua's library `table` whose originals can run for very long without any report of progress. */
import { countBytes, countStep, reportProgress } from '../../../base/progress/work-meter.js';
import { LuaType } from '../machine/c-api.js';
import type { Native, Stack } from '../machine/stack.js';

/** The originals move this many items within milliseconds. A table with holes can have a length of billions. */
const MOVED_ITEMS_MAX = 256 * 1024;
const ITEM_BYTES = 16;

function checkLength(lua: Stack): number {
  lua.api.luaL_checktype(lua.state, 1, LuaType.Table);
  return lua.lengthAt(1);
}

/** Pops a value into the table in the first argument. */
function popInto(lua: Stack, position: number): void {
  countStep();
  lua.api.lua_rawseti(lua.state, 1, position);
}

function isShortMove(itemCount: number): boolean {
  if (itemCount > 0) countBytes(ITEM_BYTES * itemCount);
  return itemCount <= MOVED_ITEMS_MAX;
}

export function insert(lua: Stack, original: Native): number {
  if (lua.top !== 3) return original(lua);
  const length = checkLength(lua);
  const position = lua.api.luaL_optinteger(lua.state, 2, length);
  if (isShortMove(length - position)) return original(lua);
  for (let at = length; at >= position; at -= 1) {
    lua.pushItem(1, at);
    popInto(lua, at + 1);
  }
  popInto(lua, position);
  return 0;
}

export function remove(lua: Stack, original: Native): number {
  if (lua.top < 2) return original(lua);
  const length = checkLength(lua);
  const position = lua.api.luaL_optinteger(lua.state, 2, length);
  if (position < 1 || isShortMove(length - position)) return original(lua);
  lua.pushItem(1, position);
  // The item after the last one is nil.
  for (let at = position; at <= length; at += 1) {
    lua.pushItem(1, at + 1);
    popInto(lua, at);
  }
  return 1;
}

/** For `foreach`. The hook sees a function that is written in Lua, but no other. */
export function forEachPair(lua: Stack): number {
  checkLength(lua);
  lua.api.luaL_checktype(lua.state, 2, LuaType.Function);
  lua.pushCopy(1);
  for (lua.pushNil(); lua.nextPair(); lua.pop(2)) if (visitPair(lua)) return 1;
  return 0;
}

/** Like `forEachPair`, for `foreachi`. */
export function forEachItem(lua: Stack): number {
  const length = checkLength(lua);
  lua.api.luaL_checktype(lua.state, 2, LuaType.Function);
  for (let position = 1; position <= length; position += 1) {
    lua.pushNumber(position);
    lua.pushItem(1, position);
    if (visitPair(lua)) return 1;
    lua.pop(3);
  }
  return 0;
}

/** Pushes the result of the visitor for the key and value on top, and returns whether it ends the visits. */
function visitPair(lua: Stack): boolean {
  countStep();
  lua.pushCopy(2);
  lua.pushCopy(-3);
  lua.pushCopy(-3);
  lua.api.lua_call(lua.state, 2, 1);
  return !lua.isAbsent(-1);
}

/** For a function that may visit all of a table, or all of Lua's memory, in one call. */
export function reporting(lua: Stack, original: Native): number {
  reportProgress();
  return original(lua);
}

export function sort(lua: Stack, original: Native): number {
  const length = checkLength(lua);
  const hasOrder = !lua.isAbsent(2);
  // The hook sees an order that is written in Lua.
  if (hasOrder && lua.api.lua_tocfunction(lua.state, 2) === 0) return original(lua);
  lua.top = 2;
  new Quicksort(lua, hasOrder).sort(1, length);
  return 0;
}

/** It makes the same comparisons as `ltablib.c`, so equal items end in the same order, and errors name the same types. */
class Quicksort {
  constructor(
    private readonly lua: Stack,
    private readonly hasOrder: boolean,
  ) {}

  sort(first: number, last: number): void {
    for (let low = first, high = last; low < high; ) {
      this.swapIfLess(high, low);
      if (high - low === 1) return;
      const middle = (low + high) >>> 1;
      if (!this.swapIfLess(middle, low)) this.swapIfLess(high, middle);
      if (high - low === 2) return;
      const pivot = this.partition(low, middle, high);
      if (pivot - low < high - pivot) {
        this.sort(low, pivot - 1);
        low = pivot + 1;
      } else {
        this.sort(pivot + 1, high);
        high = pivot - 1;
      }
    }
  }

  /** Returns the final position of the item at `middle`. */
  private partition(low: number, middle: number, high: number): number {
    const { lua } = this;
    lua.pushItem(1, middle);
    this.swap(middle, high - 1);
    let left = low + 1;
    for (let right = high - 2; ; left += 1, right -= 1) {
      for (lua.pushItem(1, left); this.isLess(-1, -2); lua.pushItem(1, ++left)) this.pass(left <= high);
      for (lua.pushItem(1, right); this.isLess(-3, -1); lua.pushItem(1, --right)) this.pass(right >= low);
      if (right < left) break;
      popInto(lua, left);
      popInto(lua, right);
    }
    lua.pop(3);
    this.swap(high - 1, left);
    return left;
  }

  private pass(isInRange: boolean): void {
    if (!isInRange) this.lua.fail('invalid order function for sorting');
    this.lua.pop();
  }

  private swapIfLess(first: number, second: number): boolean {
    const { lua } = this;
    lua.pushItem(1, first);
    lua.pushItem(1, second);
    const isLess = this.isLess(-2, -1);
    lua.pop(2);
    if (isLess) this.swap(first, second);
    return isLess;
  }

  private swap(first: number, second: number): void {
    const { lua } = this;
    lua.pushItem(1, first);
    lua.pushItem(1, second);
    popInto(lua, first);
    popInto(lua, second);
  }

  /** Both indexes count from the top of the stack. */
  private isLess(left: number, right: number): boolean {
    const { lua } = this;
    countStep();
    if (!this.hasOrder) return lua.api.lua_lessthan(lua.state, left, right) !== 0;
    lua.pushCopy(2);
    lua.pushCopy(left - 1);
    lua.pushCopy(right - 2);
    lua.api.lua_call(lua.state, 2, 1);
    const isLess = lua.booleanAt(-1);
    lua.pop();
    return isLess;
  }
}
