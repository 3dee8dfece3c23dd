/** The state of the view of keys: a database, a filter, the tree, the value beside it, and what was opened from it. */

import { errorMessage } from '../../../../base/errors/user-error.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import { replyText } from '../../../../base/resp/reply-text.js';
import { toBinary } from '../../../../base/text/binary-text.js';
import { toPrintable } from '../../../../base/text/printable.js';
import type { Send } from '../../../../cluster/api/collection-pages.js';
import { DEFAULT_SEPARATOR } from '../../../../cluster/api/key-index.js';
import type { Moment } from '../../../../contracts/past/past.js';
import { keyFilter } from '../../model/keys/key-filter.js';
import { shortName } from '../../model/keys/key-name.js';
import { groupRows } from '../../model/keys/stream-pages.js';
import { elementPages } from '../../model/keys/text-pages.js';
import { rowName } from '../../model/keys/tree-rows.js';
import { elementValue, matchingPages, valuePages } from '../../model/keys/value-pages.js';
import type { Outage } from '../../model/outage.js';
import type { DashboardSource } from '../../source.js';
import { KeyActions, type KeyContext } from './key-actions.js';
import { KeyRevisions, revisionRows } from './key-revisions.js';
import type { KeySpace } from './key-scan.js';
import { KeyTree } from './key-tree.js';
import { Pager } from './pager.js';
import { ShownDetails } from './shown-details.js';

/** The values of keys that the user scrolls past are not read. */
const PREVIEW_DELAY_MS = 50;

/** The value of a key, one element of that value in full, or the revisions of the key. */
export interface Opened {
  readonly key: BinaryString;
  readonly isElement: boolean;
  /** Only the elements that contain this text are shown. */
  readonly search?: string;
  /** Only for the list of revisions. */
  readonly revisions?: KeyRevisions;
  /** Only for a value or element from the past. */
  readonly moment?: Moment | undefined;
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
  readonly hasPast: boolean;
  readonly serving: Outage['serving'];
}

interface BrowserContext extends KeyContext {
  readonly isPretty: boolean;
  readonly separator: string | undefined;
  readonly readSizes: DashboardSource['readSizes'];
  readonly past: DashboardSource['past'];
}

export class KeyBrowser {
  database = 0;
  filter = '';
  tree: KeyTree;
  details: ShownDetails;
  /** The value of the selected key, or at the selected revision. */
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
  private serving: Outage['serving'] = null;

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

  get canGoBack(): boolean {
    const { depth = 0, isOpen = false } = this.tree.row ?? {};
    return this.opened !== undefined || this.filter !== '' || isOpen || depth > 0;
  }

  get canOpen(): boolean {
    const { opened } = this;
    return opened === undefined || opened.revisions !== undefined || opened.pager.page?.isNamed === true;
  }

  /** While they are open, all that is shown is from the past. */
  get revisions(): KeyRevisions | undefined {
    return this.stack.find(({ revisions }) => revisions !== undefined)?.revisions;
  }

  get canAct(): boolean {
    return this.context.acting !== null;
  }

  get hasPast(): boolean {
    return this.place?.hasPast === true;
  }

