/** The names that a scan has found, as a radix tree of their segments, in bounded memory. Completion and the tree of keys use it. */
import type { BinaryString } from '../../base/resp/reply.js';
import { compareNaturally } from '../../base/text/natural-order.js';

export const DEFAULT_SEPARATOR = ':';
/** Enough for about 150,000 short names. */
const BYTES_MAX = 32 * 1024 * 1024;
/** Estimates of what an entry takes besides its name. */
const KEY_BYTES = 150;
const BRANCH_BYTES = 300;
/** Crowded branches get only this share of the memory, so that a million keys of one kind do not hide the others. */
const CROWDED_SHARE = 0.75;
const CROWDED_CHILDREN = 1000;

/** A whole key, if no other one has its segment, or else a branch. */
export type KeyEntry = BinaryString | KeyBranch;

export class KeyBranch {
  /** The keys that begin with the prefix, including those that had no room. */
  count = 0;
  /** Those of them that had no room, and that no deeper branch counts. */
  missing = 0;
  private readonly entries = new Map<BinaryString, KeyEntry>();
  /** Segments are sorted only when someone looks at them. */
  private sorted: readonly BinaryString[] = [];
  private unsorted: BinaryString[] = [];

  /** `prefix` has all whole segments that the keys share. That of the root is empty. */
  constructor(
    readonly prefix: BinaryString,
    readonly separator: BinaryString,
  ) {}

  /** The number of children. */
  get size(): number {
    return this.entries.size;
  }

  /** In natural order. */
  children(start = 0, end = this.size): readonly KeyEntry[] {
    return this.segments()
      .slice(start, end)
      .flatMap((segment) => this.entries.get(segment) ?? []);
  }

  /** In no order, which costs no sorting. */
  unorderedChildren(): Iterable<KeyEntry> {
    return this.entries.values();
  }

  /** The child that has the same next segment as the name. */
  childFor(name: BinaryString): KeyEntry | undefined {
    return this.entries.get(this.segmentOf(name));
  }

  /** Where that child is among the children, or would be. */
  positionFor(name: BinaryString): number {
    return lowerBound(this.segments(), this.segmentOf(name));
  }

  put(entry: KeyEntry): void {
    const { size } = this;
    const segment = this.segmentOf(entryName(entry));
    this.entries.set(segment, entry);
    if (this.size > size) this.unsorted.push(segment);
  }

  removeChildFor(name: BinaryString): void {
    this.sorted = this.segments().toSpliced(this.positionFor(name), 1);
    this.entries.delete(this.segmentOf(name));
  }

  private segmentOf(name: BinaryString): BinaryString {
    const { length } = this.prefix;
    const at = name.indexOf(this.separator, length);
    return name.slice(length, at < 0 ? name.length : at + this.separator.length);
  }

  private segments(): readonly BinaryString[] {
    if (this.unsorted.length === 0) return this.sorted;
    const merged: BinaryString[] = [];
    let taken = 0;
    for (const segment of this.unsorted.sort(compareNaturally)) {
      for (const end = lowerBound(this.sorted, segment); taken < end; taken += 1)
        merged.push(this.sorted[taken] ?? '');
      merged.push(segment);
    }
    this.sorted = merged.concat(this.sorted.slice(taken));
    this.unsorted = [];
    return this.sorted;
  }
}

export class KeyIndex {
  readonly root: KeyBranch;
  /** Whether the scan has reached its end. */
  isComplete = false;
  /** How many keys were only counted, for lack of room. If a scan repeats one of them, it counts twice. */
  missing = 0;
  /** The bytes with which all keys begin, including the missing ones. They may end within a character. */
  sharedPrefix: BinaryString = '';
  private bytes = 0;

  constructor(
    separator: BinaryString = DEFAULT_SEPARATOR,
    private readonly bytesMax = BYTES_MAX,
  ) {
    this.root = new KeyBranch('', separator);
  }

  get count(): number {
    return this.root.count;
  }

  /** Adds the pages of a scan. An aborted signal ends it after a page, and leaves the index incomplete. */
  async fill(pages: AsyncIterable<readonly BinaryString[]>, signal?: AbortSignal): Promise<void> {
    for await (const page of pages) {
      for (const key of page) this.add(key);
      if (signal?.aborted) return;
    }
    this.isComplete = true;
  }

  add(key: BinaryString): void {
    const path = this.pathTo(key);
    const parent = path.at(-1) ?? this.root;
    const neighbour = parent.childFor(key);
    if (neighbour === key) return;
    this.sharedPrefix = this.count === 0 ? key : commonStart(this.sharedPrefix, key);
    for (const branch of path) branch.count += 1;
    const bytes = this.bytes + key.length + KEY_BYTES + (neighbour === undefined ? 0 : BRANCH_BYTES);
    const isCrowded = path.some(
      (branch) => branch.size >= CROWDED_CHILDREN && (branch === parent || branch !== this.root),
    );
    if (bytes > this.bytesMax * (isCrowded ? CROWDED_SHARE : 1)) {
      parent.missing += 1;
      this.missing += 1;
      return;
    }
    this.bytes = bytes;
    parent.put(neighbour === undefined ? key : fork(neighbour, key, parent.separator));
  }

  /** Removes a key or a whole branch, and the branches that become empty. That makes no room for others. */
  remove(name: BinaryString, isBranch: boolean): void {
    const path = this.pathTo(name).filter(({ prefix }) => !isBranch || prefix !== name);
    const entry = path.at(-1)?.childFor(name);
    if (entry === undefined || entryName(entry) !== name) return;
    for (const branch of path) branch.count -= typeof entry === 'string' ? 1 : entry.count;
    (path.findLast(({ count }) => count > 0) ?? this.root).removeChildFor(name);
  }

  /** The branches whose prefix begins the name, from the root down. */
  pathTo(name: BinaryString): readonly KeyBranch[] {
    const path = [this.root];
    let next = this.root.childFor(name);
    while (next instanceof KeyBranch && name.startsWith(next.prefix)) {
      path.push(next);
      next = next.childFor(name);
    }
    return path;
  }

  /** The keys and branches with which the prefix can go on, in natural order. */
  children(prefix: BinaryString): readonly KeyEntry[] {
    const parent = this.pathTo(prefix).at(-1) ?? this.root;
    return parent.children().filter((entry) => entryName(entry).startsWith(prefix));
  }
}

export function entryName(entry: KeyEntry): BinaryString {
  return typeof entry === 'string' ? entry : entry.prefix;
}

function fork(neighbour: KeyEntry, key: BinaryString, separator: BinaryString): KeyBranch {
  const shared = commonStart(entryName(neighbour), key);
  // Segments are cut from the left, which matters where `::` divides `a:::b`.
  const rest = shared.split(separator).at(-1) ?? '';
  const branch = new KeyBranch(shared.slice(0, shared.length - rest.length), separator);
  branch.count = 1 + (typeof neighbour === 'string' ? 1 : neighbour.count);
  branch.put(neighbour);
  branch.put(key);
  return branch;
}

function commonStart(one: BinaryString, other: BinaryString): BinaryString {
  let length = 0;
  while (length < one.length && one[length] === other[length]) length += 1;
  return one.slice(0, length);
}

/** The first position whose text does not come before the wanted one. */
function lowerBound(sorted: readonly BinaryString[], wanted: BinaryString): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compareNaturally(sorted[middle] ?? '', wanted) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
