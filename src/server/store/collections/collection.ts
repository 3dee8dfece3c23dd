/**
 * The structure behind hashes, lists, sets, sorted sets and streams: a sequence of keys with values, in a counted
 * B+tree that is copied on write. Entries are addressed by rank or, if the caller keeps them sorted, by key. Ranges
 * exclude their end, and are cut to the entries that exist.
 */
import { copyBytes } from '../../../base/bytes/copy-bytes.js';
import { PayloadReader } from '../../../base/bytes/payload-reader.js';
import { countStep } from '../../../base/progress/work-meter.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import type { ByteRange } from '../keyspace/key-bytes.js';
import { Branch, type TreeNode } from './branch.js';
import { checkEntry, countEntries, entryBytes } from './entry.js';
import { type Owner, PAGE_BYTES, Page, type Visit } from './page.js';

/** Accounts for the spare room in pages and for the objects of the tree. */
const MEMORY_PER_BYTE = 1.25;
const EMPTY_MEMORY_BYTES = 400;

export type ReadonlyCollection = Readonly<
  Omit<Collection, 'appendPacked' | 'insertAt' | 'setAt' | 'removeRange' | 'removeRanks' | 'set' | 'delete'>
>;

export class Collection {
  /** How the type arranges its entries: 0 to 255. */
  layout = 0;
  private owner: Owner = {};
  private root: TreeNode = new Page(this.owner, true);

  /** Copies what `pack` has made. Throws MalformedBytesError for anything else. */
  static unpack(packed: BinaryString): Collection {
    const reader = new PayloadReader(Buffer.from(packed, 'latin1'));
    const collection = new Collection();
    collection.layout = reader.readByte();
    collection.appendFrom(reader);
    return collection;
  }

  /** Like `unpack`, but faster, for at most a page that this process has packed or checked. */
  static unpackTrusted({ bytes, start, length }: ByteRange): Collection {
    const collection = new Collection();
    const end = start + length;
    collection.layout = bytes[start] as number;
    collection.root.first.load(bytes, start + 1, end, countEntries(bytes as Buffer, start + 1, end));
    return collection;
  }

  /** For finding what two collections share: see `splices.ts`. */
  get tree(): TreeNode {
    return this.root;
  }

  get size(): number {
    return this.root.size;
  }

  /** The length of what `pack` returns, with the layout byte. */
  get packedBytes(): number {
    return 1 + this.root.byteLength;
  }

  /** An estimate that depends on the entries alone, so it is the same on all replicas. */
  get memoryBytes(): number {
    return EMPTY_MEMORY_BYTES + Math.ceil(MEMORY_PER_BYTE * this.root.byteLength);
  }

  keyAt(rank: number): BinaryString {
    countStep();
    checkRank(rank, this.size);
    return this.root.keyAt(rank);
  }

  valueAt(rank: number): BinaryString {
    countStep();
    checkRank(rank, this.size);
    return this.root.valueAt(rank);
  }

  /** With `only`, it visits just the entries with that key, and makes no texts of the others. */
  forEach(start: number, end: number, visit: Visit, only?: BinaryString): void {
    const from = Math.max(start, 0);
    const to = Math.min(end, this.size);
    if (from < to) this.root.walk(from, to, 0, visit, only);
  }

  /** Visits the ranks from `end - 1` down to `start`. */
  forEachBackward(start: number, end: number, visit: Visit, only?: BinaryString): void {
    const from = Math.max(start, 0);
    const to = Math.min(end, this.size);
    if (from < to) this.root.walkBackward(from, to, 0, visit, only);
  }

  /** The first rank that has the key, or -1. Takes linear time, and needs no order. */
  indexOf(key: BinaryString): number {
    return this.root.indexOf(key);
  }

  /** The number of smaller keys. */
  rankOf(key: BinaryString): number {
    countStep();
    const found = this.root.search(key);
    return found < 0 ? ~found : found;
  }

  /** The rank of a key among sorted keys, or a negative number if it is missing. */
  find(key: BinaryString): number {
    countStep();
    return this.root.search(key);
  }

  get(key: BinaryString): BinaryString | null {
    countStep();
    const found = this.root.search(key);
    return found < 0 ? null : this.root.valueAt(found);
  }

