/**
 * Runs a compiled pattern on a string in Lua's memory. One loop passes the items. A repetition that could also take another length
 * leaves a choice on a stack, and after a mismatch the loop resumes from the latest choice. All positions are addresses.
 */
import { countBytes, reportProgress } from '../../../../base/progress/work-meter.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { Pointer } from '../../machine/c-api.js';
import type { Stack } from '../../machine/stack.js';
import type { TextBuilder } from '../../machine/text-builder.js';
import type { ByteSet } from './byte-sets.js';
import { BAD_CAPTURE_INDEX, compiled, type Item, Kind, type Pattern } from './compile.js';

/** In place of the number of a capture. */
export const WHOLE_MATCH = -1;

const NONE = -1;
const OPERATIONS_PER_COUNT = 4096;
/** A scan reports at each address that has none of these bits. */
const REPORT_MASK = 0xffff;

/** The end of the bytes of `set` that begin at `from`. With `wanted` 0, of the bytes outside it. */
function endOfRun(bytes: Uint8Array, set: ByteSet, wanted: number, from: Pointer, limit: Pointer): Pointer {
  let at = from;
  for (; at < limit && set[bytes[at] as number] === wanted; at += 1) {
    if ((at & REPORT_MASK) === 0) reportProgress();
  }
  return at;
}

/** A search of the string at an index of the stack. */
export function searchIn(lua: Stack, index: number, pattern: BinaryString): Search {
  const start = lua.bytesAt(index);
  return new Search(lua, compiled(pattern), start, start + lua.lengthAt(index));
}

export class Search {
  /** Where the latest match begins and ends. */
  start: Pointer = 0;
  end: Pointer = 0;
  /** Those of the captures. A resumed attempt passes the later bounds again, so none has to be undone. */
  private readonly bounds: Pointer[] = [];
  /** Three numbers for each choice: the index of its item, where the repetition ends now, and its farthest other end. */
  private readonly choices: number[] = [];
  /** The work that has not been counted yet. */
  private operations = 0;

  constructor(
    readonly lua: Stack,
    private readonly pattern: Pattern,
    readonly subjectStart: Pointer,
    readonly subjectEnd: Pointer,
  ) {}

  get captureCount(): number {
    return this.pattern.captures.length;
  }

  /** Where to look for the match after the latest one. After an empty match, that is a byte later. */
  get nextStart(): Pointer {
    return Math.max(this.end, this.start + 1);
  }

  /** Looks for the first match that begins at `from`, or unless it is anchored, later. */
  find(from: Pointer, isAnchored: boolean): boolean {
    const { bytes } = this.lua.machine;
    const firstBytes = isAnchored ? null : this.pattern.firstBytes;
    const last = isAnchored ? from : this.subjectEnd;
    let start = from;
    let end = NONE;
    for (; start <= last; start += 1) {
      if (firstBytes !== null) start = endOfRun(bytes, firstBytes, 0, start, last);
      end = this.attempt(bytes, start);
      if (end !== NONE) break;
    }
    countBytes(this.operations + start - from);
    this.operations = 0;
    this.start = start;
    this.end = end;
    return end !== NONE;
  }

  /** Pushes a capture of the latest match. In a pattern without captures, the whole match stands for the first. */
  pushCapture(capture: number): void {
    const { bounds, lua } = this;
    const type = this.pattern.captures[capture];
    const start = bounds[2 * capture] as Pointer;
    if (type === 'text') lua.pushRange(start, (bounds[2 * capture + 1] as Pointer) - start);
    else if (type === 'position') lua.pushNumber(start - this.subjectStart + 1);
    else if (type === 'unfinished') lua.fail('unfinished capture');
    else if (capture === 0) lua.pushRange(this.start, this.end - this.start);
    else lua.fail(BAD_CAPTURE_INDEX);
  }

  /** Like `pushCapture`, but a text goes straight to the result, without becoming a string of its own. */
  copyCapture(capture: number, result: TextBuilder): void {
    const { bounds } = this;
    if (capture === WHOLE_MATCH) result.addRange(this.start, this.end);
    else if (this.pattern.captures[capture] === 'text')
      result.addRange(bounds[2 * capture] as Pointer, bounds[2 * capture + 1] as Pointer);
    else {
      this.pushCapture(capture);
      result.addValue();
    }
  }

