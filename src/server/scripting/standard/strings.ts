/** The functions of Lua's library `string` whose originals can run for very long without any report of progress. */
import { countBytes, countStep } from '../../../base/progress/work-meter.js';
import { BUFFER_RECORD_BYTES, GLOBALS_INDEX, LuaType, type Pointer } from '../machine/c-api.js';
import type { Native, Stack } from '../machine/stack.js';
import { CARET, DIGIT_0, DIGIT_9, NO_MATCH, PatternMatcher, PERCENT } from './pattern-matcher.js';

const SPECIALS: ReadonlySet<number> = new Set(Buffer.from('^$*+?.([%-'));
/** The original searches for a plain text in a subject up to this length. */
const SHORT_SUBJECT_BYTES_MAX = 256;
/** A search for a plain text compares at most about this many bytes between two reports. */
const COMPARED_BYTES_MAX = 4 * 1024 * 1024;

/** The upvalues of the iterator of `gmatch`. */
const SUBJECT_INDEX = GLOBALS_INDEX - 1;
const PATTERN_INDEX = GLOBALS_INDEX - 2;
const OFFSET_INDEX = GLOBALS_INDEX - 3;
const REPLACEMENT_POSITION = 3;

function matcherOf(lua: Stack, subjectIndex: number): PatternMatcher {
  const start = lua.checkBytes(subjectIndex);
  return new PatternMatcher(lua, start, start + lua.lengthAt(subjectIndex));
}

/** Where `find` and `match` begin. */
function searchStart(lua: Stack, { start, end }: PatternMatcher): Pointer {
  const position = lua.api.luaL_optinteger(lua.state, 3, 1);
  return Math.min(end, Math.max(start, position < 0 ? end + position : start + position - 1));
}

export function find(lua: Stack, original: Native): number {
  const matcher = matcherOf(lua, 1);
  const pattern = lua.checkBytes(2);
  if (!lua.booleanAt(4) && hasSpecials(lua.machine.bytes, pattern))
    return search(lua, matcher, pattern, true);
  return matcher.end - matcher.start <= SHORT_SUBJECT_BYTES_MAX
    ? original(lua)
    : findText(lua, matcher, pattern);
}

export function match(lua: Stack): number {
  return search(lua, matcherOf(lua, 1), lua.checkBytes(2), false);
}

function hasSpecials(bytes: Uint8Array, pattern: Pointer): boolean {
  let at = pattern;
  for (; bytes[at] !== 0 && !SPECIALS.has(bytes[at] as number); at += 1) countStep();
  return bytes[at] !== 0;
}

function findText(lua: Stack, matcher: PatternMatcher, text: Pointer): number {
  const { bytes } = lua.machine;
  const length = lua.lengthAt(2);
  const wanted = bytes.subarray(text, text + length);
  const stride = Math.ceil(COMPARED_BYTES_MAX / (length + 1));
  for (let at = searchStart(lua, matcher); at + length <= matcher.end; at += stride) {
    const part = bytes.subarray(at, Math.min(matcher.end, at + stride + length));
    const offset = part.indexOf(wanted);
    countBytes((offset < 0 ? part.length : offset + 1) * length);
    if (offset >= 0) return pushPositions(lua, matcher, at + offset, at + offset + length);
  }
  lua.pushNil();
  return 1;
}

function pushPositions(lua: Stack, { start }: PatternMatcher, from: Pointer, to: Pointer): number {
  lua.pushNumber(from - start + 1);
  lua.pushNumber(to - start);
  return 2;
}

function search(lua: Stack, matcher: PatternMatcher, pattern: Pointer, wantsPositions: boolean): number {
  const isAnchored = lua.machine.bytes[pattern] === CARET;
  const first = searchStart(lua, matcher);
  const last = isAnchored ? first : matcher.end;
  for (let at = first; at <= last; at += 1) {
    const end = matcher.matchAt(at, isAnchored ? pattern + 1 : pattern);
    if (end === NO_MATCH) continue;
    if (!wantsPositions) return matcher.pushCaptures(at, end);
    return pushPositions(lua, matcher, at, end) + matcher.pushCaptures(NO_MATCH, NO_MATCH);
  }
  lua.pushNil();
  return 1;
}

/** Creates `gmatch` for the machine of `main`. */
export function gmatchIn(main: Stack): Native {
  const iterator = main.addNative(nextMatch);
  return (lua) => {
    lua.checkBytes(1);
    lua.checkBytes(2);
    lua.top = 2;
    lua.pushNumber(0);
    lua.api.lua_pushcclosure(lua.state, iterator, 3);
    return 1;
  };
}

