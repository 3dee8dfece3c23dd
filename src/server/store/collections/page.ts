/** A leaf of the tree: consecutive entries in one buffer. An entry that is larger than a page has one to itself. */
import { copyBytes } from '../../../base/bytes/copy-bytes.js';
import { countStep } from '../../../base/progress/work-meter.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import {
  compareKey,
  hasKey,
  overwriteValue,
  prefixOf,
  readKey,
  readPrefix,
  readValue,
  skipEntries,
  writeEntry,
} from './entry.js';
import { releaseBuffer, takeBuffer } from './page-buffers.js';

const OFFSET_BITS = 12;
export const PAGE_BYTES = 1 << OFFSET_BITS;
const OFFSET_MASK = PAGE_BYTES - 1;
/** The least room to grow, so that few insertions need a new buffer, and the most that a page keeps. */
const SPARE_BYTES_MIN = 512;
const SPARE_BYTES_MAX = 1536;
/** A page of longer entries gets no room to grow, because the next one would hardly fit. */
const SHORT_ENTRY_BYTES_MAX = 768;
const POOLED_SPARE_BYTES = 128;
/** Node takes buffers of less than 4 KiB from its pool. */
const POOLED_BYTES_MAX = 4095 - POOLED_SPARE_BYTES;
/** To reach an entry, a search must pass all before it. Short steps pass few that it does not have to. */
const SEARCH_STEP_MAX = 12;
const NO_BYTES = Buffer.alloc(0);

/** Only its owner may change a node of the tree. Anyone else changes a copy. */
export type Owner = object;

/** Returns false to stop. It must not change the collection. */
export type Visit = (key: BinaryString, value: BinaryString, rank: number) => unknown;

/** An entry to write, and how many entries it replaces. */
export interface Put {
  readonly owner: Owner;
  readonly key: BinaryString;
  readonly value: BinaryString;
  readonly byteLength: number;
  readonly replaced: 0 | 1;
}

export class Page {
  bytes: Buffer = NO_BYTES;
  size = 0;
  byteLength = 0;
  /** The rank and offset of the entry found last, as one number. */
  private bookmark = 0;
  /**
   * Left by searches, so that later ones need not pass the entries before: pairs of a mark of the same form and the prefix
   * of its key, in ascending order.
   */
  private landmarks: number[] | null = null;

  /**
   * Most collections are unpacked for one command, so their first page uses Node's pool of buffers. Other pages live
   * long, and would keep whole pools from being freed.
   */
  constructor(
    private readonly owner: Owner,
    private readonly isPooled = false,
  ) {}

  get first(): Page {
    return this;
  }

  /** The share of the page that is in use. */
  get fill(): number {
    return this.byteLength / PAGE_BYTES;
  }

  get entries(): Buffer {
    return this.bytes.subarray(0, this.byteLength);
  }

  /** Fills a new page with a copy of `size` entries. */
  load(source: Uint8Array, start: number, end: number, size: number): this {
    this.size = size;
    this.byteLength = end - start;
    this.bytes = this.allocate();
    copyBytes(source, start, end, this.bytes, 0);
    return this;
  }

  keyAt(rank: number): BinaryString {
    return readKey(this.bytes, this.offsetOf(rank));
  }

  valueAt(rank: number): BinaryString {
    return readValue(this.bytes, this.offsetOf(rank));
  }

  /** The rank of a key among sorted keys, or the complement (~) of the rank that it would have. */
  search(key: BinaryString, prefix?: number): number {
    const { bytes, landmarks } = this;
    if (landmarks === null) return this.searchBetween(key, 0, this.size, 0);
    const wanted = prefix ?? prefixOf(key);
    let next = 0;
    for (let end = landmarks.length >> 1; next < end;) {
      const middle = (next + end) >> 1;
      const known = landmarks[2 * middle + 1] as number;
      const offset = (landmarks[2 * middle] as number) & OFFSET_MASK;
      if (known === wanted ? compareKey(bytes, offset, key) > 0 : known > wanted) end = middle;
      else next = middle + 1;
    }
    const start = next === 0 ? 0 : (landmarks[2 * next - 2] as number);
    const end = 2 * next === landmarks.length ? this.size : (landmarks[2 * next] as number) >> OFFSET_BITS;
    return this.searchBetween(key, start, end, 2 * next);
  }

