/** The functions of `string` that can run long. Brief calls go to the interpreter's own, and the others to `patterns/`. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { narrowInteger } from '../libraries/wide-integers.js';
import { LuaType } from '../machine/c-api.js';
import type { Native, Stack } from '../machine/stack.js';
import { TextBuilder } from '../machine/text-builder.js';
import { admitsAtOnce } from './brief-work.js';
import { MatchIterators } from './match-iterators.js';
import { findText } from './patterns/plain-search.js';
import { type Search, searchIn } from './patterns/search.js';
import { attemptOperationsMax } from './patterns/worst-case.js';
import { fromFunction, fromTable, fromTemplate, type Replacement } from './replacements.js';

/** The positions of arguments. */
const SUBJECT = 1;
const PATTERN = 2;
const START = 3;
const IS_PLAIN = 4;
const REPLACEMENT = 3;
const REPLACEMENTS_MAX = 4;

const ANCHOR = '^'.charCodeAt(0);
/** `find` takes a pattern for plain text unless it has one of these characters before its first zero byte. */
const MAGIC = /^[^\0^$*+?.([%-]*[\^$*+?.([%-]/;
/** To call a function for a match, or to look it up in a table. */
const REPLACEMENT_OPERATIONS = 32;
/** By the type of the argument. */
const REPLACEMENTS: ReadonlyMap<LuaType, (lua: Stack, position: number) => Replacement> = new Map([
  [LuaType.String, fromTemplate],
  [LuaType.Number, fromTemplate],
  [LuaType.Table, fromTable],
  [LuaType.Function, fromFunction],
]);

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

/** Where `find` or `match` begins. A negative position counts from the end. */
function startOffset(lua: Stack): number {
  const length = lua.lengthAt(SUBJECT);
  const position = lua.checkInteger(START, 1);
  return Math.max(0, Math.min(length, position < 0 ? length + position : position - 1));
}

function firstMatch(lua: Stack, pattern: BinaryString): Search | null {
  const isAnchored = pattern[0] === '^';
  const search = searchIn(lua, SUBJECT, isAnchored ? pattern.slice(1) : pattern);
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

export function gmatchIn(main: Stack): Native {
  const iterators = new MatchIterators(main);
  return (lua) => {
    const subjectStart = lua.checkBytes(SUBJECT);
    lua.checkBytes(PATTERN);
    lua.top = PATTERN;
    iterators.push(lua, subjectStart);
    return 1;
  };
}

export function gsub(lua: Stack, original: Native): number {
  const type = lua.typeAt(REPLACEMENT);
  const isTemplate = type === LuaType.String || type === LuaType.Number;
  const templateLength = type === LuaType.String ? lua.lengthAt(REPLACEMENT) : 0;
  const isBriefCall = isBrief(lua, isTemplate ? templateLength : REPLACEMENT_OPERATIONS);
  const countMax = lua.isAbsent(REPLACEMENTS_MAX) ? Infinity : narrowInteger(lua, REPLACEMENTS_MAX);
  // The original also refuses a replacement of any other type.
  const replacement = isBriefCall ? undefined : REPLACEMENTS.get(type)?.(lua, REPLACEMENT);
  return replacement === undefined ? original(lua) : replaceMatches(lua, replacement, countMax);
}

function replaceMatches(lua: Stack, replacement: Replacement, countMax: number): number {
  const pattern = lua.checkText(PATTERN);
  const isAnchored = pattern[0] === '^';
  const search = searchIn(lua, SUBJECT, isAnchored ? pattern.slice(1) : pattern);
  const wanted = isAnchored ? Math.min(1, countMax) : countMax;
  const result = new TextBuilder(lua);
  // A match that stays is copied later, together with the text behind it.
  let copied = search.subjectStart;
  let count = 0;
  for (let from = copied; count < wanted && search.find(from, isAnchored); from = search.nextStart) {
    result.addRange(copied, search.start);
    copied = replacement(result, search) ? search.end : search.start;
    count += 1;
  }
  result.addRange(copied, search.subjectEnd);
  result.finish();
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