  /** Returns how many values it has pushed. */
  pushCaptures(countMin: number): number {
    const count = Math.max(countMin, this.captureCount);
    if (count > 1 && !this.lua.reserve(count)) this.lua.fail('stack overflow (too many captures)');
    for (let capture = 0; capture < count; capture += 1) this.pushCapture(capture);
    return count;
  }

  /** The end of the match that begins at `start`. */
  private attempt(bytes: Uint8Array, start: Pointer): Pointer {
    const { choices, subjectEnd } = this;
    const { items } = this.pattern;
    let depth = 0;
    let at = start;
    for (let index = 0; index < items.length; index += 1) {
      this.count(1);
      const item = items[index] as Item;
      if (item.kind === Kind.One) {
        at = at < subjectEnd && item.set[bytes[at] as number] === 1 ? at + 1 : NONE;
      } else if (item.kind === Kind.Greedy || item.kind === Kind.Lazy) {
        let farthest = subjectEnd;
        if (item.kind === Kind.Greedy) {
          farthest = at + item.first;
          const end = endOfRun(bytes, item.set, 1, at, Math.min(subjectEnd, at + item.second));
          this.count(end - at);
          at = end < farthest ? NONE : end;
        }
        if (at !== NONE && at !== farthest) {
          choices[depth] = index;
          choices[depth + 1] = at;
          choices[depth + 2] = farthest;
          depth += 3;
        }
      } else at = this.pass(bytes, item, at);

      while (at === NONE) {
        if (depth === 0) return NONE;
        index = choices[depth - 3] as number;
        at = this.nextEnd(bytes, index, choices[depth - 2] as Pointer, choices[depth - 1] as Pointer);
        if (at === NONE) depth -= 3;
        else choices[depth - 2] = at;
      }
    }
    return at;
  }

  /** Where a repetition may end after `tried`. It passes over ends at which the following byte would not match. */
  private nextEnd(bytes: Uint8Array, index: number, tried: Pointer, farthest: Pointer): Pointer {
    const { items } = this.pattern;
    const { kind, set } = items[index] as Item;
    let following = index + 1;
    while (items[following]?.kind === Kind.Bound) following += 1;
    const needed = items[following]?.kind === Kind.One ? (items[following] as Item).set : null;
    for (let at = tried; at !== farthest;) {
      this.count(1);
      if (kind === Kind.Greedy) at -= 1;
      else if (set[bytes[at] as number] === 1) at += 1;
      else break;
      if (needed === null || needed[bytes[at] as number] === 1) return at;
    }
    return NONE;
  }

  /** The position after an item that leaves no choice. */
  private pass(bytes: Uint8Array, item: Item, at: Pointer): Pointer {
    switch (item.kind) {
      case Kind.Bound:
        this.bounds[item.first] = at;
        return at;
      case Kind.End:
        return at === this.subjectEnd ? at : NONE;
      case Kind.Frontier: {
        // Outside the subject, all bytes count as zero.
        const before = at > this.subjectStart ? (bytes[at - 1] as number) : 0;
        const after = at < this.subjectEnd ? (bytes[at] as number) : 0;
        return item.set[before] === 0 && item.set[after] === 1 ? at : NONE;
      }
      case Kind.Again:
        return this.passAgain(bytes, item.first, at);
      case Kind.Balanced:
        return this.passBalanced(bytes, item, at);
      default:
        return this.lua.fail(this.pattern.mistake);
    }
  }

  private passAgain(bytes: Uint8Array, capture: number, at: Pointer): Pointer {
    const start = this.bounds[2 * capture] as Pointer;
    const length = (this.bounds[2 * capture + 1] as Pointer) - start;
    if (at + length > this.subjectEnd) return NONE;
    for (let offset = 0; offset < length; offset += 1) {
      this.count(1);
      if (bytes[start + offset] !== bytes[at + offset]) return NONE;
    }
    return at + length;
  }

  private passBalanced(bytes: Uint8Array, { first: opening, second: closing }: Item, from: Pointer): Pointer {
    if (bytes[from] !== opening) return NONE;
    let unclosed = 1;
    let at = from + 1;
    for (; unclosed > 0 && at < this.subjectEnd; at += 1) {
      this.count(1);
      if (bytes[at] === closing) unclosed -= 1;
      else if (bytes[at] === opening) unclosed += 1;
    }
    return unclosed === 0 ? at : NONE;
  }

  private count(operations: number): void {
    this.operations += operations;
    if (this.operations < OPERATIONS_PER_COUNT) return;
    countBytes(this.operations);
    this.operations = 0;
  }
}
