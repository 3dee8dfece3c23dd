/**
 * Patterns of KEYS and SCAN: `*`, `?`, `[a-z]`, `[^a]`, and `\` to escape a character. Redis's peculiarities
 * are kept: an unclosed class extends to the end of the pattern, a range may end with `]`, bytes compare as
 * signed, and only the empty pattern matches the empty text.
 *
 * Asterisks cut a pattern into segments of fixed length. The first must begin the text and the last must end it. The others are
 * searched from left to right without backtracking, so the time grows with the text, not with the product of text and pattern.
 */
import { PATTERN_PREFIX_BYTES_MAX, PATTERN_REST_BYTES_MAX, PATTERN_SEARCH_LENGTH_MAX } from './limits.js';
import { type BinaryString, ErrorReply } from './reply.js';

const ASTERISK = 42;
const MINUS = 45;
const QUESTION_MARK = 63;
const OPENING_BRACKET = 91;
const BACKSLASH = 92;
const CLOSING_BRACKET = 93;
const CARET = 94;
const BYTE_VALUES = 256;
const WORD_BITS = 32;

const TOO_LONG = new ErrorReply(
  `ERR a pattern may have at most ${PATTERN_PREFIX_BYTES_MAX} bytes before its first wildcard, and ${PATTERN_REST_BYTES_MAX} from there on; use a shorter one`,
);
const SEARCH_TOO_LONG = new ErrorReply(
  `ERR between two asterisks, a part of a pattern with ? or [ may match at most ${PATTERN_SEARCH_LENGTH_MAX} bytes; use a shorter one`,
);

/** Whether a text matches. */
export type Glob = (text: BinaryString) => boolean;

/** Matches one byte: that very byte, or any that has a 1 in the table. */
type Element = number | Uint8Array;
type Segment = readonly Element[];

/** Returns the position after the first occurrence between `from` and `to`, or -1. */
type Search = (text: BinaryString, from: number, to: number) => number;

const ANY_BYTE = new Uint8Array(BYTE_VALUES).fill(1);

/** Null, or the error if matching the pattern could keep a node busy for long. */
export function checkPattern(pattern: BinaryString): ErrorReply | null {
  const prefixBytes = firstWildcardIn(pattern.slice(0, PATTERN_PREFIX_BYTES_MAX + 1));
  const restBytes = pattern.length - prefixBytes;
  if (prefixBytes > PATTERN_PREFIX_BYTES_MAX || restBytes > PATTERN_REST_BYTES_MAX) return TOO_LONG;
  if (restBytes <= PATTERN_SEARCH_LENGTH_MAX) return null;
  const isSlow = (segment: Segment): boolean =>
    segment.length > PATTERN_SEARCH_LENGTH_MAX && !isLiteral(segment);
  return segmentsOf(pattern.slice(prefixBytes)).slice(1, -1).some(isSlow) ? SEARCH_TOO_LONG : null;
}

/** Compile a pattern once for all the texts of a command. */
export function compileGlob(pattern: BinaryString): Glob {
  const [first = [], ...middle] = segmentsOf(pattern);
  const last = middle.pop();
  if (last === undefined) return (text) => text.length === first.length && isAt(first, text, 0);
  const lengthMin = middle.reduce((sum, { length }) => sum + length, first.length + last.length);
  // A search needs tables, and most texts fail before it.
  const searches: Search[] = [];
  return (text) => {
    if (text.length === 0 || text.length < lengthMin) return false;
    const end = text.length - last.length;
    if (!isAt(first, text, 0) || !isAt(last, text, end)) return false;
    let position = first.length;
    for (let at = 0; at < middle.length && position !== -1; at += 1) {
      const search = searches[at] ?? searchFor(middle[at] ?? []);
      searches[at] = search;
      position = search(text, position, end);
    }
    return position !== -1;
  };
}

/** The text with which all matches of the pattern begin. */
export function literalPrefixOf(pattern: BinaryString): BinaryString {
  return pattern.slice(0, firstWildcardIn(pattern)).replaceAll(/\\(.)/gs, '$1');
}

function firstWildcardIn(pattern: BinaryString): number {
  for (let at = 0; at < pattern.length; at += 1) {
    const code = pattern.charCodeAt(at);
    if (code === ASTERISK || code === QUESTION_MARK || code === OPENING_BRACKET) return at;
    if (code === BACKSLASH) at += 1;
  }
  return pattern.length;
}

