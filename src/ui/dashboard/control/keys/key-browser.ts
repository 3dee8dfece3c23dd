/** The state of the view of keys: a database, a filter, the tree, the value beside it, and what was opened from it. */

import { errorMessage } from '../../../../base/errors/user-error.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import { replyText } from '../../../../base/resp/reply-text.js';
import { toBinary } from '../../../../base/text/binary-text.js';
import { toPrintable } from '../../../../base/text/printable.js';
import type { Send } from '../../../../cluster/api/collection-pages.js';
import { DEFAULT_SEPARATOR } from '../../../../cluster/api/key-index.js';
import { keyFilter } from '../../model/keys/key-filter.js';
import { shortName } from '../../model/keys/key-name.js';
import { groupRows } from '../../model/keys/stream-pages.js';
import { elementPages } from '../../model/keys/text-pages.js';
import { rowName } from '../../model/keys/tree-rows.js';
import { elementValue, matchingPages, valuePages } from '../../model/keys/value-pages.js';
import type { DashboardSource } from '../../source.js';
import { KeyActions, type KeyContext } from './key-actions.js';
import type { KeySpace } from './key-scan.js';
import { KeyTree } from './key-tree.js';
import { Pager } from './pager.js';
import { ShownDetails } from './shown-details.js';

/** The values of keys that the user scrolls past are not read. */
const PREVIEW_DELAY_MS = 50;

/** The value of a key, or one element of that value in full. */
export interface Opened {
  readonly key: BinaryString;
  readonly isElement: boolean;
  /** Only the elements that contain this text are shown. */
  readonly search?: string;
  readonly pager: Pager;
}

/** The room for rows on the screen. */
interface Place {
  readonly columns: number;
  /** For the value beside the tree; 0 if there is no room. */
  readonly previewColumns: number;
  readonly rows: number;
  readonly isFrozen: boolean;
  /** Changes when another cluster takes the name. */
  readonly identity: string | null;
}

interface BrowserContext extends KeyContext {
  readonly isPretty: boolean;
  readonly separator: string | undefined;
  readonly readSizes: DashboardSource['readSizes'];
}

export class KeyBrowser {
  database = 0;
  filter = '';
  tree: KeyTree;
  details: ShownDetails;
  preview: Opened | null = null;
  /** Whether values are decoded, indented and coloured. */
  isPretty: boolean;
  readonly actions: KeyActions;
  private readonly redraw: () => void;
  private readonly stack: Opened[] = [];
  private previewTimer: NodeJS.Timeout | undefined;
  /** Null while the view is not on the screen; nothing is read then. */
  private place: Place | null = null;
  /** Each change of the database starts from where the one before has led. */
  private switching = Promise.resolve();
  private identity: string | null | undefined;

  constructor(
    private readonly readKeys: NonNullable<DashboardSource['readKeys']>,
    private readonly context: BrowserContext,
  ) {
    this.isPretty = context.isPretty;
    this.redraw = context.redraw;
    this.actions = new KeyActions(context);
    this.tree = this.newTree();
    this.details = new ShownDetails(this.sender(), this.redraw);
  }

