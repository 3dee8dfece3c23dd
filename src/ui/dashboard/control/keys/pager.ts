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
  /** Whether each page that arrives is turned, until the last one. */
  private seeksEnd = false;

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
    const previous = this.page?.previous;
    this.seeksEnd = false;
    if (wanted < 0 && previous === null) this.select(0);
    // Only the newest page of a stream has a fixed number.
    else if (wanted < 0 && typeof previous === 'string')
      this.turnTo(this.number, Number.POSITIVE_INFINITY, previous);
    else if (wanted < 0 && this.number > 0 && (this.page !== null || this.failure !== null))
      this.turnTo(this.number - 1, Number.POSITIVE_INFINITY);
    else if (wanted > last && next !== null && this.screen(height).top + height > last)
      this.turnTo(this.number + 1, 0, next);
    else if (this.page !== null) this.select(wanted);
  }

  toStart(): void {
    this.seeksEnd = false;
    if (this.number === 0) this.select(0);
    else this.turnTo(0, 0);
  }

  /** In a hash or a set, the last page can only be found by reading all others. Any move ends that. */
  toEnd(): void {
    const { page } = this;
    const end = Number.POSITIVE_INFINITY;
    this.seeksEnd = page === null || page.next !== null;
    if (page === null) return;
    if (page.next === null) this.select(end);
    else if (page.count !== undefined) this.turnTo(page.count - 1, end);
    else this.turnTo(this.number + 1, end, page.last ?? page.next);
  }

  private select(row: number): void {
    this.selected = Math.max(0, Math.min(row, (this.page?.rows.length ?? 0) - 1));
    this.onChange();
  }

  turnTo(number: number, selected: number, cursor?: string): void {
    if (cursor !== undefined) this.cursors[number] = cursor;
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
      const page = await this.read({ number, cursor: this.cursors[number] ?? '0', signal });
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

  /** The selection stays on its row while others come and go, except that it follows the newest entry of a stream. */
  private show(page: Page): void {
    const isAtNewest = page.previous === null && this.number === 0 && this.selected === 0;
    const name = page.isNamed === true && !isAtNewest ? this.row?.[0] : undefined;
    const position = name === undefined ? -1 : page.rows.findIndex(([first]) => first === name);
    this.page = page;
    this.readMs = Date.now();
    if (this.seeksEnd) this.toEnd();
    else this.select(position < 0 ? this.selected : position);
  }
}
