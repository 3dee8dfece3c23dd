/**
 * The recent changes of a store, for watchers that resume. Every write pays for it, watched or not, so changes are bytes
 * outside the heap, in blocks that are used again. A `LongString` is not copied, but counts with the memory that it keeps alive.
 */
import { CHANGE_TYPES, type ChangeType } from '../../../base/resp/changes.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { type ByteRange, copyRange } from '../keyspace/key-bytes.js';
import type { StringContent } from '../keyspace/key-record.js';
import { LongString } from '../keyspace/long-string.js';
import type { WatchedChange, WatchedCommit } from './change.js';

export const HISTORY_BYTES_MAX = 32 * 1024 * 1024;
/** The newest revision may take this many times the limit, so that the largest request does not end all watchers. */
const NEWEST_FACTOR = 3;
/** About what it takes to refer to a long string. */
const REFERENCE_BYTES = 128;
const BLOCK_BYTES_MIN = 1024;
const BLOCKS_MIN = 128;
/** Up to this length, copying bytes one by one beats the call into the runtime. */
const SHORT_BYTES_MAX = 48;

/** A change begins with its revision, and has its key and value after these fields. */
const TYPE_AT = 8;
const DATABASE_AT = 9;
const KEY_LENGTH_AT = 10;
const VALUE_LENGTH_AT = 14;
const HEAD_BYTES = 18;
const NO_VALUE = -1;
const PUT = CHANGE_TYPES.indexOf('put');

class Block {
  readonly view: DataView;
  length = 0;
  lastRevision = 0;
  next: Block | null = null;
  /** The values that are not in `bytes`, by the position of their key. */
  readonly strings = new Map<number, LongString>();
  stringBytes = 0;

  constructor(readonly bytes: Buffer) {
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }
}

export class ChangeRing {
  /** The changes of all revisions after `compacted`, up to and including `revision`, are here. */
  compacted = 0;
  revision = 0;
  private readonly listeners = new Set<() => void>();
  private first = new Block(Buffer.alloc(0));
  private last = this.first;
  private bytes = 0;
  /** The long strings that count with their whole length, by id. */
  private readonly counted = new Map<number, { readonly block: Block; readonly length: number }>();

  constructor(private readonly bytesMax = HISTORY_BYTES_MAX) {}

  /** Adds a change to the revision after `revision`. */
  add(type: ChangeType, database: number, key: BinaryString, value: StringContent | null): void {
    if (value instanceof LongString) {
      this.addLong(database, key, value);
      return;
    }
    const at = this.begin(CHANGE_TYPES.indexOf(type), database, key.length, value?.length ?? NO_VALUE);
    writeText(key, this.last.bytes, at);
    if (value !== null) writeText(value, this.last.bytes, at + key.length);
  }

  /** Like `add`, without making texts. */
  addPut(database: number, key: ByteRange, value: ByteRange): void {
    const at = this.begin(PUT, database, key.length, value.length);
    copyRange(key, this.last.bytes, at);
    copyRange(value, this.last.bytes, at + key.length);
  }

