/**
 * Turns the text of a pattern into a list of items. Patterns have no alternatives and repeat only single bytes, so every match passes
 * every item in order. The number of each capture is therefore known here, and so is every mistake.
 */
import { countBytes } from '../../../../base/progress/work-meter.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import { type Compiled, CompiledCache } from '../../compiled-cache.js';
import { MEMORY_BYTES_MAX, outOfMemory } from '../../limits.js';
import { ANY_BYTE, type ByteSet, byteSetOf } from './byte-sets.js';

export enum Kind {
  /** One byte of `set`. */
  One,
  /** From `first` to `second` bytes of `set`, as many as possible. */
  Greedy,
  /** Any number of bytes of `set`, as few as possible. */
  Lazy,
  /** Notes the position as the bound with the index `first`. Capture n has the bounds 2n and 2n + 1. */
  Bound,
  /** The text of the capture `first` again. */
  Again,
  /** From the byte `first` to the byte `second` that balances it. */
  Balanced,
  /** The place between a byte outside `set` and one in it. */
  Frontier,
  /** The end of the subject. */
  End,
  /** The pattern is malformed from here on. That is an error only for a match that gets so far. */
  Mistake,
}

/** All items have the same fields, so the loop that runs them sees one shape. */
export interface Item {
  readonly kind: Kind;
  readonly set: ByteSet;
  readonly first: number;
  readonly second: number;
}

export interface Pattern extends Compiled {
  readonly items: readonly Item[];
  readonly captures: readonly ('text' | 'position' | 'unfinished')[];
  /** A match begins with one of these bytes. Null if that is not known. */
  readonly firstBytes: ByteSet | null;
  /** The error for the item `Mistake`. */
  readonly mistake: string;
}

const CAPTURES_MAX = 32;
export const BAD_CAPTURE_INDEX = 'invalid capture index';

/** No string has so many bytes. */
const UNLIMITED = MEMORY_BYTES_MAX;
const ITEM_BYTES = 32;
const DISTINCT_ITEM_BYTES = 512;
const CACHE_BYTES_MAX = 4 * 1024 * 1024;

const itemOf = (kind: Kind, set = ANY_BYTE, first = 0, second = 0): Item => ({ kind, set, first, second });

const REPETITIONS = new Map<string | undefined, (set: ByteSet) => Item>([
  ['?', (set) => itemOf(Kind.Greedy, set, 0, 1)],
  ['*', (set) => itemOf(Kind.Greedy, set, 0, UNLIMITED)],
  ['+', (set) => itemOf(Kind.Greedy, set, 1, UNLIMITED)],
  ['-', (set) => itemOf(Kind.Lazy, set)],
]);

class Compiler {
  private readonly items: Item[] = [];
  private readonly captures: Pattern['captures'][number][] = [];
  /** By their source. A long pattern repeats few of them. */
  private readonly distinct = new Map<string, Item>();
  private mistake = '';
  /** Where the next item begins. */
  private at = 0;

  constructor(private readonly text: BinaryString) {}

  compile(): Pattern {
    const { captures, items, text } = this;
    let sizeBytes = 0;
    while (this.at < text.length && this.mistake === '') {
      const start = this.at;
      items.push(this.readItem());
      countBytes(this.at - start);
      sizeBytes = items.length * ITEM_BYTES + this.distinct.size * DISTINCT_ITEM_BYTES;
      if (sizeBytes > MEMORY_BYTES_MAX) throw outOfMemory();
    }
    const leading = items.find(({ kind }) => kind !== Kind.Bound);
    const takesByte = leading?.kind === Kind.One || (leading?.kind === Kind.Greedy && leading.first > 0);
    return { items, captures, firstBytes: takesByte ? leading.set : null, mistake: this.mistake, sizeBytes };
  }

  private readItem(): Item {
    const { at, text } = this;
    if (this.skip('(')) return this.openCapture();
    if (this.skip(')')) return this.closeCapture();
    if (at === text.length - 1 && this.skip('$')) return itemOf(Kind.End);
    if (this.skip('%b')) return this.readBalanced();
    if (this.skip('%f')) return this.readFrontier();
    const digit = text.charCodeAt(at + 1) - '0'.charCodeAt(0);
    return text[at] === '%' && digit >= 0 && digit <= 9 ? this.readAgain(digit - 1) : this.readBytes();
  }

