/** The character classes of patterns as tables. Section 5.4.1 of Lua's manual defines them, and Redis uses the C locale. */
import { countStep } from '../../../../base/progress/work-meter.js';

/** Has 1 at each byte that belongs to the set, and 0 at the others. Sets are shared, so none changes once it is built. */
export type ByteSet = Uint8Array;

const BYTE_COUNT = 256;

/** Each two characters are the first and the last byte of a range. */
const CLASS_RANGES: Readonly<Record<string, string>> = {
  a: 'AZaz',
  c: '\x00\x1f\x7f\x7f',
  d: '09',
  l: 'az',
  p: '!/:@[`{~',
  s: '\t\r  ',
  u: 'AZ',
  w: '09AZaz',
  x: '09AFaf',
  z: '\x00\x00',
};

export const ANY_BYTE: ByteSet = new Uint8Array(BYTE_COUNT).fill(1);

/** The ranges that `%` and this character stand for. */
function rangesAfterEscape(character: string): string {
  const ranges = CLASS_RANGES[character.toLowerCase()];
  if (ranges === undefined) return character + character;
  if (character in CLASS_RANGES) return ranges;
  // A capital letter means the gaps between the ranges.
  let gaps = '';
  let next = 0;
  for (let at = 0; at < ranges.length; at += 2) {
    if (ranges.charCodeAt(at) > next) gaps += String.fromCharCode(next, ranges.charCodeAt(at) - 1);
    next = ranges.charCodeAt(at + 1) + 1;
  }
  return gaps + String.fromCharCode(next, BYTE_COUNT - 1);
}

function paint(set: ByteSet, ranges: string, value: number): ByteSet {
  for (let at = 0; at < ranges.length; at += 2)
    set.fill(value, ranges.charCodeAt(at), ranges.charCodeAt(at + 1) + 1);
  return set;
}

/** An escaped character, a range, or a plain character. */
const MEMBER = /%(.)|(.)-(.)(?=.)|(.)(?=.)/gsy;

function bracketed(source: string): ByteSet {
  const isNegated = source[1] === '^';
  const set = new Uint8Array(BYTE_COUNT).fill(isNegated ? 1 : 0);
  // The closing bracket stays, because in Redis a `%` that is left over after a range escapes it.
  for (const [, escaped, first, last, plain = ''] of source.slice(isNegated ? 2 : 1).matchAll(MEMBER)) {
    countStep();
    const ranges = escaped === undefined ? (first ?? plain) + (last ?? plain) : rangesAfterEscape(escaped);
    paint(set, ranges, isNegated ? 0 : 1);
  }
  return set;
}

function built(source: string): ByteSet {
  if (source[0] === '[') return bracketed(source);
  const ranges = source[0] === '%' ? rangesAfterEscape(source.slice(1)) : source + source;
  return paint(new Uint8Array(BYTE_COUNT), ranges, 1);
}

/** Patterns that are made from data are new each time, but their classes are not. */
const knownSets = new Map<string, ByteSet>();
const KNOWN_SETS_MAX = 1024;
/** V8 copies so short a slice. A longer one would keep its whole pattern alive. */
const KNOWN_SOURCE_BYTES_MAX = 12;

/** `source` is one whole class, such as `a`, `.`, `%d` or `[^%s,]`. */
export function byteSetOf(source: string): ByteSet {
  if (source === '.') return ANY_BYTE;
  if (source.length > KNOWN_SOURCE_BYTES_MAX) return built(source);
  if (knownSets.size > KNOWN_SETS_MAX) knownSets.clear();
  const set = knownSets.get(source) ?? built(source);
  knownSets.set(source, set);
  return set;
}