  get opened(): Opened | undefined {
    return this.stack.at(-1);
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
      this.stop();
    };
  }

  setFilter(filter: string): void {
    if (filter === this.filter) return;
    this.filter = filter;
    this.startOver();
  }

  nextDatabase(step: 1 | -1): void {
    this.switching = this.switching
      .then(() => this.switchDatabase(step))
      .catch((error: unknown) =>
        this.actions.show({ text: `Cannot list the databases: ${errorMessage(error)}`, colour: 'red' }),
      );
  }

  /** Shows the value of a key. Behind it, the tree is filtered to that key. */
  openKey(database: number, key: BinaryString): void {
    this.database = database;
    this.filter = toPrintable(key);
    this.startOver();
    const read = valuePages(
      this.sender(),
      key,
      () => this.place?.columns ?? 1,
      () => this.isPretty,
    );
    this.stop();
    this.stack.push({ key, isElement: false, pager: new Pager(read, this.changed) });
    this.resume();
  }

  move(step: number, unit: 'row' | 'screen' | 'end'): void {
    const room = this.place?.rows ?? 1;
    const rows = room - groupRows(this.opened?.pager.page ?? null, room);
    const list = this.opened?.pager ?? this.tree;
    this.actions.notice = null;
    if (unit !== 'end') list.move(unit === 'row' ? step : step * rows, rows);
    else if (step < 0) list.toStart();
    else list.toEnd();
  }

  /** Opens the selected branch or key, or the selected element of a collection. */
  open(): void {
    const { opened, tree } = this;
    const entry = opened?.key ?? tree.row?.entry;
    const element = opened?.pager.row;
    this.actions.notice = null;
    if (typeof entry !== 'string') {
      tree.expand();
      return;
    }
    if (opened !== undefined && (element === undefined || !this.canOpen)) return;
    const columns = (): number => this.place?.columns ?? 1;
    const read =
      element === undefined
        ? valuePages(this.sender(), entry, columns, () => this.isPretty)
        : elementPages(element, columns, () => this.isPretty);
    this.stop();
    this.stack.push({ key: entry, isElement: element !== undefined, pager: new Pager(read, this.changed) });
    this.resume();
  }

  /** Asks for a text, and shows the elements of the opened collection that contain it. Returns false if none is open. */
  askSearch(): boolean {
    const { opened } = this;
    const type = this.stack[0]?.pager.page?.details?.type;
    // A key that is still being read may be a collection.
    if (opened === undefined || type === 'string' || type === 'none') return false;
    const { key } = opened;
    this.context.askLine(`Find in ${shortName(key, 28)}:`, (search) => {
      if (search === '' || this.opened !== opened) return;
      this.stop();
      this.stack.length = 1;
      this.actions.notice = null;
      this.stack.push({
        key,
        isElement: false,
        search,
        pager: new Pager(matchingPages(this.sender(), key, search), this.changed),
      });
      this.resume();
    });
    return true;
  }

  /** Closes what was opened last, or else a branch. */
  close(): void {
    this.actions.notice = null;
    if (this.opened === undefined) this.tree.collapse();
    else {
      this.stack.pop()?.pager.stop();
      this.resume();
    }
  }

  toggle(): void {
    if (this.opened === undefined && this.tree.row?.isOpen === true) this.close();
    else this.open();
  }

  /** Like `close`, but clears the filter before it closes branches. */
  back(): void {
    if (this.opened === undefined && this.filter !== '') this.setFilter('');
    else this.close();
  }

  togglePretty(): void {
    this.isPretty = !this.isPretty;
    this.stop();
    // The rows of a collection are the same in both forms, but lines of text are not.
    if (!this.canOpen) this.opened?.pager.turnTo(0, 0);
    this.resume();
  }

  refresh(): void {
    this.actions.notice = null;
    if (this.opened === undefined) this.tree.scan.refresh();
    else this.resume();
  }

  /** Acts on the opened key, or else on the selected row. */
  act(action: 'copyName' | 'copyValue' | 'delete' | 'edit' | 'expire'): void {
    const { database, tree } = this;
    const value = this.stack.findLast(({ isElement }) => !isElement);
    const entry = value?.key ?? tree.row?.entry;
    if (entry === undefined) return;
    const row = rowName(entry);
    this.actions[action]({
      ...row,
      database,
      filter: tree.filter,
      send: this.sender(),
      element: elementValue(value?.pager.page?.details?.type, value?.pager.row),
      field: value?.pager.page?.details?.type === 'hash' ? value.pager.row?.[0] : undefined,
      onEdited: () => {
        // An element that is shown in full is a copy from before.
        if (this.opened?.isElement === true) this.close();
        else if (this.opened !== undefined) this.resume();
      },
      refresh: () => this.tree.scan.refresh(),
      onDeleted: () => {
        while (database === this.database && this.opened?.key === row.name) this.close();
        if (tree === this.tree) tree.drop(row);
        else this.tree.scan.refresh();
      },
    });
  }

  private async switchDatabase(step: 1 | -1): Promise<void> {
    const info = replyText(await this.readKeys(this.database, ['INFO', 'keyspace']));
    const others = [...info.matchAll(/^db(\d+):/gm)]
      .map(([, number]) => Number(number))
      .filter((number) => number !== this.database)
      .sort((one, other) => step * (one - other));
    const next = others.find((number) => step * (number - this.database) > 0) ?? others[0];
    if (next === undefined) this.actions.show({ text: 'No other database has keys.' });
    else {
      this.database = next;
      this.startOver();
    }
  }

  private newTree(): KeyTree {
    const { database } = this;
    const { readSizes, separator = DEFAULT_SEPARATOR } = this.context;
    const space: KeySpace = {
      send: this.sender(),
      readSizes: async (keys) =>
        (database === this.database ? await readSizes?.(database, keys) : null) ?? [],
      separator: toBinary(separator),
    };
    return new KeyTree(space, keyFilter(this.filter), this.changed);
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
    this.stop();
    this.stack.length = 0;
    this.actions.notice = null;
    const { isBySize } = this.tree;
    this.tree = this.newTree();
    this.tree.isBySize = isBySize;
    this.details = new ShownDetails(this.sender(), this.redraw);
    this.resume();
  }

  private stop(): void {
    (this.opened?.pager ?? this.tree.scan).stop();
    this.details.follow([], false);
    this.showPreview(undefined);
  }

  private resume(): void {
    if (this.place !== null) (this.opened?.pager ?? this.tree.scan).start(this.place.isFrozen);
    this.changed();
  }

  private showPreview(key: BinaryString | undefined): void {
    if (key === this.preview?.key) return;
    clearTimeout(this.previewTimer);
    this.preview?.pager.stop();
    this.preview = null;
    const { place } = this;
    if (key === undefined || place === null || place.previewColumns === 0) return;
    const pager = new Pager(
      valuePages(
        this.sender(),
        key,
        () => place.previewColumns,
        () => this.isPretty,
      ),
      this.redraw,
    );
    this.preview = { key, isElement: false, pager };
    this.previewTimer = setTimeout(() => pager.start(place.isFrozen), PREVIEW_DELAY_MS);
  }

  private readonly changed = (): void => {
    const { place } = this;
    if (place !== null && this.opened === undefined) {
      const { rows, selected } = this.tree.screen(place.rows);
      const keys = rows.map(({ entry }) => (typeof entry === 'string' ? entry : undefined));
      this.details.follow(
        keys.filter((key) => key !== undefined),
        place.isFrozen,
      );
      this.showPreview(keys[selected]);
    }
    this.redraw();
  };
}
