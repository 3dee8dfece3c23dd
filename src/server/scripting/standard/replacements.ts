/** What `gsub` puts in the place of a match. A template is compiled to pieces first, so each match only copies ranges. */
import { countBytes, countStep } from '../../../base/progress/work-meter.js';
import { MEMORY_BYTES_MAX, outOfMemory } from '../limits.js';
import type { Pointer } from '../machine/c-api.js';
import type { Stack } from '../machine/stack.js';
import type { TextBuilder } from '../machine/text-builder.js';
import { type Search, WHOLE_MATCH } from './patterns/search.js';

/** Adds the text for the latest match of a search. Returns false if it has none, so that the match stays. */
export type Replacement = (result: TextBuilder, search: Search) => boolean;

/** Some bytes of a template, and the capture that follows them. */
interface Piece {
  readonly start: Pointer;
  readonly end: Pointer;
  readonly capture: number | null;
}

const ESCAPE = '%'.charCodeAt(0);
const PIECE_BYTES = 64;
/** By the byte after an escape. Any other byte stands for itself. */
const CAPTURES: ReadonlyMap<number | undefined, number> = new Map(
  Array.from(Buffer.from('0123456789'), (byte, digit) => [byte, digit === 0 ? WHOLE_MATCH : digit - 1]),
);

function piecesOf(bytes: Uint8Array, from: Pointer, to: Pointer): readonly Piece[] {
  const template = bytes.subarray(from, to);
  const pieces: Piece[] = [];
  let start = from;
  for (let at = template.indexOf(ESCAPE); at >= 0; at = template.indexOf(ESCAPE, at + 2)) {
    countBytes(from + at - start);
    if (pieces.length * PIECE_BYTES > MEMORY_BYTES_MAX) throw outOfMemory();
    const capture = CAPTURES.get(template[at + 1]) ?? null;
    pieces.push({ start, end: from + at, capture });
    start = from + at + (capture === null ? 1 : 2);
  }
  // As in Redis, a `%` at the very end escapes the zero byte that follows each string.
  const isEscapeLast = pieces.at(-1)?.end === to - 1;
  pieces.push({ start, end: isEscapeLast ? to + 1 : to, capture: null });
  return pieces;
}

/** `position` is that of the argument, here and below. A template without a match is never read. */
export function fromTemplate(lua: Stack, position: number): Replacement {
  const from = lua.bytesAt(position);
  let pieces: readonly Piece[] | undefined;
  return (result, search) => {
    pieces ??= piecesOf(lua.machine.bytes, from, from + lua.lengthAt(position));
    for (const { capture, end, start } of pieces) {
      countStep();
      result.addRange(start, end);
      if (capture !== null) search.copyCapture(capture, result);
    }
    return true;
  };
}

export function fromTable(lua: Stack, position: number): Replacement {
  return (result, search) => {
    search.pushCapture(0);
    lua.api.lua_gettable(lua.state, position);
    return takeAnswer(lua, result);
  };
}

export function fromFunction(lua: Stack, position: number): Replacement {
  return (result, search) => {
    lua.pushCopy(position);
    lua.api.lua_call(lua.state, search.pushCaptures(1), 1);
    return takeAnswer(lua, result);
  };
}

/** Pops what a table or a function has given for a match, and returns whether that was a text. */
function takeAnswer(lua: Stack, result: TextBuilder): boolean {
  const isText = lua.bytesAt(-1) !== 0;
  if (isText) result.addValue();
  else if (lua.booleanAt(-1)) lua.fail(`invalid replacement value (a ${lua.typeNameAt(-1)})`);
  else lua.pop();
  return isText;
}