function nextMatch(lua: Stack): number {
  const matcher = matcherOf(lua, SUBJECT_INDEX);
  const pattern = lua.bytesAt(PATTERN_INDEX);
  for (let at = matcher.start + (lua.numberAt(OFFSET_INDEX) | 0); at <= matcher.end; at += 1) {
    const end = matcher.matchAt(at, pattern);
    if (end === NO_MATCH) continue;
    lua.pushNumber(Math.max(end, at + 1) - matcher.start);
    lua.replace(OFFSET_INDEX);
    return matcher.pushCaptures(at, end);
  }
  return 0;
}

export function gsub(lua: Stack): number {
  const { api, state } = lua;
  const matcher = matcherOf(lua, 1);
  const pattern = lua.checkBytes(2);
  const countMax = api.luaL_optinteger(state, 4, matcher.end - matcher.start + 1);
  const type = lua.typeAt(REPLACEMENT_POSITION);
  if (type < LuaType.Number || type > LuaType.Function)
    lua.failArgument(REPLACEMENT_POSITION, 'string/function/table expected');
  // The buffer is on the stack of C, which an error of Lua restores by itself.
  const stack = api.stackSave();
  const substitution = new Substitution(lua, matcher, type, api.stackAlloc(BUFFER_RECORD_BYTES));
  lua.pushNumber(substitution.pushResult(pattern, countMax));
  api.stackRestore(stack);
  return 2;
}

/** One call of `gsub`. Its result grows in Lua's memory, so the limit on that holds. */
class Substitution {
  constructor(
    private readonly lua: Stack,
    private readonly matcher: PatternMatcher,
    private readonly replacementType: LuaType,
    private readonly buffer: Pointer,
  ) {}

  /** Returns the number of matches. */
  pushResult(pattern: Pointer, countMax: number): number {
    const { buffer, lua, matcher } = this;
    const isAnchored = lua.machine.bytes[pattern] === CARET;
    const last = isAnchored ? matcher.start : matcher.end;
    let copied = matcher.start;
    let count = 0;
    lua.api.luaL_buffinit(lua.state, buffer);
    for (let at = matcher.start; at <= last && count < countMax; ) {
      const end = matcher.matchAt(at, isAnchored ? pattern + 1 : pattern);
      if (end !== NO_MATCH) {
        countStep();
        this.addRange(copied, at);
        if (this.replacementType <= LuaType.String) this.addTemplate(at, end);
        else this.addLookedUp(at, end);
        copied = end;
        count += 1;
      }
      at = Math.max(end, at + 1);
    }
    this.addRange(copied, matcher.end);
    lua.api.luaL_pushresult(buffer);
    return count;
  }

  private addRange(from: Pointer, to: Pointer): void {
    if (to > from) this.lua.api.luaL_addlstring(this.buffer, from, to - from);
  }

  private addTemplate(from: Pointer, to: Pointer): void {
    const { lua } = this;
    let copied = lua.bytesAt(REPLACEMENT_POSITION);
    const end = copied + lua.lengthAt(REPLACEMENT_POSITION);
    for (let at = copied; at < end; at += 1) {
      if (lua.machine.bytes[at] !== PERCENT) continue;
      countStep();
      this.addRange(copied, at);
      at += 1;
      copied = at + 1;
      const escaped = lua.machine.bytes[at] as number;
      if (escaped < DIGIT_0 || escaped > DIGIT_9) this.addRange(at, at + 1);
      else if (escaped === DIGIT_0) this.addRange(from, to);
      else {
        this.matcher.pushCapture(escaped - DIGIT_0 - 1, from, to);
        lua.api.luaL_addvalue(this.buffer);
      }
    }
    this.addRange(copied, end);
  }

  /** Adds what a function or a table gives for the match. False and nil keep the match as it is. */
  private addLookedUp(from: Pointer, to: Pointer): void {
    const { lua, matcher } = this;
    if (this.replacementType === LuaType.Function) {
      lua.pushCopy(REPLACEMENT_POSITION);
      lua.api.lua_call(lua.state, matcher.pushCaptures(from, to), 1);
    } else {
      matcher.pushCapture(0, from, to);
      lua.api.lua_gettable(lua.state, REPLACEMENT_POSITION);
    }
    if (lua.bytesAt(-1) !== 0) lua.api.luaL_addvalue(this.buffer);
    else if (lua.booleanAt(-1)) lua.fail(`invalid replacement value (a ${lua.typeNameAt(-1)})`);
    else {
      lua.pop();
      this.addRange(from, to);
    }
  }
}

/** The original reports the bytes that it copies, but would repeat an empty string for seconds. */
export function repeat(lua: Stack, original: Native): number {
  lua.checkBytes(1);
  if (lua.lengthAt(1) > 0) return original(lua);
  lua.checkNumber(2);
  lua.top = 1;
  return 1;
}