  /** Reads what fits into the place, until the returned function is called. */
  follow(place: Place): () => void {
    this.place = place;
    const isReplaced = this.identity !== undefined && this.identity !== place.identity;
    this.identity = place.identity;
    const hasOtherShards = place.serving?.join() !== this.serving?.join();
    this.serving = place.serving;
    if (hasOtherShards) this.tree.scan.refresh();
    if (isReplaced) this.startOver();
    else this.resume();
    return () => {
      this.place = null;
      this.stop();
      this.context.past?.setNeeded(false);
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
    const rows =
      this.opened?.revisions === undefined
        ? room - groupRows(this.opened?.pager.page ?? null, room)
        : revisionRows(room);
    const list = this.opened?.pager ?? this.tree;
    this.actions.notice = null;
    if (unit !== 'end') list.move(unit === 'row' ? step : step * rows, rows);
    else if (step < 0) list.toStart();
    else list.toEnd();
  }

  /** Opens the selected branch or key, the selected element of a collection, or the value at the selected revision. */
  open(): void {
    const { opened, tree } = this;
    const entry = opened?.key ?? tree.row?.entry;
    const element = opened?.revisions === undefined ? opened?.pager.row : undefined;
    this.actions.notice = null;
    if (typeof entry !== 'string') {
      tree.expand();
      return;
    }
    if (opened !== undefined && (opened.pager.row === undefined || !this.canOpen)) return;
    const columns = (): number => this.place?.columns ?? 1;
    const read =
      element === undefined
        ? valuePages(this.valueSender(), entry, columns, () => this.isPretty)
        : elementPages(element, columns, () => this.isPretty);
    this.stop();
    this.stack.push({
      key: entry,
      isElement: element !== undefined,
      moment: this.revisions?.selected,
      pager: new Pager(read, this.changed),
    });
    this.resume();
  }

  /**
   * Lists the revisions of the opened or selected key. Without one, the filter is taken as the name of a key that is gone. Returns
   * false if it is no whole name.
   */
  showRevisions(): boolean {
    const { past, separator = DEFAULT_SEPARATOR } = this.context;
    const { filter, row } = this.tree;
    const isName = !this.filter.endsWith(separator) && !this.filter.includes('*');
    const key =
      this.opened?.key ?? (typeof row?.entry === 'string' ? row.entry : isName ? filter.exact : null);
    if (past === undefined || this.revisions !== undefined) return true;
    if (key === null) return false;
    const revisions: KeyRevisions = new KeyRevisions(
      past,
      this.database,
      key,
      () => this.revisions === revisions,
      this.changed,
    );
    this.stop();
    this.actions.notice = null;
    this.stack.push({ key, isElement: false, revisions, pager: revisions.pager });
    this.resume();
    return true;
  }

  /** Asks for a text, and shows the elements of the opened collection that contain it. Returns false if none is open. */
  askSearch(): boolean {
    const { opened } = this;
    if (opened?.revisions !== undefined) {
      this.actions.show({ text: 'Enter opens the value at this revision. There, / finds text.' });
      return true;
    }
    const whole = this.stack.findLastIndex(({ isElement, search }) => !isElement && search === undefined);
    const type = this.stack[whole]?.pager.page?.details?.type;
    // A key that is still being read may be a collection.
    if (opened === undefined || type === 'string' || type === 'none') return false;
    const { key, moment } = opened;
    this.context.askLine(`Find in ${shortName(key, 28)}:`, (search) => {
      if (search === '' || this.opened !== opened) return;
      this.stop();
      this.stack.length = whole + 1;
      this.actions.notice = null;
      this.stack.push({
        key,
        isElement: false,
        search,
        moment,
        pager: new Pager(matchingPages(this.valueSender(), key, search), this.changed),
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
      this.stop();
      this.stack.pop();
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
    else if (this.opened.revisions !== undefined) this.opened.pager.turnTo(0, 0);
    else this.resume();
  }

  /** Acts on the opened key, or else on the selected row. */
  act(action: 'copyName' | 'copyValue' | 'delete' | 'edit' | 'expire'): void {
    const { database, tree } = this;
    if (this.revisions !== undefined && action !== 'copyName' && action !== 'copyValue') {
      this.actions.show({
        text: 'The history cannot be changed. Esc leads back to the present.',
        colour: 'yellow',
      });
      return;
    }
    const value = this.stack.findLast(({ isElement }) => !isElement);
    const entry = value?.key ?? tree.row?.entry;
    if (entry === undefined) return;
    const row = rowName(entry);
    this.actions[action]({
      ...row,
      database,
      filter: tree.filter,
      send: this.valueSender(),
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
      shards: () => this.serving,
      readSizes: async (keys) =>
        (database === this.database ? await readSizes?.(database, keys) : null) ?? [],
      separator: toBinary(separator),
    };
    return new KeyTree(space, keyFilter(this.filter), this.changed);
  }

  private sender(): KeySpace['send'] {
    const { database } = this;
    // The source has connections to one database, which an abandoned reading must not take back.
    return (command, shard) =>
      database === this.database
        ? this.readKeys(database, command, shard)
        : Promise.reject(new Error('Another database was chosen.'));
  }

  private valueSender(): Send {
    return this.revisions?.sender() ?? this.sender();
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
    const { opened, place } = this;
    this.context.past?.setNeeded(place !== null && this.revisions !== undefined);
    // Revisions are read only once, since going to the present and back to the selected one costs a replay.
    if (place !== null)
      (opened?.pager ?? this.tree.scan).start(place.isFrozen || opened?.revisions !== undefined);
    this.changed();
  }

  private showPreview(key: BinaryString | undefined, moment?: Moment): void {
    if (key === this.preview?.key && moment?.revision === this.preview?.moment?.revision) return;
    clearTimeout(this.previewTimer);
    this.preview?.pager.stop();
    this.preview = null;
    const { place } = this;
    const columns = (moment === undefined ? place?.previewColumns : place?.columns) ?? 0;
    if (key === undefined || place === null || columns === 0) return;
    const pager = new Pager(
      valuePages(
        this.valueSender(),
        key,
        () => columns,
        () => this.isPretty,
      ),
      this.redraw,
    );
    this.preview = { key, isElement: false, moment, pager };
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
    } else if (this.opened?.revisions !== undefined) {
      const { selected } = this.opened.revisions;
      this.showPreview(selected && this.opened.key, selected);
    }
    this.redraw();
  };
}
