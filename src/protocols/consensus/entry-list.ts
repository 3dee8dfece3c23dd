/**
 * A list of entries that grows at its end and is cut at both ends. Only the newest entries are kept as
 * objects. A log is long, and the garbage collector would have to copy, mark and keep an object for each
 * entry. Older entries are packed into blocks and turned back into objects when read, which is rare. Indexes
 * are consecutive.
 */
import { asInteger } from '../../base/bytes/integers.js';
import { EntryKind, LogEntry, type LogIndex, type Term } from './types.js';

const BLOCK_ENTRIES = 1024;

export class EntryList {
  private readonly blocks: PackedBlock[] = [];
  /** The newest entries, which follow the blocks. */
  private recent: LogEntry[] = [];
  /** The number of entries at the front that are dropped but still stored; less than one block. */
  private dropped = 0;
  /** Of all entries that are not dropped. */
  private bytes = 0;

  get length(): number {
    return this.packedCount + this.recent.length - this.dropped;
  }

  get last(): LogEntry | null {
    return this.get(this.length - 1);
  }

  /** The entry at `position`, counted from 0, or null. */
  get(position: number): LogEntry | null {
    if (position < 0) return null;
    const place = position + this.dropped;
    const { packedCount } = this;
    if (place >= packedCount) return this.recent[place - packedCount] ?? null;
    return this.blocks[Math.floor(place / BLOCK_ENTRIES)]?.at(place % BLOCK_ENTRIES) ?? null;
  }

  *[Symbol.iterator](): Generator<LogEntry, void, undefined> {
    for (let position = 0; position < this.length; position += 1) {
      const entry = this.get(position);
      if (entry !== null) yield entry;
    }
  }

  /** The first entry of each term, and every configuration. It makes no objects for the others. */
  *termStartsAndConfigurations(): Generator<LogEntry, void, undefined> {
    const { blocks, dropped, packedCount, recent } = this;
    let lastTerm = -1;
    for (let place = dropped; place < packedCount + recent.length; place += 1) {
      const block = blocks[Math.floor(place / BLOCK_ENTRIES)];
      const entry = recent[Math.max(place - packedCount, 0)] as LogEntry;
      const term = block === undefined ? entry.term : block.termAt(place % BLOCK_ENTRIES);
      const kind = block === undefined ? entry.kind : block.kindAt(place % BLOCK_ENTRIES);
      if (term !== lastTerm || kind === EntryKind.Configuration) yield this.get(place - dropped) as LogEntry;
      lastTerm = term;
    }
  }

  /** A list of the same entries. Blocks never change, so both lists share them. */
  copy(): EntryList {
    const copy = new EntryList();
    for (const block of this.blocks) copy.blocks.push(block);
    copy.recent = [...this.recent];
    copy.dropped = this.dropped;
    copy.bytes = this.bytes;
    return copy;
  }

  /** The entries from position `from` up to but not including `to`. All of them must exist. */
  slice(from: number, to: number): readonly LogEntry[] {
    const shift = this.dropped - this.packedCount;
    if (from + shift >= 0) return this.recent.slice(from + shift, to + shift);
    const entries: LogEntry[] = [];
    for (let position = from; position < to; position += 1) {
      const entry = this.get(position);
      if (entry !== null) entries.push(entry);
    }
    return entries;
  }

  push(entry: LogEntry): void {
    this.recent.push(entry);
    this.bytes += entry.dataBytes;
    if (this.recent.length < 2 * BLOCK_ENTRIES) return;
    this.blocks.push(new PackedBlock(this.recent.splice(0, BLOCK_ENTRIES)));
  }

  /** Keeps only the first `length` entries. */
  truncate(length: number): void {
    for (let position = length; position < this.length; position += 1) this.bytes -= this.bytesAt(position);
    const end = length + this.dropped;
    while (end < this.packedCount) {
      this.recent = this.blocks.pop()?.entries() ?? [];
    }
    this.recent.length = end - this.packedCount;
  }

  /** How many of the first entries to drop, at most `countMax`, so that the others have `bytesMax` bytes of data. */
  countBeyond(bytesMax: number, countMax: number): number {
    let left = this.bytes;
    let count = 0;
    while (left > bytesMax && count < countMax) {
      left -= this.bytesAt(count);
      count += 1;
    }
    return count;
  }

  dropFirst(count: number): void {
    for (let position = 0; position < count; position += 1) this.bytes -= this.bytesAt(position);
    this.dropped += count;
    while (this.blocks.length > 0 && this.dropped >= BLOCK_ENTRIES) {
      this.blocks.shift();
      this.dropped -= BLOCK_ENTRIES;
    }
    if (this.blocks.length > 0) return;
    this.recent.splice(0, this.dropped);
    this.dropped = 0;
  }

  /** The size of an entry's data. */
  private bytesAt(position: number): number {
    const place = position + this.dropped;
    const { packedCount } = this;
    if (place >= packedCount) return this.recent[place - packedCount]?.dataBytes ?? 0;
    return this.blocks[Math.floor(place / BLOCK_ENTRIES)]?.dataBytesAt(place % BLOCK_ENTRIES) ?? 0;
  }

  private get packedCount(): number {
    return this.blocks.length * BLOCK_ENTRIES;
  }
}

/** The numbers that a block keeps for each entry, by their place. */
const START = 0;
const END = 1;
const DATA_BYTES = 2;
const KIND = 3;
const NUMBERS = 4;

/** Consecutive entries, stored without an object for each. */
class PackedBlock {
  private readonly firstIndex: LogIndex;
  /** One number if all entries have the same term, as they nearly always do. */
  private readonly terms: Term | Float64Array;
  /** Many entries share the same buffer. */
  private readonly bytes: readonly Uint8Array[];
  private readonly numbers = new Uint32Array(NUMBERS * BLOCK_ENTRIES);

  /** `entries` must fill exactly one block. */
  constructor(entries: readonly LogEntry[]) {
    const { numbers } = this;
    const { index, term } = entries[0] as LogEntry;
    const bytes = new Array<Uint8Array>(BLOCK_ENTRIES);
    let hasOneTerm = true;
    for (let position = 0; position < BLOCK_ENTRIES; position += 1) {
      const entry = entries[position] as LogEntry;
      if (entry.term !== term) hasOneTerm = false;
      bytes[position] = entry.bytes;
      numbers[NUMBERS * position + START] = entry.start;
      numbers[NUMBERS * position + END] = entry.end;
      numbers[NUMBERS * position + DATA_BYTES] = entry.dataBytes;
      numbers[NUMBERS * position + KIND] = entry.kind;
    }
    this.firstIndex = index;
    this.terms = hasOneTerm ? term : Float64Array.from(entries, (entry) => entry.term);
    this.bytes = bytes;
  }

  termAt(position: number): Term {
    const { terms } = this;
    return typeof terms === 'number' ? terms : asInteger(terms[position] as Term);
  }

  kindAt(position: number): EntryKind {
    return this.numbers[NUMBERS * position + KIND] as EntryKind;
  }

  dataBytesAt(position: number): number {
    return this.numbers[NUMBERS * position + DATA_BYTES] as number;
  }

  at(position: number): LogEntry {
    return new LogEntry(
      this.firstIndex + position,
      this.termAt(position),
      this.kindAt(position),
      this.bytes[position] as Uint8Array,
      this.dataBytesAt(position),
      this.numbers[NUMBERS * position + START],
      this.numbers[NUMBERS * position + END],
    );
  }

  entries(): LogEntry[] {
    return this.bytes.map((_, position) => this.at(position));
  }
}
