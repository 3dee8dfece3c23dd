/** Which of the latest changes is selected. The list stands still meanwhile, so that new changes do not push that one away. */
import type { RecentChange } from '../model/coordination.js';

export class ChangeChoice {
  /** Null while the list moves. */
  held: { readonly changes: readonly RecentChange[]; readonly position: number } | null = null;
  private listed: readonly RecentChange[] = [];

  constructor(private readonly redraw: () => void) {}

  /** The selected change, or else the newest. */
  get change(): RecentChange | undefined {
    return this.held === null ? this.listed.at(-1) : this.held.changes[this.held.position];
  }

  /** The view says which changes pass its filter. */
  list(changes: readonly RecentChange[]): void {
    this.listed = changes;
  }

  /** The first move selects the newest change. */
  move(rows: number): void {
    const changes = this.held?.changes ?? this.listed;
    if (changes.length === 0) return;
    const wanted = this.held === null ? changes.length : this.held.position + rows;
    this.held = { changes, position: Math.max(0, Math.min(changes.length - 1, wanted)) };
    this.redraw();
  }

  release(): void {
    if (this.held === null) return;
    this.held = null;
    this.redraw();
  }
}
