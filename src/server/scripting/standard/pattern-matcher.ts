/**
 * Matches Lua's patterns as `lstrlib.c` of Lua 5.1 does, but reports its progress. A pattern can backtrack for years, and no hook
 * interrupts the original. Both strings are read in place, and a pattern ends at its first zero byte.
 */
import { countStep } from '../../../base/progress/work-meter.js';
import { outOfStack, PATTERN_NESTING_MAX } from '../limits.js';
import type { Pointer } from '../machine/c-api.js';
import type { Stack } from '../machine/stack.js';

export const NO_MATCH = 0;
export const PERCENT = 0x25;
export const CARET = 0x5e;
export const DIGIT_0 = 0x30;
export const DIGIT_9 = 0x39;
const DOLLAR = 0x24;
const OPEN_CAPTURE = 0x28;
const CLOSE_CAPTURE = 0x29;
const ASTERISK = 0x2a;
const PLUS = 0x2b;
const MINUS = 0x2d;
const DOT = 0x2e;
const QUESTION_MARK = 0x3f;
const OPEN_SET = 0x5b;
const CLOSE_SET = 0x5d;
const LETTER_B = 0x62;
const LETTER_F = 0x66;

const CAPTURES_MAX = 32;
/** These two stand in for the length of a capture. */
const UNFINISHED = -1;
const POSITION = -2;
const BYTES_PER_STEP = 64;

/** The first and last characters of the ranges of each class. */
const CLASSES: Readonly<Record<string, readonly string[]>> = {
  ...{ a: ['az', 'AZ'], c: ['\0\x1f', '\x7f\x7f'], d: ['09'], l: ['az'], p: ['!/', ':@', '[`', '{~'] },
  ...{ s: ['\t\r', '  '], u: ['AZ'], w: ['az', 'AZ', '09'], x: ['09', 'af', 'AF'], z: ['\0\0'] },
};

/** For the letter of each class, a 1 for each of its bytes. An uppercase letter has the complement. */
const MEMBERS: readonly (Uint8Array | null)[] = Array.from({ length: 256 }, (_, code) => {
  const letter = String.fromCharCode(code);
  const ranges = CLASSES[letter.toLowerCase()];
  if (ranges === undefined) return null;
  const inside = Number(letter in CLASSES);
  const members = new Uint8Array(256).fill(1 - inside);
  for (const range of ranges) members.fill(inside, range.charCodeAt(0), range.charCodeAt(1) + 1);
  return members;
});

/** Whether a byte matches a percent sign followed by `letter`. */
function isInClass(byte: number, letter: number): boolean {
  const members = MEMBERS[letter] as Uint8Array | null;
  return members === null ? byte === letter : members[byte] === 1;
}

/** All matchers share these, so captures must be read before Lua runs again. */
const captureStarts = new Int32Array(CAPTURES_MAX);
const captureLengths = new Int32Array(CAPTURES_MAX);

export class PatternMatcher {
  private bytes: Uint8Array;
  private captureCount = 0;
  private uncountedBytes = 0;

  /** The subject is the string from `start` up to `end`. */
  constructor(
    private readonly lua: Stack,
    readonly start: Pointer,
    readonly end: Pointer,
  ) {
    this.bytes = lua.machine.bytes;
  }

  /** The end of a match that begins at `at`, or `NO_MATCH`. */
  matchAt(at: Pointer, pattern: Pointer): Pointer {
    this.bytes = this.lua.machine.bytes;
    this.captureCount = 0;
    return this.match(at, pattern, 0);
  }

  /** Returns how many values it has pushed. Without captures, it pushes the whole match unless `from` is `NO_MATCH`. */
  pushCaptures(from: Pointer, to: Pointer): number {
    const count = this.captureCount || Number(from !== NO_MATCH);
    if (count > 1 && !this.lua.reserve(count)) this.lua.fail('stack overflow (too many captures)');
    for (let index = 0; index < count; index += 1) this.pushCapture(index, from, to);
    return count;
  }

