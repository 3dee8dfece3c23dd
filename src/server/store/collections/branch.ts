/**
 * An inner node of the tree. It counts the entries below it and holds no whole keys: a search compares with the first
 * entry of each child. Its methods mean the same as those of a page.
 */
import type { BinaryString } from '../../../base/resp/reply.js';
import { compareKey, prefixOf, readPrefix } from './entry.js';
import { type Owner, PAGE_BYTES, Page, type Put, type Visit } from './page.js';

const CHILDREN_MAX = 32;
/** Neighbors are joined only if that leaves room, or else one entry could split and join them again and again. */
const JOINED_FILL_MAX = 0.75;

export type TreeNode = Page | Branch;

export class Branch {
  size: number;
  byteLength: number;
  first: Page;
  /**
   * The size of each child, and the prefix of its first key. The children are rarely in the processor's caches, and with
   * these a search visits few of them.
   */
  private readonly sizes: number[];
  private readonly prefixes: number[];

  /** The children have the same height, and none is empty. */
  constructor(
    private readonly owner: Owner,
    readonly children: TreeNode[],
    /** A branch with the same children, which then need not be visited. */
    original?: Branch,
  ) {
    this.first = original?.first ?? this.child(0).first;
    this.sizes = original?.sizes.slice() ?? children.map(({ size }) => size);
    this.prefixes = original?.prefixes.slice() ?? children.map(firstPrefix);
    this.size = original?.size ?? sumOf(this.sizes);
    this.byteLength = original?.byteLength ?? sumOf(children.map(({ byteLength }) => byteLength));
  }

  get fill(): number {
    return this.children.length / CHILDREN_MAX;
  }

  child(index: number): TreeNode {
    return this.children[index] as TreeNode;
  }

  keyAt(rank: number): BinaryString {
    const { index, rest } = this.locate(rank);
    return this.child(index).keyAt(rest);
  }

  valueAt(rank: number): BinaryString {
    const { index, rest } = this.locate(rank);
    return this.child(index).valueAt(rest);
  }

  search(key: BinaryString, prefix: number = prefixOf(key)): number {
    const { prefixes, sizes } = this;
    let low = 0;
    for (let high = sizes.length - 1; low < high;) {
      const middle = (low + high + 1) >> 1;
      const known = prefixes[middle] as number;
      if (known === prefix ? compareKey(this.child(middle).first.bytes, 0, key) <= 0 : known < prefix)
        low = middle;
      else high = middle - 1;
    }
    let before = 0;
    for (let index = 0; index < low; index += 1) before += sizes[index] as number;
    const found = this.child(low).search(key, prefix);
    return found < 0 ? found - before : found + before;
  }

  indexOf(key: BinaryString): number {
    let before = 0;
    for (const child of this.children) {
      const found = child.indexOf(key);
      if (found >= 0) return before + found;
      before += child.size;
    }
    return -1;
  }

  walk(start: number, end: number, base: number, visit: Visit, only?: BinaryString): boolean {
    for (let index = 0, before = 0; before < end; index += 1) {
      const child = this.child(index);
      const from = Math.max(start - before, 0);
      const to = Math.min(end - before, child.size);
      if (from < to && !child.walk(from, to, base + before, visit, only)) return false;
      before += child.size;
    }
    return true;
  }

  walkBackward(start: number, end: number, base: number, visit: Visit, only?: BinaryString): boolean {
    for (let index = this.children.length - 1, before = this.size; before > start; index -= 1) {
      const child = this.child(index);
      before -= child.size;
      const from = Math.max(start - before, 0);
      const to = Math.min(end - before, child.size);
      if (from < to && !child.walkBackward(from, to, base + before, visit, only)) return false;
    }
    return true;
  }

  *pages(): Iterable<Page> {
    for (const child of this.children) yield* child.pages();
  }

  overwrite(owner: Owner, rank: number, value: BinaryString): boolean {
    const { index, rest } = this.locate(rank);
    return this.child(index).overwrite(owner, rest, value);
  }

