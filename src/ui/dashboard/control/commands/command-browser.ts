/** The state of the view of the application: what was seen of it, which list is shown, and which row is selected. */
import { formatCount } from '../../../../base/text/count.js';
import { toPrintable } from '../../../../base/text/printable.js';
import type { NodeClients } from '../../../../cluster/api/observer.js';
import type { MissedCommands, SeenCommand } from '../../../../contracts/trace/seen-commands.js';
import {
  type ClientErrors,
  type ClientRow,
  clientKey,
  clientRows,
} from '../../model/commands/client-rows.js';
import {
  type CommandGroup,
  CommandGroups,
  type KeyPlace,
  SLOW_MS,
} from '../../model/commands/command-groups.js';
import { type CommandRow, keyOfRow, RecentCommands } from '../../model/commands/command-rows.js';
import { passesFilter } from '../../model/filter.js';
import type { DashboardSource } from '../../source.js';

export const LISTS = ['commands', 'busiest', 'slowest', 'clients'] as const;

export type Listing =
  | { readonly list: 'commands'; readonly rows: readonly CommandRow[] }
  | { readonly list: 'busiest' | 'slowest'; readonly rows: readonly CommandGroup[] }
  | { readonly list: 'clients'; readonly rows: readonly ClientRow[] };

interface Seen {
  readonly commands: RecentCommands;
  readonly groups: readonly CommandGroup[];
  readonly isCoarse: boolean;
  /** Null until the nodes have been asked. */
  readonly clients: readonly NodeClients[] | null;
  readonly clientErrors: ClientErrors;
  readonly count: number;
  readonly missed: number;
  /** Whether commands were missed just now. */
  readonly isSampling: boolean;
}

/** The screen is drawn at this pace, however many commands arrive. */
const FRAME_MS = 250;
const SAMPLING_NOTE_MS = 3000;
const NOTICE_MS = 10_000;
/** A client may fail before the nodes have listed it, so those that are missing from a list are not forgotten at once. */
const CLIENT_ERRORS_KEPT = 1000;

export class CommandBrowser {
  filter = '';
  /** Null while the list moves. Selecting a row freezes it, so that the row stays the same. */
  selected: number | null = null;
  /** One script can have dozens of calls, which would push all other commands off the screen. */
  showsCalls = false;
  private list: Listing['list'] = 'commands';
  private frozen: Seen | null = null;
  private commands = new RecentCommands();
  private groups = new CommandGroups();
  private clients: Seen['clients'] = null;
  private clientErrors = new Map<string, number>();
  private count = 0;
  private missed = 0;
  private missedAtMs = Number.NEGATIVE_INFINITY;
  private lastNotice = { text: '', timeMs: Number.NEGATIVE_INFINITY };
  private hasNews = false;
  private screenRows = 1;
  private identity: string | null | undefined;
  private stopFollowing: (() => void) | null = null;

  constructor(
    private readonly followCommands: NonNullable<DashboardSource['followCommands']>,
    private readonly redraw: () => void,
  ) {}

  get isFrozen(): boolean {
    return this.frozen !== null;
  }

  get seen(): Seen {
    if (this.frozen !== null) return this.frozen;
    const { clientErrors, clients, commands, count, groups, missed } = this;
    const isSampling = performance.now() - this.missedAtMs < SAMPLING_NOTE_MS;
    return {
      commands,
      groups: groups.all,
      isCoarse: groups.isCoarse,
      clients,
      clientErrors,
      count,
      missed,
      isSampling,
    };
  }

  /** Recent news of a node that can no longer be followed, or can again. */
  get notice(): string | null {
    return performance.now() - this.lastNotice.timeMs < NOTICE_MS ? this.lastNotice.text : null;
  }

  get listing(): Listing {
    const { filter, list, seen } = this;
    if (list === 'commands')
      return { list, rows: seen.commands.rows(filter).filter(({ depth }) => this.showsCalls || depth === 0) };
    if (list === 'clients') return { list, rows: clientRows(seen.clients ?? [], seen.clientErrors, filter) };
    const measure = list === 'busiest' ? 'count' : 'longestMs';
    const rows = seen.groups
      .filter((group) => passesFilter(groupText(group), filter))
      .sort((one, other) => other[measure] - one[measure]);
    return { list, rows };
  }

  /** `identity` changes when another cluster takes the name. */
  setCluster(identity: string | null): void {
    if (this.identity !== undefined && this.identity !== identity) this.clear();
    this.identity = identity;
  }