  /** Searches from the mark `start` up to the rank `end`. New landmarks belong at `position`. */
  private searchBetween(key: BinaryString, start: number, end: number, position: number): number {
    const { bookmark, bytes } = this;
    let low = start >> OFFSET_BITS;
    let lowOffset = start & OFFSET_MASK;
    let high = end;
    const marked = bookmark >> OFFSET_BITS;
    if (marked > low && marked < high) {
      const order = compareKey(bytes, bookmark & OFFSET_MASK, key);
      if (order === 0) return marked;
      if (order > 0) high = marked;
      else {
        low = marked + 1;
        lowOffset = skipEntries(bytes, bookmark & OFFSET_MASK, 1);
      }
    } else this.mark(low, lowOffset);
    for (let next = position; low < high;) {
      const step = Math.min((high - low) >> 1, SEARCH_STEP_MAX);
      const middle = low + step;
      const offset = skipEntries(bytes, lowOffset, step);
      // A pooled page is usually searched only once.
      if (step === SEARCH_STEP_MAX && !this.isPooled) {
        const mark = (middle << OFFSET_BITS) | offset;
        this.landmarks = (this.landmarks ?? []).toSpliced(next, 0, mark, readPrefix(bytes, offset));
        next += 2;
      }
      const order = compareKey(bytes, offset, key);
      if (order > 0) high = middle;
      else {
        this.mark(middle, offset);
        if (order === 0) return middle;
        low = middle + 1;
        lowOffset = skipEntries(bytes, offset, 1);
      }
    }
    return ~low;
  }

  indexOf(key: BinaryString): number {
    const { bytes, size } = this;
    for (let rank = 0, offset = 0; rank < size; rank += 1, offset = skipEntries(bytes, offset, 1)) {
      if (!hasKey(bytes, offset, key)) continue;
      this.mark(rank, offset);
      return rank;
    }
    return -1;
  }

  /** `base` is the rank of this node in the collection. Returns false if the visitor has stopped. */
  walk(start: number, end: number, base: number, visit: Visit, only?: BinaryString): boolean {
    const { bytes } = this;
    let offset = this.offsetOf(start);
    for (let rank = start; rank < end; rank += 1, offset = skipEntries(bytes, offset, 1)) {
      countStep();
      if (only !== undefined && !hasKey(bytes, offset, only)) continue;
      if (visit(readKey(bytes, offset), readValue(bytes, offset), base + rank) === false) return false;
    }
    return true;
  }

  walkBackward(start: number, end: number, base: number, visit: Visit, only?: BinaryString): boolean {
    const { bytes } = this;
    const offsets: number[] = [];
    for (let at = this.offsetOf(start); offsets.length < end - start; at = skipEntries(bytes, at, 1)) {
      offsets.push(at);
    }
    for (let rank = end - 1; rank >= start; rank -= 1) {
      const offset = offsets[rank - start] as number;
      countStep();
      if (only !== undefined && !hasKey(bytes, offset, only)) continue;
      if (visit(readKey(bytes, offset), readValue(bytes, offset), base + rank) === false) return false;
    }
    return true;
  }

  *pages(): Iterable<Page> {
    if (this.size > 0) yield this;
  }

  /** Changes a value in place. Returns false unless it has the same length, and the page belongs to `owner`. */
  overwrite(owner: Owner, rank: number, value: BinaryString): boolean {
    return owner === this.owner && overwriteValue(this.bytes, this.offsetOf(rank), value);
  }

  /** Returns what takes the place of this page. */
  put(rank: number, put: Put): Page | Page[] {
    const { byteLength, replaced } = put;
    const from = this.offsetOf(rank);
    const to = skipEntries(this.bytes, from, replaced);
    const fits = this.byteLength - (to - from) + byteLength <= PAGE_BYTES;
    if (!fits && this.size > replaced) return this.split(rank, put);
    const page = this.splice(put.owner, from, to, byteLength, this.size + 1 - replaced);
    writeEntry(page.bytes, from, put.key, put.value);
    page.mark(rank, from);
    return page;
  }

  append(_owner: Owner, page: Page): Page | Page[] {
    return this.size === 0 ? page : [this, page];
  }

