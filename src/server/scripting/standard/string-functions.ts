/** The functions of `string` that can run long. Brief calls go to the interpreter's own, and the others to `patterns/`. */
import { countBytes } from '../../../base/progress/work-meter.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { narrowInteger } from '../libraries/wide-integers.js';
import { BUFFER_RECORD_BYTES, LuaType, type Pointer, upvalueIndex } from '../machine/c-api.js';
import type { Native, Stack } from '../machine/stack.js';
import { admitsAtOnce } from './brief-work.js';
import { compiled } from './patterns/compile.js';
import { findText } from './patterns/plain-search.js';
import { Search } from './patterns/search.js';
import { attemptOperationsMax } from './patterns/worst-case.js';

/** The positions of arguments. */
const SUBJECT = 1;
const PATTERN = 2;
const START = 3;
const IS_PLAIN = 4;
const REPLACEMENT = 3;
const REPLACEMENTS_MAX = 4;

const ANCHOR = '^'.charCodeAt(0);
const ESCAPE = '%'.charCodeAt(0);
const DIGIT_ZERO = '0'.charCodeAt(0);
/** `find` takes a pattern for plain text unless it has one of these characters before its first zero byte. */
const MAGIC = /^[^\0^$*+?.([%-]*[\^$*+?.([%-]/;
/** To call a function for a match, or to look it up in a table. */
const REPLACEMENT_OPERATIONS = 32;

/** Whether a search is brief. It also checks the subject and the pattern, and turns numbers into strings. */
function isBrief(lua: Stack, operationsPerMatch: number): boolean {
  lua.checkBytes(SUBJECT);
  const pattern = lua.checkBytes(PATTERN);
  const length = lua.lengthAt(SUBJECT);
  const { bytes } = lua.machine;
  const attempts = bytes[pattern] === ANCHOR ? 1 : length + 1;
  const operations = attemptOperationsMax(bytes, pattern, lua.lengthAt(PATTERN), length);
  return admitsAtOnce(attempts * (operations + operationsPerMatch));
}

function newSearch(lua: Stack, subjectIndex: number, pattern: BinaryString): Search {
  const start = lua.bytesAt(subjectIndex);
  return new Search(lua, compiled(pattern), start, start + lua.lengthAt(subjectIndex));
}

/** Where `find` or `match` begins. A negative position counts from the end. */
function startOffset(lua: Stack): number {
  const length = lua.lengthAt(SUBJECT);
  const position = lua.checkInteger(START, 1);
  return Math.max(0, Math.min(length, position < 0 ? length + position : position - 1));
}

function firstMatch(lua: Stack, pattern: BinaryString): Search | null {
  const isAnchored = pattern[0] === '^';
  const search = newSearch(lua, SUBJECT, isAnchored ? pattern.slice(1) : pattern);
  return search.find(search.subjectStart + startOffset(lua), isAnchored) ? search : null;
}

function notFound(lua: Stack): number {
  lua.pushNil();
  return 1;
}

/** The results of `find`, from an offset and a length. */
function pushPositions(lua: Stack, offset: number, length: number): number {
  lua.pushNumber(offset + 1);
  lua.pushNumber(offset + length);
  return 2;
}

function findPlain(lua: Stack, original: Native): number {
  const subject = lua.checkBytes(SUBJECT);
  const text = lua.checkBytes(PATTERN);
  const subjectLength = lua.lengthAt(SUBJECT);
  const length = lua.lengthAt(PATTERN);
  if (admitsAtOnce((subjectLength + 1) * length)) return original(lua);
  const from = subject + startOffset(lua);
  const { bytes } = lua.machine;
  const found = findText(bytes, bytes.subarray(text, text + length), from, subject + subjectLength);
  return found === null ? notFound(lua) : pushPositions(lua, found - subject, length);
}

export function find(lua: Stack, original: Native): number {
  if (lua.booleanAt(IS_PLAIN)) return findPlain(lua, original);
  if (isBrief(lua, 0)) return original(lua);
  const pattern = lua.checkText(PATTERN);
  if (!MAGIC.test(pattern)) return findPlain(lua, original);
  const search = firstMatch(lua, pattern);
  if (search === null) return notFound(lua);
  const { end, start, subjectStart } = search;
  return pushPositions(lua, start - subjectStart, end - start) + search.pushCaptures(0);
}

export function match(lua: Stack, original: Native): number {
  if (isBrief(lua, 0)) return original(lua);
  return firstMatch(lua, lua.checkText(PATTERN))?.pushCaptures(1) ?? notFound(lua);
}

/** After an empty match, the next one begins a byte later. */
const nextStart = ({ end, start }: Search): Pointer => Math.max(end, start + 1);

/** The interpreter's own iterator is never used, because a script could call it again and again without a report. */
export function gmatchIn(main: Stack): Native {
  const [subject, pattern, offset, serial] = [
    upvalueIndex(1),
    upvalueIndex(2),
    upvalueIndex(3),
    upvalueIndex(4),
  ];
  let iteratorCount = 0;
  // A loop calls one iterator many times in a row. Its upvalue keeps the subject in place.
  let latest: { readonly serial: number; readonly search: Search } | null = null;
  const iterator = main.addNative((lua) => {
    const own = lua.numberAt(serial);
    if (latest?.serial !== own || latest.search.lua !== lua)
      latest = { serial: own, search: newSearch(lua, subject, lua.textAt(pattern) as BinaryString) };
    const { search } = latest;
    if (!search.find(search.subjectStart + lua.numberAt(offset), false)) return 0;
    lua.pushNumber(nextStart(search) - search.subjectStart);
    lua.replace(offset);
    return search.pushCaptures(1);
  });
  return (lua) => {
    lua.checkBytes(SUBJECT);
    lua.checkBytes(PATTERN);
    lua.top = PATTERN;
    iteratorCount += 1;
    lua.pushNumber(0);
    lua.pushNumber(iteratorCount);
    lua.api.lua_pushcclosure(lua.state, iterator, 4);
    return 1;
  };
}

/** Adds the replacement of the latest match to a `luaL_Buffer`. */
type Replacer = (result: Pointer, search: Search) => void;

function templateReplacer(lua: Stack): Replacer {
  const { api, machine } = lua;
  const template = lua.bytesAt(REPLACEMENT);
  const end = template + lua.lengthAt(REPLACEMENT);
  return (result, search) => {
    let copied = template;
    for (let at = template; at < end; at += 1) {
      countBytes(1);
      if (machine.bytes[at] !== ESCAPE) continue;
      api.luaL_addlstring(result, copied, at - copied);
      // As in Redis, a `%` at the very end escapes the zero byte that follows each string.
      at += 1;
      copied = at + 1;
      const digit = (machine.bytes[at] as number) - DIGIT_ZERO;
      if (digit < 0 || digit > 9) api.luaL_addlstring(result, at, 1);
      else if (digit === 0) api.luaL_addlstring(result, search.start, search.end - search.start);
      else {
        search.pushCapture(digit - 1);
        api.luaL_addvalue(result);
      }
    }
    if (copied < end) api.luaL_addlstring(result, copied, end - copied);
  };
}

/** For a function or a table. Where it gives false or nil, the match stays. */
function valueReplacer(lua: Stack, type: LuaType): Replacer {
  const { api, state } = lua;
  return (result, search) => {
    if (type === LuaType.Table) {
      search.pushCapture(0);
      api.lua_gettable(state, REPLACEMENT);
    } else {
      lua.pushCopy(REPLACEMENT);
      api.lua_call(state, search.pushCaptures(1), 1);
    }
    if (lua.bytesAt(-1) !== 0) api.luaL_addvalue(result);
    else if (lua.booleanAt(-1)) lua.fail(`invalid replacement value (a ${lua.typeNameAt(-1)})`);
    else {
      lua.pop();
      api.luaL_addlstring(result, search.start, search.end - search.start);
    }
  };
}

export function gsub(lua: Stack, original: Native): number {
  const type = lua.typeAt(REPLACEMENT);
  const isTemplate = type === LuaType.String || type === LuaType.Number;
  const templateLength = type === LuaType.String ? lua.lengthAt(REPLACEMENT) : 0;
  const isBriefCall = isBrief(lua, isTemplate ? templateLength : REPLACEMENT_OPERATIONS);
  const countMax = lua.isAbsent(REPLACEMENTS_MAX) ? Infinity : narrowInteger(lua, REPLACEMENTS_MAX);
  const isRefused = !isTemplate && type !== LuaType.Table && type !== LuaType.Function;
  if (isBriefCall || isRefused) return original(lua);
  return replaceMatches(lua, isTemplate ? templateReplacer(lua) : valueReplacer(lua, type), countMax);
}

function replaceMatches(lua: Stack, replace: Replacer, countMax: number): number {
  const { api, state } = lua;
  const pattern = lua.checkText(PATTERN);
  const isAnchored = pattern[0] === '^';
  const search = newSearch(lua, SUBJECT, isAnchored ? pattern.slice(1) : pattern);
  const wanted = isAnchored ? Math.min(1, countMax) : countMax;
  // After an error, the machine restores the stack of C.
  const stack = api.stackSave();
  const result = api.stackAlloc(BUFFER_RECORD_BYTES);
  api.luaL_buffinit(state, result);
  let copied = search.subjectStart;
  let count = 0;
  for (let from = copied; count < wanted && search.find(from, isAnchored); from = nextStart(search)) {
    api.luaL_addlstring(result, copied, search.start - copied);
    replace(result, search);
    copied = search.end;
    count += 1;
  }
  api.luaL_addlstring(result, copied, search.subjectEnd - copied);
  api.luaL_pushresult(result);
  api.stackRestore(stack);
  lua.pushNumber(count);
  return 2;
}

/** The original reports through the bytes that it copies, so only the repetitions of an empty string would go unseen. */
export function repeat(lua: Stack, original: Native): number {
  lua.checkBytes(SUBJECT);
  narrowInteger(lua, 2);
  if (lua.lengthAt(SUBJECT) > 0) return original(lua);
  lua.pushCopy(SUBJECT);
  return 1;
}