  /** The layout byte, then the entries. */
  pack(): BinaryString {
    const { root } = this;
    const bytes = root instanceof Page ? root.bytes : Buffer.concat([...entriesOf(root)]);
    return String.fromCharCode(this.layout) + bytes.toString('latin1', 0, root.byteLength);
  }

  /** Like `pack`, without making a text. */
  packInto(target: Uint8Array, offset: number): void {
    const { root } = this;
    target[offset] = this.layout;
    if (root instanceof Page) copyBytes(root.bytes, 0, root.byteLength, target, offset + 1);
    else target.set(Buffer.concat([...entriesOf(root)]), offset + 1);
  }

  /** The packed entries as they are now, whatever changes later. Replicas may cut them between different entries. */
  pieces(): Iterable<Uint8Array> {
    return entriesOf(this.fork().root);
  }

  /** An independent copy, in constant time. Neither collection owns the nodes that they share. */
  fork(): Collection {
    this.owner = {};
    const fork = new Collection();
    fork.layout = this.layout;
    fork.root = this.root;
    return fork;
  }

  /** Appends a copy of any number of whole entries. Throws MalformedBytesError for anything else. */
  appendPacked(piece: Uint8Array): void {
    this.appendFrom(new PayloadReader(piece));
  }

  insertAt(rank: number, key: BinaryString, value: BinaryString): void {
    checkRank(rank, this.size + 1);
    this.put(rank, 0, key, value);
  }

  setAt(rank: number, value: BinaryString): void {
    checkRank(rank, this.size);
    if (!this.root.overwrite(this.owner, rank, value)) this.put(rank, 1, this.root.keyAt(rank), value);
  }

  removeRange(start: number, end: number): void {
    const from = Math.max(start, 0);
    const to = Math.min(end, this.size);
    if (to - from === this.size) this.root = new Page(this.owner, true);
    else if (from < to) this.setRoot(this.root.remove(this.owner, from, to));
  }

  /** The ranks are ascending and different. Neighbors are removed together. */
  removeRanks(ranks: readonly number[]): void {
    for (let last = ranks.length - 1, first = last; last >= 0; first -= 1) {
      const start = ranks[first] as number;
      if (first > 0 && ranks[first - 1] === start - 1) continue;
      this.removeRange(start, start + last - first + 1);
      last = first - 1;
    }
  }

  /** Returns whether the key is new. */
  set(key: BinaryString, value: BinaryString): boolean {
    countStep();
    const found = this.root.search(key);
    if (found < 0) this.put(~found, 0, key, value);
    else if (!this.root.overwrite(this.owner, found, value)) this.put(found, 1, key, value);
    return found < 0;
  }

  /** Returns whether the key existed. */
  delete(key: BinaryString): boolean {
    countStep();
    const found = this.root.search(key);
    if (found >= 0) this.removeRange(found, found + 1);
    return found >= 0;
  }

  private put(rank: number, replaced: 0 | 1, key: BinaryString, value: BinaryString): void {
    const byteLength = entryBytes(key.length, value.length);
    this.setRoot(this.root.put(rank, { owner: this.owner, key, value, byteLength, replaced }));
  }

  private appendFrom(reader: PayloadReader): void {
    const { bytes } = reader;
    let start = reader.position;
    let size = 0;
    for (let end = start; end < bytes.length; end = reader.position, size += 1) {
      checkEntry(reader);
      if (size === 0 || reader.position - start <= PAGE_BYTES) continue;
      this.appendPage(bytes, start, end, size);
      start = end;
      size = 0;
    }
    if (size > 0) this.appendPage(bytes, start, bytes.length, size);
  }

  private appendPage(bytes: Uint8Array, start: number, end: number, size: number): void {
    const page = new Page(this.owner, this.size === 0).load(bytes, start, end, size);
    this.setRoot(this.root.append(this.owner, page));
  }

  private setRoot(nodes: TreeNode | TreeNode[]): void {
    countStep();
    let root = Array.isArray(nodes) ? new Branch(this.owner, nodes) : nodes;
    while (root instanceof Branch && root.children.length === 1) root = root.child(0);
    this.root = root;
  }
}

function* entriesOf(root: TreeNode): Iterable<Uint8Array> {
  for (const page of root.pages()) yield page.entries;
}

function checkRank(rank: number, limit: number): void {
  if (!(rank >= 0 && rank < limit)) throw new RangeError(`rank ${rank} is outside the collection`);
}
