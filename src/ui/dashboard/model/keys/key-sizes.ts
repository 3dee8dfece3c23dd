/** The memory that the keys and branches of a tree take, and their order by it. Names identify them, so it outlasts a scan. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { KeyBranch, KeyEntry, KeyIndex } from '../../../../cluster/api/key-index.js';

/** The children of a branch in some order. */
export type Siblings = Pick<KeyBranch, 'children' | 'positionFor'>;

export class KeySizes {
  private readonly keys = new Map<BinaryString, number>();
  private readonly branches = new Map<BinaryString, number>();
  /** An order holds until its branch gains or loses a key. */
  private readonly orders = new WeakMap<KeyBranch, Siblings & { readonly count: number }>();

  /** A key for which the index has no room counts only for its branches. */
  add(index: KeyIndex, key: BinaryString, bytes: number): void {
    if (this.keys.has(key)) return;
    const path = index.pathTo(key);
    if (index.missing === 0 || path.at(-1)?.childFor(key) === key) this.keys.set(key, bytes);
    for (const { prefix } of path) this.branches.set(prefix, (this.branches.get(prefix) ?? 0) + bytes);
  }

  /** Undefined if it has appeared since. */
  of(entry: KeyEntry): number | undefined {
    return typeof entry === 'string' ? this.keys.get(entry) : this.branches.get(entry.prefix);
  }

  /** Children of the same size keep their natural order. */
  largestFirst(parent: KeyBranch): Siblings {
    const known = this.orders.get(parent);
    if (known?.count === parent.count) return known;
    const sorted = parent
      .children()
      .map((entry) => ({ entry, bytes: this.of(entry) ?? 0 }))
      .sort((one, other) => other.bytes - one.bytes)
      .map(({ entry }) => entry);
    const order = {
      count: parent.count,
      children: (start?: number, end?: number): readonly KeyEntry[] => sorted.slice(start, end),
      positionFor: (name: BinaryString): number => {
        const child = parent.childFor(name);
        return child === undefined ? 0 : sorted.indexOf(child);
      },
    };
    this.orders.set(parent, order);
    return order;
  }
}