  /** At least one entry must remain. */
  remove(owner: Owner, start: number, end: number): Page {
    const from = this.offsetOf(start);
    return this.splice(owner, from, this.offsetOf(end), 0, this.size - (end - start));
  }

  join(owner: Owner, next: Page): Page {
    const end = this.byteLength;
    const page = this.splice(owner, end, end, next.byteLength, this.size + next.size);
    copyBytes(next.bytes, 0, next.byteLength, page.bytes, end);
    return page;
  }

  private split(rank: number, put: Put): Page[] {
    const { owner } = put;
    // An entry at either end starts a new page, so a collection that grows there has full pages.
    if (put.replaced === 0 && (rank === 0 || rank === this.size)) {
      const added = new Page(owner).put(0, put);
      return (rank === 0 ? [added, this] : [this, added]).flat();
    }
    const middle = this.size >> 1;
    const offset = this.offsetOf(middle);
    const left = new Page(owner).load(this.bytes, 0, offset, middle);
    const right = new Page(owner).load(this.bytes, offset, this.byteLength, this.size - middle);
    this.release(owner, this.bytes);
    return (rank < middle ? [left.put(rank, put), right] : [left, right.put(rank - middle, put)]).flat();
  }

  /** Replaces the bytes between two offsets with a gap, in this page or in a copy, which then has `size` entries. */
  private splice(owner: Owner, from: number, to: number, gapBytes: number, size: number): Page {
    const { bytes, byteLength } = this;
    const page = owner === this.owner ? this : new Page(owner, this.isPooled);
    if (page === this) this.moveLandmarks(from, to, size - this.size, gapBytes);
    page.size = size;
    page.byteLength = byteLength - (to - from) + gapBytes;
    page.bookmark = 0;
    const spareBytes = page.bytes.length - page.byteLength;
    if (spareBytes < 0 || spareBytes > SPARE_BYTES_MAX) {
      page.bytes = page.allocate();
      copyBytes(bytes, 0, from, page.bytes, 0);
      copyBytes(bytes, to, byteLength, page.bytes, from + gapBytes);
      this.release(owner, bytes);
    } else if (to < byteLength && from + gapBytes !== to) bytes.copyWithin(from + gapBytes, to, byteLength);
    return page;
  }

  /** The bytes between two offsets become a gap, and the number of entries changes by `added`. */
  private moveLandmarks(from: number, to: number, added: number, gapBytes: number): void {
    const { landmarks } = this;
    if (landmarks === null) return;
    const shift = added * PAGE_BYTES + gapBytes - (to - from);
    let kept = 0;
    for (let at = 0; at < landmarks.length; at += 2) {
      const mark = landmarks[at] as number;
      const offset = mark & OFFSET_MASK;
      if (offset >= from && offset < to) continue;
      landmarks[kept] = offset < from ? mark : mark + shift;
      landmarks[kept + 1] = landmarks[at + 1] as number;
      kept += 2;
    }
    if (kept < landmarks.length) landmarks.length = kept;
  }

  private allocate(): Buffer {
    const { byteLength, size } = this;
    if (this.isPooled && byteLength <= POOLED_BYTES_MAX)
      return Buffer.allocUnsafe(byteLength + POOLED_SPARE_BYTES);
    if (byteLength > size * SHORT_ENTRY_BYTES_MAX) return Buffer.allocUnsafeSlow(byteLength);
    return takeBuffer(Math.min(byteLength + SPARE_BYTES_MIN, PAGE_BYTES));
  }

  /** `owner` no longer needs these bytes of the page. Other collections may, unless the page is its own. */
  private release(owner: Owner, bytes: Buffer): void {
    if (owner === this.owner && !this.isPooled) releaseBuffer(bytes);
  }

  private offsetOf(rank: number): number {
    if (rank === this.size) return this.byteLength;
    const known = this.bookmark >> OFFSET_BITS <= rank ? this.bookmark : 0;
    const offset = skipEntries(this.bytes, known & OFFSET_MASK, rank - (known >> OFFSET_BITS));
    this.mark(rank, offset);
    return offset;
  }

  private mark(rank: number, offset: number): void {
    this.bookmark = (rank << OFFSET_BITS) | offset;
  }
}