  pushCapture(index: number, from: Pointer, to: Pointer): void {
    const { lua } = this;
    const start = captureStarts[index] as Pointer;
    const length = captureLengths[index] as number;
    if (index >= this.captureCount) {
      if (index > 0) lua.fail('invalid capture index');
      lua.pushRange(from, to - from);
    } else if (length === UNFINISHED) lua.fail('unfinished capture');
    else if (length === POSITION) lua.pushNumber(start - this.start + 1);
    else lua.pushRange(start, length);
  }

  private match(from: Pointer, pattern: Pointer, depth: number): Pointer {
    if (depth > PATTERN_NESTING_MAX) throw outOfStack();
    const { bytes } = this;
    for (let at = from, item = pattern; at !== NO_MATCH; ) {
      const first = bytes[item] as number;
      const second = bytes[item + 1] as number;
      this.count(1);
      if (first === 0) return at;
      if (first === OPEN_CAPTURE) return this.openCapture(at, item + 1, depth + 1);
      if (first === CLOSE_CAPTURE) return this.closeCapture(at, item + 1, depth + 1);
      if (first === DOLLAR && second === 0) return at === this.end ? at : NO_MATCH;
      if (first === PERCENT && isSpecial(second)) {
        at = this.matchSpecial(at, item);
        item = this.specialEnd(item);
        continue;
      }
      const next = this.itemEnd(item);
      if (isRepetition(bytes[next] as number)) return this.repeat(at, item, next, depth + 1);
      at = this.matchesItem(at, item, next) ? at + 1 : NO_MATCH;
      item = next;
    }
    return NO_MATCH;
  }

  /** Matches an item with the sign of repetition at `sign`, and the rest of the pattern. */
  private repeat(from: Pointer, item: Pointer, sign: Pointer, depth: number): Pointer {
    const kind = this.bytes[sign];
    let at = from;
    if (kind === MINUS) {
      for (; ; at += 1) {
        const end = this.match(at, sign + 1, depth);
        if (end !== NO_MATCH || !this.matchesItem(at, item, sign)) return end;
      }
    }
    const last = kind === QUESTION_MARK ? from + 1 : this.end;
    for (; at < last && this.matchesItem(at, item, sign); at += 1) this.count(1);
    for (const first = kind === PLUS ? from + 1 : from; at >= first; at -= 1) {
      const end = this.match(at, sign + 1, depth);
      if (end !== NO_MATCH) return end;
    }
    return NO_MATCH;
  }

  private openCapture(at: Pointer, rest: Pointer, depth: number): Pointer {
    if (this.captureCount >= CAPTURES_MAX) this.lua.fail('too many captures');
    const isPosition = this.bytes[rest] === CLOSE_CAPTURE;
    captureStarts[this.captureCount] = at;
    captureLengths[this.captureCount] = isPosition ? POSITION : UNFINISHED;
    this.captureCount += 1;
    const end = this.match(at, isPosition ? rest + 1 : rest, depth);
    if (end === NO_MATCH) this.captureCount -= 1;
    return end;
  }

  private closeCapture(at: Pointer, rest: Pointer, depth: number): Pointer {
    let index = this.captureCount - 1;
    while (index >= 0 && captureLengths[index] !== UNFINISHED) index -= 1;
    if (index < 0) this.lua.fail('invalid pattern capture');
    captureLengths[index] = at - (captureStarts[index] as Pointer);
    const end = this.match(at, rest, depth);
    if (end === NO_MATCH) captureLengths[index] = UNFINISHED;
    return end;
  }

  private matchSpecial(at: Pointer, item: Pointer): Pointer {
    const letter = this.bytes[item + 1] as number;
    if (letter === LETTER_B) return this.matchBalanced(at, item + 2);
    return letter === LETTER_F
      ? this.matchFrontier(at, item + 2)
      : this.matchCapture(at, letter - DIGIT_0 - 1);
  }

  private specialEnd(item: Pointer): Pointer {
    const letter = this.bytes[item + 1];
    if (letter === LETTER_B) return item + 4;
    return letter === LETTER_F ? this.itemEnd(item + 2) : item + 2;
  }

