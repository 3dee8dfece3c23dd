/**
 * A list of entries that grows at its end and is cut at both ends. Only the newest entries are kept as
 * objects. A log is long, and the garbage collector would have to copy, mark and keep an object for each
 * entry. Older entries are packed into blocks and turned back into objects when read, which is rare. Indexes
 * are consecutive.
 */
import { type EntryKind, LogEntry, type LogIndex, type Term } from './types.js';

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
    return this.blocks[Math.floor(place / BLOCK_ENTRIES)]?.dataBytes[place % BLOCK_ENTRIES] ?? 0;
  }

  private get packedCount(): number {
    return this.blocks.length * BLOCK_ENTRIES;
  }
}

/** Consecutive entries, stored without an object for each. */
class PackedBlock {
  private readonly firstIndex: LogIndex;
  private readonly terms = new Float64Array(BLOCK_ENTRIES);
  private readonly kinds = new Uint8Array(BLOCK_ENTRIES);
  /** Many entries share the same buffer. */
  private readonly bytes: Uint8Array[] = [];
  readonly dataBytes = new Uint32Array(BLOCK_ENTRIES);
  private readonly starts = new Uint32Array(BLOCK_ENTRIES);
  private readonly ends = new Uint32Array(BLOCK_ENTRIES);

  /** `entries` must fill exactly one block. */
  constructor(entries: readonly LogEntry[]) {
    this.firstIndex = entries[0]?.index ?? 0;
    for (const [at, entry] of entries.entries()) {
      this.terms[at] = entry.term;
      this.kinds[at] = entry.kind;
      this.bytes.push(entry.bytes);
      this.dataBytes[at] = entry.dataBytes;
      this.starts[at] = entry.start;
      this.ends[at] = entry.end;
    }
  }

  at(position: number): LogEntry | null {
    const bytes = this.bytes[position];
    if (bytes === undefined) return null;
    return new LogEntry(
      this.firstIndex + position,
      this.terms[position] as Term,
      this.kinds[position] as EntryKind,
      bytes,
      this.dataBytes[position],
      this.starts[position],
      this.ends[position],
    );
  }

  entries(): LogEntry[] {
    return this.bytes.map((_, position) => this.at(position) as LogEntry);
  }
}
