/** Which branches of the tree are open, and which row is selected. Both are kept by name, since keys come and go. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { Send } from '../../../../cluster/api/collection-pages.js';
import { entryName } from '../../../../cluster/api/key-index.js';
import type { KeyFilter } from '../../model/keys/key-filter.js';
import { type RowName, rowName, type TreeRow, TreeRows } from '../../model/keys/tree-rows.js';
import { KeyScan } from './key-scan.js';

export class KeyTree {
  readonly scan: KeyScan;
  private revealed: readonly BinaryString[] = [];
  private selection: RowName | null = null;
  /** Whether the user or the end of the first scan has fixed the selection. Until then, it is on the best match. */
  private isSettled = false;

  constructor(
    send: Send,
    readonly filter: KeyFilter,
    private readonly onChange: () => void,
  ) {
    this.scan = new KeyScan(send, filter, () => {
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
    // Without its last colon, the name keeps the branches above it open.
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
    return new TreeRows(this.scan.index, this.revealed);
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
    this.selection = rowName(best);
    this.revealed = isFound || (exact !== null && index.root.size === 1) ? [entryName(best)] : [];
    this.isSettled = index.isComplete;
  }
}