/** Only the first and the last segment may be empty. */
function segmentsOf(pattern: BinaryString): Segment[] {
  let segment: Element[] = [];
  const segments = [segment];
  for (let at = 0; at < pattern.length; at += 1) {
    const code = pattern.charCodeAt(at);
    if (code === ASTERISK) {
      if (segment.length === 0 && segments.length > 1) continue;
      segment = [];
      segments.push(segment);
    } else if (code === QUESTION_MARK) segment.push(ANY_BYTE);
    else if (code === OPENING_BRACKET) {
      const { end, table } = parseClass(pattern, at + 1);
      segment.push(table);
      at = end;
    } else {
      if (code === BACKSLASH && at + 1 < pattern.length) at += 1;
      segment.push(pattern.charCodeAt(at));
    }
  }
  return segments;
}

/** `from` is the position after the opening bracket, and `end` that of the closing one. */
function parseClass(pattern: BinaryString, from: number): { table: Uint8Array; end: number } {
  const isNegated = pattern.charCodeAt(from) === CARET;
  const listed = isNegated ? 0 : 1;
  const table = new Uint8Array(BYTE_VALUES).fill(1 - listed);
  let at = isNegated ? from + 1 : from;
  while (at < pattern.length && pattern.charCodeAt(at) !== CLOSING_BRACKET) {
    const code = pattern.charCodeAt(at);
    const left = pattern.length - at;
    if (code === BACKSLASH && left >= 2) {
      table[pattern.charCodeAt(at + 1)] = listed;
      at += 2;
    } else if (left >= 3 && pattern.charCodeAt(at + 1) === MINUS) {
      const ends = [signed(code), signed(pattern.charCodeAt(at + 2))];
      const highest = Math.max(...ends);
      for (let byte = Math.min(...ends); byte <= highest; byte += 1) table[byte & 0xff] = listed;
      at += 3;
    } else {
      table[code] = listed;
      at += 1;
    }
  }
  return { table, end: at };
}

function signed(byte: number): number {
  return byte < 128 ? byte : byte - 256;
}

function isLiteral(segment: Segment): boolean {
  return segment.every((element) => typeof element === 'number');
}

function accepts(element: Element | undefined, byte: number): boolean {
  return typeof element === 'number' ? element === byte : element?.[byte] === 1;
}

function isAt(segment: Segment, text: BinaryString, position: number): boolean {
  for (let at = 0; at < segment.length; at += 1) {
    if (!accepts(segment[at], text.charCodeAt(position + at))) return false;
  }
  return true;
}

function searchFor(segment: Segment): Search {
  return isLiteral(segment) ? literalSearch(segment) : wildcardSearch(segment);
}

/** The algorithm of Knuth, Morris and Pratt. */
function literalSearch(segment: Segment): Search {
  // By the number of matched bytes: how many of them still match if the next one does not.
  const fallbacks = [0, 0];
  const extend = (matched: number, byte: Element | undefined): number => {
    let kept = matched;
    while (kept > 0 && segment[kept] !== byte) kept = fallbacks[kept] ?? 0;
    return segment[kept] === byte ? kept + 1 : 0;
  };
  for (let at = 1; at < segment.length; at += 1) fallbacks.push(extend(fallbacks[at] ?? 0, segment[at]));
  return (text, from, to) => {
    let matched = 0;
    for (let at = from; at < to; at += 1) {
      matched = extend(matched, text.charCodeAt(at));
      if (matched === segment.length) return at + 1;
    }
    return -1;
  };
}

/** The shift-and algorithm: bit n of the state says that the first n + 1 elements match the bytes up to here. */
function wildcardSearch(segment: Segment): Search {
  const words = Math.ceil(segment.length / WORD_BITS);
  const masks = new Int32Array(BYTE_VALUES * words);
  for (const [at, element] of segment.entries()) {
    for (let byte = 0; byte < BYTE_VALUES; byte += 1) {
      const place = byte * words + Math.floor(at / WORD_BITS);
      if (accepts(element, byte)) masks[place] = (masks[place] ?? 0) | (1 << (at % WORD_BITS));
    }
  }
  const lastBit = 1 << ((segment.length - 1) % WORD_BITS);
  const state = new Int32Array(words);
  return (text, from, to) => {
    state.fill(0);
    for (let at = from; at < to; at += 1) {
      const row = text.charCodeAt(at) * words;
      let carry = 1;
      for (let word = 0; word < words; word += 1) {
        const bits = state[word] ?? 0;
        state[word] = ((bits << 1) | carry) & (masks[row + word] ?? 0);
        carry = bits >>> (WORD_BITS - 1);
      }
      if (((state[words - 1] ?? 0) & lastBit) !== 0) return at + 1;
    }
    return -1;
  };
}

/** For keys and elements, where Redis lets a lone asterisk match the empty name, too. */
export function compileNameGlob(pattern: BinaryString): Glob {
  return pattern === '*' ? () => true : compileGlob(pattern);
}
