/** The state of the view of keys: a database, a filter, the list, and what was opened from it. */

import { DATABASE_COUNT } from '../../../../base/resp/limits.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { Send } from '../../../../cluster/api/collection-pages.js';
import { keyPages } from '../../model/keys/key-pages.js';
import type { PageReader } from '../../model/keys/page.js';
import { textPage } from '../../model/keys/text-pages.js';
import { valuePages } from '../../model/keys/value-pages.js';
import type { DashboardSource } from '../../source.js';
import type { Acting } from '../acting.js';
import { Pager } from './pager.js';
import { ShownDetails } from './shown-details.js';

/** The value of a key, or one element of that value in full. */
export interface Opened {
  readonly key: BinaryString;
  readonly isElement: boolean;
  readonly pager: Pager;
}

/** The room for rows on the screen. */
interface Place {
  readonly columns: number;
  readonly rows: number;
  readonly isFrozen: boolean;
  /** Changes when another cluster takes the name. */
  readonly identity: string | null;
}

export class KeyBrowser {
  database = 0;
  filter = '';
  list: Pager;
  details: ShownDetails;
  /** The result of a deletion, until the user goes on. */
  notice: { readonly text: string; readonly failed: boolean } | null = null;
  private readonly stack: Opened[] = [];
  /** Null while the view is not on the screen; nothing is read then. */
  private place: Place | null = null;
  private identity: string | null | undefined;

  constructor(
    private readonly readKeys: NonNullable<DashboardSource['readKeys']>,
    private readonly acting: Acting | null,
    private readonly redraw: () => void,
  ) {
    this.list = new Pager(keyPages(this.sender(), ''), this.changed);
    this.details = new ShownDetails(this.sender(), redraw);
  }

  get opened(): Opened | undefined {
    return this.stack.at(-1);
  }

  /** The one on the screen. */
  get pager(): Pager {
    return this.opened?.pager ?? this.list;
  }

  get canOpen(): boolean {
    const { opened } = this;
    return opened === undefined || opened.pager.page?.isNamed === true;
  }

  /** Reads what fits into the place, until the returned function is called. */
  follow(place: Place): () => void {
    this.place = place;
    const isReplaced = this.identity !== undefined && this.identity !== place.identity;
    this.identity = place.identity;
    if (isReplaced) this.startOver();
    else this.resume();
    return () => {
      this.place = null;
      this.pager.stop();
      this.details.follow([], false);
    };
  }

  setFilter(filter: string): void {
    if (filter === this.filter) return;
    this.filter = filter;
    this.startOver();
  }

  nextDatabase(step: 1 | -1): void {
    this.database = (this.database + step + DATABASE_COUNT) % DATABASE_COUNT;
    this.startOver();
  }

  move(step: number, unit: 'row' | 'screen'): void {
    const rows = this.place?.rows ?? 1;
    this.notice = null;
    this.pager.move(unit === 'row' ? step : step * rows, rows);
  }

  /** Opens the selected key, or the selected element of a collection. */
  open(): void {
    const { opened } = this;
    const { row } = this.pager;
    if (row === undefined || !this.canOpen) return;
    const columns = (): number => this.place?.columns ?? 1;
    const key = opened?.key ?? row[0] ?? '';
    const text = row.join('\n');
    const read: PageReader =
      opened === undefined
        ? valuePages(this.sender(), key, columns)
        : ({ number }) =>
            textPage(async (start, end) => text.slice(start, end), text.length, number, columns());
    this.pager.stop();
    this.stack.push({ key, isElement: opened !== undefined, pager: new Pager(read, this.changed) });
    this.notice = null;
    this.resume();
  }

  /** Closes what was opened last, or else clears the filter. */
  back(): void {
    if (this.opened === undefined) {
      this.setFilter('');
      return;
    }
    this.stack.pop()?.pager.stop();
    this.resume();
  }

  /** The key is chosen now: the list may move before the user answers. */
  delete(): void {
    const { database, list } = this;
    const key = this.opened?.key ?? list.row?.[0];
    if (key === undefined) return;
    this.acting?.deleteKey(database, key, (text, failed) => {
      if (!failed && list === this.list) {
        while (this.opened?.key === key) this.back();
        list.drop(key);
      }
      this.notice = { text, failed };
      this.redraw();
    });
  }

  private sender(): Send {
    const { database } = this;
    // The source has connections to one database, which an abandoned reading must not take back.
    return (command) =>
      database === this.database
        ? this.readKeys(database, command)
        : Promise.reject(new Error('Another database was chosen.'));
  }

  private startOver(): void {
    this.pager.stop();
    this.details.follow([], false);
    this.stack.length = 0;
    this.notice = null;
    this.list = new Pager(keyPages(this.sender(), this.filter), this.changed);
    this.details = new ShownDetails(this.sender(), this.redraw);
    this.resume();
  }

  private resume(): void {
    if (this.place !== null) this.pager.start(this.place.isFrozen);
    this.changed();
  }

  private readonly changed = (): void => {
    const { place } = this;
    const rows = place === null || this.opened !== undefined ? [] : this.list.screen(place.rows).rows;
    this.details.follow(
      rows.map(([key = '']) => key),
      place?.isFrozen === true,
    );
    this.redraw();
  };
}