  private skip(expected: string): boolean {
    const isThere = this.text.startsWith(expected, this.at);
    if (isThere) this.at += expected.length;
    return isThere;
  }

  private refuse(mistake: string): Item {
    this.mistake = mistake;
    return itemOf(Kind.Mistake);
  }

  /** The item whose source ends at `end`. */
  private shared(start: number, end: number, create: () => Item): Item {
    const source = this.text.slice(start, end);
    const item = this.distinct.get(source) ?? create();
    this.distinct.set(source, item);
    this.at = end;
    return item;
  }

  private openCapture(): Item {
    const capture = this.captures.length;
    if (capture === CAPTURES_MAX) return this.refuse('too many captures');
    this.captures.push(this.skip(')') ? 'position' : 'unfinished');
    return itemOf(Kind.Bound, ANY_BYTE, 2 * capture);
  }

  private closeCapture(): Item {
    const capture = this.captures.lastIndexOf('unfinished');
    if (capture < 0) return this.refuse('invalid pattern capture');
    this.captures[capture] = 'text';
    return itemOf(Kind.Bound, ANY_BYTE, 2 * capture + 1);
  }

  private readAgain(capture: number): Item {
    const { at } = this;
    const type = this.captures[capture] ?? 'unfinished';
    if (type === 'unfinished') return this.refuse(BAD_CAPTURE_INDEX);
    // No text equals a position.
    return this.shared(at, at + 2, () =>
      type === 'text' ? itemOf(Kind.Again, ANY_BYTE, capture) : itemOf(Kind.One, byteSetOf('[^%z%Z]')),
    );
  }

  private readBalanced(): Item {
    const { at, text } = this;
    if (at + 2 > text.length) return this.refuse('unbalanced pattern');
    return this.shared(at - 2, at + 2, () =>
      itemOf(Kind.Balanced, ANY_BYTE, text.charCodeAt(at), text.charCodeAt(at + 1)),
    );
  }

  private readFrontier(): Item {
    const { at, text } = this;
    if (text[at] !== '[') return this.refuse("missing '[' after '%f' in pattern");
    const end = this.endOfClass();
    if (end > text.length) return this.refuseClass();
    return this.shared(at - 2, end, () => itemOf(Kind.Frontier, byteSetOf(text.slice(at, end))));
  }

  /** A class, and the repetition after it if there is one. */
  private readBytes(): Item {
    const { at, text } = this;
    const end = this.endOfClass();
    if (end > text.length) return this.refuseClass();
    const repeated = REPETITIONS.get(text[end]);
    return this.shared(at, repeated === undefined ? end : end + 1, () => {
      const set = byteSetOf(text.slice(at, end));
      return repeated?.(set) ?? itemOf(Kind.One, set);
    });
  }

  /** Beyond the text if the class is incomplete. */
  private endOfClass(): number {
    const { at, text } = this;
    const after = (index: number): number => index + (text[index] === '%' ? 2 : 1);
    if (text[at] !== '[') return after(at);
    // A set is never empty, so its first member may be a bracket.
    let end = after(text[at + 1] === '^' ? at + 2 : at + 1);
    for (; end < text.length && text[end] !== ']'; end = after(end)) countBytes(1);
    return end + 1;
  }

  private refuseClass(): Item {
    return this.refuse(`malformed pattern (${this.text[this.at] === '[' ? "missing ']'" : "ends with '%'"})`);
  }
}

const cache = new CompiledCache<Pattern>(CACHE_BYTES_MAX);

/** A `^` at the start is a plain character here, as it is for `gmatch`. In Lua 5.1, a zero byte ends the pattern. */
export function compiled(text: BinaryString): Pattern {
  const known = cache.find(text);
  if (known !== undefined) return known;
  const zeroAt = text.indexOf('\0');
  return cache.keep(text, new Compiler(zeroAt < 0 ? text : text.slice(0, zeroAt)).compile());
}