  private matchBalanced(from: Pointer, pair: Pointer): Pointer {
    const { bytes } = this;
    const opening = bytes[pair];
    const closing = bytes[pair + 1];
    if (opening === 0 || closing === 0) this.lua.fail('unbalanced pattern');
    if (bytes[from] !== opening) return NO_MATCH;
    for (let at = from + 1, openCount = 1; at < this.end; at += 1) {
      this.count(1);
      if (bytes[at] === closing) openCount -= 1;
      else if (bytes[at] === opening) openCount += 1;
      if (openCount === 0) return at + 1;
    }
    return NO_MATCH;
  }

  private matchFrontier(at: Pointer, set: Pointer): Pointer {
    const { bytes } = this;
    if (bytes[set] !== OPEN_SET) this.lua.fail("missing '[' after '%f' in pattern");
    const closing = this.itemEnd(set) - 1;
    const wasInSet = this.isInSet(at === this.start ? 0 : (bytes[at - 1] as number), set, closing);
    return !wasInSet && this.isInSet(bytes[at] as number, set, closing) ? at : NO_MATCH;
  }

  private matchCapture(at: Pointer, index: number): Pointer {
    const { bytes } = this;
    if (index < 0 || index >= this.captureCount || captureLengths[index] === UNFINISHED)
      this.lua.fail('invalid capture index');
    const start = captureStarts[index] as Pointer;
    const length = captureLengths[index] as number;
    if (length === POSITION || length > this.end - at) return NO_MATCH;
    this.count(length);
    for (let offset = 0; offset < length; offset += 1)
      if (bytes[start + offset] !== bytes[at + offset]) return NO_MATCH;
    return at + length;
  }

  /** An item matches one byte. It is a character, a class or a set. */
  private itemEnd(item: Pointer): Pointer {
    const { bytes } = this;
    if (bytes[item] === OPEN_SET) return this.setEnd(item);
    if (bytes[item] !== PERCENT) return item + 1;
    return bytes[item + 1] === 0 ? this.lua.fail("malformed pattern (ends with '%')") : item + 2;
  }

  private setEnd(set: Pointer): Pointer {
    const { bytes } = this;
    let at = bytes[set + 1] === CARET ? set + 2 : set + 1;
    do {
      if (bytes[at] === 0) this.lua.fail("malformed pattern (missing ']')");
      at += bytes[at] === PERCENT && bytes[at + 1] !== 0 ? 2 : 1;
    } while (bytes[at] !== CLOSE_SET);
    this.count(at - set);
    return at + 1;
  }

  private matchesItem(at: Pointer, item: Pointer, itemEnd: Pointer): boolean {
    if (at >= this.end) return false;
    const { bytes } = this;
    const byte = bytes[at] as number;
    const first = bytes[item];
    if (first === PERCENT) return isInClass(byte, bytes[item + 1] as number);
    return first === OPEN_SET ? this.isInSet(byte, item, itemEnd - 1) : first === byte || first === DOT;
  }

  private isInSet(byte: number, set: Pointer, closing: Pointer): boolean {
    const { bytes } = this;
    const isNegated = bytes[set + 1] === CARET;
    let isListed = false;
    this.count(closing - set);
    for (let at = isNegated ? set + 2 : set + 1; at < closing && !isListed; at += 1) {
      const first = bytes[at] as number;
      if (first === PERCENT) {
        at += 1;
        isListed = isInClass(byte, bytes[at] as number);
      } else if (bytes[at + 1] === MINUS && at + 2 < closing) {
        at += 2;
        isListed = first <= byte && byte <= (bytes[at] as number);
      } else isListed = first === byte;
    }
    return isListed !== isNegated;
  }

  private count(byteCount: number): void {
    this.uncountedBytes += byteCount;
    if (this.uncountedBytes < BYTES_PER_STEP) return;
    countStep(Math.trunc(this.uncountedBytes / BYTES_PER_STEP));
    this.uncountedBytes = 0;
  }
}

/** Whether a percent sign with this letter means a balanced pair, a frontier or an earlier capture. */
function isSpecial(letter: number): boolean {
  return letter === LETTER_B || letter === LETTER_F || (letter >= DIGIT_0 && letter <= DIGIT_9);
}

function isRepetition(sign: number): boolean {
  return sign === ASTERISK || sign === PLUS || sign === MINUS || sign === QUESTION_MARK;
}