  /** Calls `listener` whenever `revision` has changed, until the returned function is called. */
  subscribe(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /** All changes of the next revision have been added. */
  advance(): void {
    this.revision += 1;
    if (this.listeners.size > 0) for (const listener of this.listeners) listener();
  }

  /** Continues after `revision`, whose changes and all before are unknown. */
  restart(revision: number): void {
    const empty = new Block(Buffer.alloc(0));
    this.last.next = empty;
    this.last.lastRevision = 0;
    this.first = empty;
    this.last = empty;
    this.bytes = 0;
    this.counted.clear();
    this.compacted = revision;
    this.revision = revision;
    if (this.listeners.size > 0) for (const listener of this.listeners) listener();
  }

  /** Reads the changes after `revision`. */
  cursor(revision: number): RingCursor {
    return new RingCursor(this, this.first, revision);
  }

  /** Of the strings that were made from one another, the newest counts whole, and the others with the pages that were replaced. */
  private addLong(database: number, key: BinaryString, value: LongString): void {
    const { id, length, origin } = value;
    if (this.counted.has(id)) this.countOnly(id, 0);
    else if (origin !== null) this.countOnly(origin.id, origin.replacedBytes);
    // Blocks are dropped whole, so none may stand for a large share of the history.
    if (this.last.stringBytes > this.bytesMax / BLOCKS_MIN) this.addBlock(BLOCK_BYTES_MIN);
    const at = this.begin(PUT, database, key.length, NO_VALUE);
    const block = this.last;
    writeText(key, block.bytes, at);
    block.strings.set(at, value.share());
    this.counted.set(id, { block, length });
    this.count(block, REFERENCE_BYTES + length);
    this.dropOldest(0);
  }

  private countOnly(id: number, bytes: number): void {
    const whole = this.counted.get(id);
    if (whole !== undefined) this.count(whole.block, bytes - whole.length);
    this.counted.delete(id);
  }

  private count(block: Block, bytes: number): void {
    block.stringBytes += bytes;
    this.bytes += bytes;
  }

  /** Returns where the key goes in the last block. */
  private begin(type: number, database: number, keyLength: number, valueLength: number): number {
    const length = HEAD_BYTES + keyLength + Math.max(valueLength, 0);
    if (this.last.length + length > this.last.bytes.length)
      this.addBlock(Math.max(length, this.usualBlockBytes));
    const { last } = this;
    const { length: at, view } = last;
    last.lastRevision = this.revision + 1;
    last.length = at + length;
    view.setFloat64(at, last.lastRevision, true);
    view.setUint8(at + TYPE_AT, type);
    view.setUint8(at + DATABASE_AT, database);
    view.setInt32(at + KEY_LENGTH_AT, keyLength, true);
    view.setInt32(at + VALUE_LENGTH_AT, valueLength, true);
    return at + HEAD_BYTES;
  }

  /** A block with long strings may be closed before it is full, so a small one follows it. */
  private get usualBlockBytes(): number {
    const wanted = this.last.strings.size > 0 ? 0 : this.bytes;
    return Math.min(Math.max(wanted, BLOCK_BYTES_MIN), Math.ceil(this.bytesMax / BLOCKS_MIN));
  }

  private addBlock(size: number): void {
    this.bytes += size;
    const block = new Block(this.dropOldest(size) ?? Buffer.allocUnsafeSlow(size));
    this.last.next = block;
    this.last = block;
  }

  /** Drops blocks until the rest fits. Returns the memory of one of them that has this size, or null. */
  private dropOldest(size: number): Buffer | null {
    let spare: Buffer | null = null;
    for (let { first } = this; first.next !== null; first = first.next) {
      if (this.bytes <= this.bytesMax * (first.lastRevision > this.revision ? NEWEST_FACTOR : 1)) break;
      if (first.bytes.length === size) spare = first.bytes;
      this.bytes -= first.bytes.length + first.stringBytes;
      for (const { id } of first.strings.values())
        if (this.counted.get(id)?.block === first) this.counted.delete(id);
      first.strings.clear();
      this.compacted = Math.max(this.compacted, first.lastRevision);
      this.first = first.next;
    }
    return spare;
  }
}

export class RingCursor {
  private at = 0;

  constructor(
    private readonly ring: ChangeRing,
    private block: Block,
    /** Everything up to this revision has been read. */
    public revision: number,
  ) {}

  /** Whether the next changes are gone. Do not read then. */
  get isCompacted(): boolean {
    return this.revision < this.ring.compacted;
  }

  get isAtEnd(): boolean {
    return this.revision >= this.ring.revision;
  }

  /** The next revision that has changes, or else the newest one. Use it before anything is added to the ring. */
  read(): WatchedCommit {
    const changes: WatchedChange[] = [];
    let { revision } = this.ring;
    for (let next = this.peek(); next <= revision; next = this.peek()) {
      const change = new StoredChange(this.block, this.at);
      this.at = change.end;
      if (next <= this.revision) continue;
      revision = next;
      changes.push(change);
    }
    this.revision = revision;
    return { revision, changes };
  }

  /** The revision of the next change; Infinity if there is none. Never reads a block that may have been used again. */
  private peek(): number {
    while (this.at === this.block.length || this.block.lastRevision <= this.revision) {
      if (this.block.next === null) {
        this.at = this.block.length;
        return Number.POSITIVE_INFINITY;
      }
      this.block = this.block.next;
      this.at = 0;
    }
    return this.block.view.getFloat64(this.at, true);
  }
}

/** Its value becomes a text only if someone watches the key. */
class StoredChange implements WatchedChange {
  readonly type: ChangeType;
  readonly database: number;
  readonly key: BinaryString | null;
  readonly end: number;
  private readonly bytes: Buffer;
  private readonly valueLength: number;
  private readonly long: LongString | undefined;

  constructor({ bytes, strings, view }: Block, at: number) {
    const keyEnd = at + HEAD_BYTES + view.getInt32(at + KEY_LENGTH_AT, true);
    this.type = CHANGE_TYPES[view.getUint8(at + TYPE_AT)] ?? 'put';
    this.database = view.getUint8(at + DATABASE_AT);
    const isOfAll = this.type === 'flush' || this.type === 'swap';
    this.key = isOfAll ? null : bytes.toString('latin1', at + HEAD_BYTES, keyEnd);
    this.bytes = bytes;
    this.long = strings.get(at + HEAD_BYTES);
    this.valueLength = view.getInt32(at + VALUE_LENGTH_AT, true);
    this.end = keyEnd + Math.max(this.valueLength, 0);
  }

  get value(): BinaryString | null {
    const { bytes, end, long, valueLength } = this;
    return valueLength === NO_VALUE
      ? (long?.slice(0) ?? null)
      : bytes.toString('latin1', end - valueLength, end);
  }
}

function writeText(text: BinaryString, target: Buffer, to: number): void {
  if (text.length > SHORT_BYTES_MAX) target.write(text, to, 'latin1');
  else for (let at = 0; at < text.length; at += 1) target[to + at] = text.charCodeAt(at);
}