  /** Draws news until the returned function is called. The commands are followed from the first call until `close`. */
  show(identity: string | null): () => void {
    this.identity ??= identity;
    this.stopFollowing ??= this.followCommands({
      onSeen: (seen) => this.add(seen),
      onNotice: (text, gap = 'the cluster could not be followed.') => {
        this.commands.addGap(gap);
        this.lastNotice = { text, timeMs: performance.now() };
        this.hasNews = true;
      },
      onClients: (clients) => {
        this.clients = clients;
        this.forgetClosedClients(clients);
        this.hasNews = true;
      },
    });
    const frames = setInterval(() => {
      if (this.hasNews) this.redraw();
      this.hasNews = false;
    }, FRAME_MS);
    return () => clearInterval(frames);
  }

  close(): void {
    this.stopFollowing?.();
  }

  resize(screenRows: number): void {
    this.screenRows = screenRows;
  }

  nextList(step: 1 | -1): void {
    this.list = LISTS[(LISTS.indexOf(this.list) + step + LISTS.length) % LISTS.length] ?? 'commands';
    this.resume();
  }

  setFilter(filter: string): void {
    this.filter = filter;
    if (this.isFrozen) this.selected = this.firstSelection();
  }

  /** The selection stays on its command. */
  toggleCalls(): void {
    const before = this.listing;
    if (before.list !== 'commands') return;
    this.showsCalls = !this.showsCalls;
    const { listing, selected } = this;
    if (selected !== null && listing.list === 'commands')
      this.selected = Math.max(
        0,
        listing.rows.findIndex(
          ({ command, gap }) => gap === undefined && command === before.rows[selected]?.command,
        ),
      );
    this.redraw();
  }

  toggleFreeze(): void {
    if (this.isFrozen) this.resume();
    else this.move(0, 'row');
  }

  /** Lets the list move again, unless the user has selected another row since it was frozen. */
  takeBackFreeze(): void {
    if (this.isFrozen && this.selected === this.firstSelection()) this.resume();
  }

  /** The first move only freezes the list, and selects the newest command or the top row. */
  move(step: number, unit: 'row' | 'screen' | 'end'): void {
    this.frozen ??= {
      ...this.seen,
      commands: this.commands.copy(),
      clientErrors: new Map(this.clientErrors),
    };
    const { length } = this.listing.rows;
    const rows = { row: this.selected === null ? 0 : 1, screen: this.screenRows, end: length }[unit];
    this.selected = Math.max(0, Math.min(length - 1, (this.selected ?? this.firstSelection()) + step * rows));
    this.redraw();
  }

  /** Lets the list move again, or else clears the filter. */
  back(): void {
    if (!this.isFrozen) this.filter = '';
    this.resume();
  }

  clear(): void {
    this.commands = new RecentCommands();
    this.groups = new CommandGroups();
    this.clientErrors = new Map();
    this.count = 0;
    this.missed = 0;
    this.resume();
  }

  /** The key of the selected row; null if it has none. */
  selectedKey(): KeyPlace | null {
    const { list, rows } = this.listing;
    const at = this.selected ?? this.firstSelection();
    if (list === 'commands') return rows[at] === undefined ? null : keyOfRow(rows[at]);
    if (list !== 'clients') return rows[at]?.[list === 'slowest' ? 'slowest' : 'newest'] ?? null;
    const client = rows[at]?.client;
    const key = client?.keys[0];
    // A lock is not a key.
    if (client === undefined || key === undefined || client.command === 'LOCK') return null;
    return { database: client.database, key };
  }

  private forgetClosedClients(nodes: readonly NodeClients[]): void {
    if (this.clientErrors.size <= CLIENT_ERRORS_KEPT) return;
    const open = new Set(
      nodes.flatMap(({ clients, node }) => clients.map((client) => clientKey(node, client))),
    );
    this.clientErrors = new Map([...this.clientErrors].filter(([key]) => open.has(key)));
  }

  private firstSelection(): number {
    return this.list === 'commands' ? Math.max(0, this.listing.rows.length - 1) : 0;
  }

  private resume(): void {
    this.frozen = null;
    this.selected = null;
    this.redraw();
  }

  private add(seen: SeenCommand | MissedCommands): void {
    if (!this.isFrozen) this.hasNews = true;
    if (seen.type === 'missed') {
      this.commands.addGap(`${seen.node} left out ${formatCount(seen.count, 'command')}.`);
      this.missed += seen.count;
      this.missedAtMs = performance.now();
      return;
    }
    this.count += 1;
    this.commands.add(seen, this.filter);
    this.groups.add(seen);
    if (!seen.isError) return;
    const client = clientKey(seen.node, seen.client);
    this.clientErrors.set(client, (this.clientErrors.get(client) ?? 0) + 1);
  }
}

/** What a filter searches. */
function groupText({ errors, longestMs, name, pattern }: CommandGroup): string {
  return `${toPrintable(name)} ${toPrintable(pattern)}\n${errors > 0 ? 'errors' : ''}\n${longestMs >= SLOW_MS ? 'slow' : ''}`;
}