  put(rank: number, put: Put): Branch | Branch[] {
    let { index, rest } = this.locate(rank);
    if (rest === 0 && index > 0 && put.replaced === 0) {
      // An entry between two pages goes to the earlier one while that has room.
      const previous = this.child(index - 1);
      if (previous instanceof Page && previous.byteLength + put.byteLength <= PAGE_BYTES) {
        index -= 1;
        rest = previous.size;
      }
    }
    const branch = this.ownedBy(put.owner);
    const replacement = branch.detach(index).put(rest, put);
    if (Array.isArray(replacement) || put.replaced === 1)
      return branch.attach(index, replacement).splitIfFull();
    // The usual case: the child has grown, so it need not be joined to a neighbor.
    branch.children[index] = replacement;
    branch.count(index);
    if (rest === 0) branch.prefixes[index] = firstPrefix(replacement);
    if (index === 0) branch.first = replacement.first;
    return branch;
  }

  append(owner: Owner, page: Page): Branch | Branch[] {
    const branch = this.ownedBy(owner);
    const index = this.children.length - 1;
    return branch.attach(index, branch.detach(index).append(owner, page)).splitIfFull();
  }

  remove(owner: Owner, start: number, end: number): Branch {
    const branch = this.ownedBy(owner);
    for (let left = end - start; left > 0;) {
      const { index, rest } = branch.locate(start);
      const child = branch.detach(index);
      const count = Math.min(left, child.size - rest);
      branch.attach(index, count === child.size ? [] : child.remove(owner, rest, rest + count));
      left -= count;
    }
    return branch;
  }

  join(owner: Owner, next: Branch): Branch {
    const branch = new Branch(owner, [...this.children, ...next.children]);
    branch.joinSparse(this.children.length, this.children.length);
    return branch;
  }

  /** The child that has a rank, and the rank within it. The end belongs to the last child. */
  private locate(rank: number): { index: number; rest: number } {
    const { sizes } = this;
    let index = sizes.length - 1;
    let rest = rank - (this.size - (sizes[index] as number));
    if (rest < 0) {
      for (index = 0, rest = rank; rest >= (sizes[index] as number); index += 1)
        rest -= sizes[index] as number;
    }
    return { index, rest };
  }

  private ownedBy(owner: Owner): Branch {
    return owner === this.owner ? this : new Branch(owner, this.children.slice(), this);
  }

  /** Leaves a child out of the totals until `attach` replaces it. */
  private detach(index: number): TreeNode {
    const child = this.child(index);
    this.size -= child.size;
    this.byteLength -= child.byteLength;
    return child;
  }

  private attach(index: number, replacement: TreeNode | TreeNode[]): this {
    const end = index + (Array.isArray(replacement) ? replacement.length : 1);
    if (Array.isArray(replacement)) this.replaceChildren(index, 1, replacement);
    else {
      this.children[index] = replacement;
      this.prefixes[index] = firstPrefix(replacement);
    }
    for (let at = index; at < end; at += 1) this.count(at);
    this.joinSparse(index, end);
    return this;
  }

  /** Adds a child to the totals. */
  private count(index: number): void {
    const { byteLength, size } = this.child(index);
    this.size += size;
    this.byteLength += byteLength;
    this.sizes[index] = size;
  }

  private replaceChildren(index: number, count: number, nodes: readonly TreeNode[]): void {
    this.children.splice(index, count, ...nodes);
    this.sizes.splice(index, count, ...nodes.map(({ size }) => size));
    this.prefixes.splice(index, count, ...nodes.map(firstPrefix));
  }

  /** Joins each child from `low` through `high` to the one before it, if the two are sparse. */
  private joinSparse(low: number, high: number): void {
    const { children, owner } = this;
    for (let index = Math.min(high, children.length - 1); index >= low && index > 0; index -= 1) {
      const left = this.child(index - 1);
      const right = this.child(index);
      if (left.fill + right.fill > JOINED_FILL_MAX) continue;
      const joined =
        left instanceof Page ? left.join(owner, right as Page) : left.join(owner, right as Branch);
      this.replaceChildren(index - 1, 2, [joined]);
    }
    this.first = this.child(0).first;
  }

  private splitIfFull(): Branch | Branch[] {
    const { children, owner } = this;
    if (children.length <= CHILDREN_MAX) return this;
    const middle = children.length >> 1;
    return [new Branch(owner, children.slice(0, middle)), new Branch(owner, children.slice(middle))];
  }
}

function firstPrefix(node: TreeNode): number {
  return readPrefix(node.first.bytes, 0);
}

function sumOf(numbers: readonly number[]): number {
  return numbers.reduce((sum, each) => sum + each, 0);
}
