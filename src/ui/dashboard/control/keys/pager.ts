/** Holds one page and the selected row in it, turns pages, and keeps the page up to date. */
import { errorMessage } from '../../../../base/errors/user-error.js';
import type { Element } from '../../../../contracts/archive/elements.js';
import type { Page, PageReader } from '../../model/keys/page.js';
import { repeat } from './repeat.js';

export class Pager {
  /** Null until this page has arrived. */
  page: Page | null = null;
  number = 0;
  selected = 0;
  /** Why the last reading failed; null if it did not. */
  failure: string | null = null;
  /** When the page was last read. */
  readMs: number | null = null;
  /** Where each page that was reached begins. */
  private readonly cursors = ['0'];
  private reading: AbortController | null = null;
  private isFrozen = false;

  constructor(
    private readonly read: PageReader,
    private readonly onChange: () => void,
  ) {}

  get row(): Element | undefined {
    return this.page?.rows[this.selected];
  }

  /** The rows on the screen of `height` rows that has the selected one. */
  screen(height: number): { readonly top: number; readonly rows: readonly Element[] } {
    const top = this.selected - (this.selected % height);
    return { top, rows: this.page?.rows.slice(top, top + height) ?? [] };
  }

  /** Reads the page now, and again and again. While frozen, it reads only a page that is missing. */
  start(isFrozen = this.isFrozen): void {
    this.stop();
    this.isFrozen = isFrozen;
    this.reading = new AbortController();
    const { signal } = this.reading;
    void repeat(async () => (isFrozen && this.page !== null) || this.load(signal), signal);
  }

  stop(): void {
    this.reading?.abort();
    this.reading = null;
  }

  /** Moves by some rows. From the first or last screen of a page, it goes on to the next page. */
  move(step: number, height: number): void {
    const last = (this.page?.rows.length ?? 0) - 1;
    const wanted = this.selected + step;
    const next = this.page?.next ?? null;
    if (wanted < 0 && this.number > 0 && (this.page !== null || this.failure !== null))
      this.turnTo(this.number - 1, Number.POSITIVE_INFINITY);
    else if (wanted > last && next !== null && this.screen(height).top + height > last) {
      this.cursors[this.number + 1] = next;
      this.turnTo(this.number + 1, 0);
    } else if (this.page !== null) this.select(wanted);
  }

  toStart(): void {
    if (this.number === 0) this.select(0);
    else this.turnTo(0, 0);
  }

  /** Goes to the end of this page if the last one can only be found by reading all others. */
  toEnd(): void {
    const last = (this.page?.count ?? 0) - 1;
    if (last > this.number) this.turnTo(last, Number.POSITIVE_INFINITY);
    else this.select(Number.POSITIVE_INFINITY);
  }

  private select(row: number): void {
    this.selected = Math.max(0, Math.min(row, (this.page?.rows.length ?? 0) - 1));
    this.onChange();
  }

  turnTo(number: number, selected: number): void {
    this.number = number;
    this.selected = selected;
    this.page = null;
    this.readMs = null;
    this.start();
    this.onChange();
  }

  private async load(signal: AbortSignal): Promise<boolean> {
    const { number } = this;
    try {
      const page = await this.read({ number, cursor: this.cursors[number] ?? '0' });
      if (signal.aborted) return true;
      this.failure = null;
      if (page.count !== undefined && number >= page.count) this.turnTo(page.count - 1, 0);
      else this.show(page);
      return true;
    } catch (error) {
      if (signal.aborted) return true;
      this.failure = errorMessage(error);
      this.onChange();
      return false;
    }
  }

  /** The selection stays on its row while others come and go. */
  private show(page: Page): void {
    const name = page.isNamed === true ? this.row?.[0] : undefined;
    const position = name === undefined ? -1 : page.rows.findIndex(([first]) => first === name);
    this.page = page;
    this.readMs = Date.now();
    this.select(position < 0 ? this.selected : position);
  }
}
