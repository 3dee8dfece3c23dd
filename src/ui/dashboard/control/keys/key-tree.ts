/** Which branches of the tree are open, and which row is selected. Both are kept by name, since keys come and go. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import { entryName } from '../../../../cluster/api/key-index.js';
import type { KeyFilter } from '../../model/keys/key-filter.js';
import { type RowName, rowName, type TreeRow, TreeRows } from '../../model/keys/tree-rows.js';
import { KeyScan, type KeySpace } from './key-scan.js';

export class KeyTree {
  readonly scan: KeyScan;
  /** Whether the largest siblings come first, once they are measured. */
  isBySize = false;
  private revealed: readonly BinaryString[] = [];
  private selection: RowName | null = null;
  /** Whether the user or the end of the first scan has fixed the selection. Until then, it is on the best match. */
  private isSettled = false;

  constructor(
    space: KeySpace,
    readonly filter: KeyFilter,
    private readonly onChange: () => void,
  ) {
    this.scan = new KeyScan(space, filter, () => {
      if (!this.isSettled) this.selectBestMatch();
      onChange();
    });
  }

  get row(): TreeRow | undefined {
    return this.screen(1).rows[0];
  }

  /** The screen of `height` rows that has the selected one, and the position of that in it. */
  screen(height: number): { readonly selected: number; readonly rows: readonly TreeRow[] } {
    const { position } = this;
    const selected = position % height;
    return { selected, rows: this.rows.slice(position - selected, position - selected + height) };
  }

  move(step: number): void {
    const { rows } = this;
    const position = Math.max(0, Math.min(this.position + step, rows.length - 1));
    const [row] = rows.slice(position, position + 1);
    if (row !== undefined) this.select(rowName(row.entry));
  }

  toStart(): void {
    this.move(Number.NEGATIVE_INFINITY);
  }

  toEnd(): void {
    this.move(Number.POSITIVE_INFINITY);
  }

  /** Goes to the top, where the largest is, also if that is not known yet. */
  toggleOrder(): void {
    this.isBySize = !this.isBySize;
    if (this.isBySize) this.selection = null;
    this.isSettled = true;
    this.onChange();
  }

  /** Opens the selected branch, or enters it if it is open. */
  expand(): void {
    const { row } = this;
    if (row === undefined || typeof row.entry === 'string') return;
    const selection = rowName(row.entry);
    if (row.isOpen) this.move(1);
    else {
      this.revealed = [...this.revealed, selection.name];
      this.select(selection);
    }
  }

  /** Closes the selected branch, or else the one around the selection. */
  collapse(): void {
    const { row } = this;
    if (row === undefined || (!row.isOpen && row.depth === 0)) return;
    const selection = rowName(row.isOpen ? row.entry : row.parent);
    const { name } = selection;
    // Without its last character, the name keeps the branches above it open.
    this.revealed = [
      ...new Set(this.revealed.map((one) => (one.startsWith(name) ? name.slice(0, -1) : one))),
    ];
    this.select(selection);
  }

  /** Drops a row that is known to be gone, without waiting for a scan. */
  drop({ isBranch, name }: RowName): void {
    this.scan.index.remove(name, isBranch);
    if (isBranch || this.scan.index.missing === 0) this.scan.refresh();
    else this.onChange();
  }

  private get rows(): TreeRows {
    return new TreeRows(this.scan.index, this.revealed, this.isBySize ? this.scan.memory.sizes : null);
  }

  private get position(): number {
    return this.selection === null ? 0 : this.rows.positionOf(this.selection);
  }

  private select(selection: RowName): void {
    this.selection = selection;
    this.isSettled = true;
    this.onChange();
  }

  private selectBestMatch(): void {
    const { index } = this.scan;
    const { exact } = this.filter;
    const isFound = exact !== null && index.pathTo(exact).at(-1)?.childFor(exact) === exact;
    const [best] = isFound ? [exact] : index.root.children(0, 1);
    if (best === undefined) return;
    this.selection = this.isBySize && !isFound ? null : rowName(best);
    this.revealed = isFound || (exact !== null && index.root.size === 1) ? [entryName(best)] : [];
    this.isSettled = index.isComplete;
  }
}
