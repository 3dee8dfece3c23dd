/** The rows of the tree of keys. They are kept as runs of siblings, so a screen costs the same however many keys are open. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import {
  entryName,
  type KeyBranch,
  type KeyEntry,
  type KeyIndex,
} from '../../../../cluster/api/key-index.js';
import type { KeySizes, Siblings } from './key-sizes.js';

export interface TreeRow {
  readonly entry: KeyEntry;
  readonly parent: KeyBranch;
  readonly depth: number;
  readonly isOpen: boolean;
}

/** Identifies a row from one scan to the next. A key may have the name of a branch. */
export interface RowName {
  readonly name: BinaryString;
  readonly isBranch: boolean;
}

/** The children of `parent` from `start` up to `end`, of which the first is in row `top`. */
interface Run {
  readonly parent: KeyBranch;
  readonly depth: number;
  readonly start: number;
  readonly end: number;
  readonly top: number;
}

export function rowName(entry: KeyEntry): RowName {
  return { name: entryName(entry), isBranch: typeof entry !== 'string' };
}

/** Valid until the index changes. */
export class TreeRows {
  length = 0;
  private readonly runs: Run[] = [];
  private readonly open: ReadonlySet<KeyEntry>;

  /** All branches on the way to the `revealed` names are open. With `sizes`, the largest siblings come first. */
  constructor(
    private readonly index: KeyIndex,
    revealed: readonly BinaryString[],
    private readonly sizes: KeySizes | null = null,
  ) {
    this.open = new Set(['', ...revealed].flatMap((name) => index.pathTo(name)));
    this.addRuns(index.root, 0);
  }

  slice(from: number, to: number): readonly TreeRow[] {
    return this.runs
      .filter(({ top }) => top < to)
      .flatMap(({ depth, end, parent, start, top }) =>
        this.siblings(parent)
          .children(start + Math.max(0, from - top), Math.min(end, start + to - top))
          .map((entry) => ({ entry, parent, depth, isOpen: this.open.has(entry) })),
      );
  }

  /** The row with this name, or else the closed branch that has it, or else a neighbour. */
  positionOf({ isBranch, name }: RowName): number {
    const parent =
      this.index
        .pathTo(name)
        .findLast((branch) => this.open.has(branch) && !(isBranch && branch.prefix === name)) ??
      this.index.root;
    const child = Math.min(this.siblings(parent).positionFor(name), parent.size - 1);
    const run = this.runs.find((one) => one.parent === parent && child < one.end);
    return run === undefined ? 0 : Math.max(0, run.top + child - run.start);
  }

  private siblings(parent: KeyBranch): Siblings {
    return this.sizes?.largestFirst(parent) ?? parent;
  }

  private addRuns(parent: KeyBranch, depth: number): void {
    let start = 0;
    const addUpTo = (end: number): void => {
      this.runs.push({ parent, depth, start, end, top: this.length });
      this.length += end - start;
      start = end;
    };
    const openChildren = [...this.open]
      .filter((entry): entry is KeyBranch => parent.childFor(entryName(entry)) === entry)
      .map((branch) => ({ branch, position: this.siblings(parent).positionFor(branch.prefix) }))
      .sort((one, other) => one.position - other.position);
    for (const { branch, position } of openChildren) {
      addUpTo(position + 1);
      this.addRuns(branch, depth + 1);
    }
    addUpTo(parent.size);
  }
}
