/** The changes of the view, and the actions on the cluster, that keys ask for. `focus.ts` says who gets a key. */

import { UserError } from '../../../base/errors/user-error.js';
import { toText } from '../../../base/text/binary-text.js';
import type { KeyUse } from '../../../cluster/api/key-use.js';
import type { EngineName } from '../../../contracts/report/engines.js';
import { UNCHANGED, whatIfAfter } from '../../ring/what-if.js';
import type { OpenedCluster } from '../cluster-choice.js';
import type { AnsweredLine, CommandLine } from '../command-line.js';
import { type ClusterState, focusOf, logNodeOf, raftReport, ringMembersOf } from '../model/cluster-state.js';
import { Observable } from '../observable.js';
import type { Replay } from '../replay/replay.js';
import type { DashboardStore } from '../store.js';
import { Acting } from './acting.js';
import { ActionQueue } from './action-queue.js';
import { ChangeChoice } from './change-choice.js';
import { ClusterList } from './cluster-list.js';
import { type Arrival, ClusterSwitch, type Switching } from './cluster-switch.js';
import { CommandBrowser } from './commands/command-browser.js';
import { Console } from './console.js';
import { Field, type Filtered } from './field.js';
import { FirstLetters } from './first-letters.js';
import { Freezing } from './freezing.js';
import type { KeyTerminal } from './keys/key-actions.js';
import { KeyBrowser } from './keys/key-browser.js';
import { OwnWrite } from './own-write.js';
import { Partitioning } from './partitioning.js';
import { Player } from './player.js';
import { Quitting } from './quitting.js';
import { ShardChoice, type ShardPlace } from './shard-choice.js';
import {
  FIRST_STATE,
  shownChange,
  shownPlacementChange,
  subjectOf,
  type View,
  type ViewState,
} from './view-state.js';

export interface ControllerParts extends Pick<OpenedCluster, 'actions' | 'commandLine'> {
  readonly store: DashboardStore;
  /** Omitted if there is no other cluster to switch to. */
  readonly switching?: Switching | undefined;
  /** Null or omitted: the dashboard shows a live cluster. */
  readonly replay?: Replay | null;
  /** Whether values are decoded, indented and coloured; they are if omitted. */
  readonly isPretty?: boolean | undefined;
  /** What divides keys in their tree; a colon if omitted. */
  readonly separator?: string | undefined;
  /** The view to start with; the overview if omitted. */
  readonly view?: View;
  /** What quitting does, for the help. */
  readonly leaving?: string;
  /** Quitting ends the cluster, so `q` waits like the other keys that change it. */
  readonly endsCluster?: boolean;
  readonly leave: () => void;
  /** Called after each line that has run at the prompt. */
  readonly onAnswer?: ((answered: AnsweredLine) => void) | undefined;
  readonly terminal: KeyTerminal;
  /** Suspends the process; omitted if there is no shell to resume it. */
  readonly suspend?: () => void;
}

/** What the user can do in this dashboard. */
export interface Abilities {
  readonly act: boolean;
  /** Whether conclave started the nodes, and so can stop and disturb them. */
  readonly ownsProcesses: boolean;
  readonly command: boolean;
  /** Whether it can show another cluster. */
  readonly switch?: boolean;
  /** Whether the dashboard shows a replay, not a live cluster. */
  readonly replay: boolean;
  /** As in `DashboardSource`. */
  readonly isInferred?: boolean;
  readonly engine: EngineName;
  /** Left out without shards. */
  readonly shards?: ShardPlace | undefined;
  /** What quitting does, for the help. */
  readonly leaving: string;
  readonly endsCluster?: boolean;
}

export class Controller extends Observable {
  /** The command line; null if the dashboard has none. */
  readonly commands: Console | null;
  /** Acts on the cluster; null if the dashboard is read-only. */
  readonly acting: Acting | null;
  /** Chooses the nodes of a partition; null if the dashboard is read-only. */
  readonly partitioning: Partitioning | null;
  /** Plays a replay; null for a live cluster. */
  readonly player: Player | null;
  readonly freezing: Freezing;
  readonly field: Field;
  readonly shards: ShardChoice;
  /** Null without a command line, where every letter is a key. */
  readonly letters: FirstLetters | null;
  readonly quitting = new Quitting(
    () => this.leaveInTurn(),
    (pending) => this.change({ pending }),
  );
  readonly ownWrite: OwnWrite;
  readonly changes = new ChangeChoice(() => this.change({}));
  /** The view of keys; null if the source has none. */
  readonly keys: KeyBrowser | null;
  /** The view of the application; null if the source has none. */
  readonly application: CommandBrowser | null;
  /** Both are null if the dashboard cannot switch. */
  readonly clusterSwitch: ClusterSwitch | null = null;
  readonly clusterList: ClusterList | null = null;
  /** How many lines of the help are on the screen, and how far they can scroll. The view sets both. */
  readonly helpRoom = { rows: 1, topMax: 0 };
  private state: ViewState;
  private identity: ClusterState['identity'];
  private readonly queue = new ActionQueue((queued) => this.change({ queued }));
  private readonly stopKeepingSelection: () => void;

  constructor(private readonly parts: ControllerParts) {
    super();
    const { actions, commandLine, replay = null, store } = parts;
    const view = {
      current: this.current,
      change: (changes: Partial<ViewState>): void => this.change(changes),
    };
    const acting = actions === null ? null : new Acting(actions, store, view, this.queue);
    this.acting = acting;
    this.partitioning =
      acting === null ? null : new Partitioning(store, view, (group) => acting.partition(group));
    this.field = new Field(view);
    this.shards = new ShardChoice(store, view);
    this.keys =
      store.source.readKeys === undefined
        ? null
        : new KeyBrowser(store.source.readKeys, {
            acting,
            terminal: parts.terminal,
            isPretty: parts.isPretty ?? true,
            separator: parts.separator,
            readSizes: store.source.readSizes,
            past: store.source.past,
            askLine: (prompt, onAnswer) => this.field.ask(prompt, onAnswer),
            redraw: () => this.change({}),
          });
    const { followCommands } = store.source;
    this.application =
      followCommands === undefined ? null : new CommandBrowser(followCommands, () => this.change({}));
    this.ownWrite = new OwnWrite(store, view);
    const { switching } = parts;
    if (switching !== undefined) {
      const name = store.source.membership.cluster;
      const clusterSwitch = new ClusterSwitch(switching, { ...view, name, prepare: this.prepareSwitch });
      this.clusterSwitch = clusterSwitch;
      this.clusterList = new ClusterList({
        ...view,
        shown: name,
        list: () => switching.clusters.list(),
        switchTo: (other) => clusterSwitch.to(other, { isAtPrompt: false, hasInputAhead: false }),
      });
    }
    this.commands = commandLine && this.consoleFor(commandLine);
    this.letters =
      commandLine &&
      new FirstLetters({
        names: commandLine.names,
        begin: (key) => this.openPrompt(key),
        showPending: (pending) => this.change({ pending }),
      });
    this.player = replay === null ? null : new Player(replay, view);
    this.freezing = new Freezing(store, view, this.player);
    const selected = store.source.membership.nodes[0]?.id ?? '';
    this.state = { ...FIRST_STATE, view: parts.view ?? 'overview', selected };
    this.identity = store.current().identity;
    this.stopKeepingSelection = store.subscribe(this.keepSelection);
  }

  get can(): Abilities {
    const { leaving = 'quit; the cluster keeps running' } = this.parts;
    const abilities = {
      act: this.acting !== null,
      ownsProcesses: this.parts.actions?.ownsProcesses === true,
      command: this.commands !== null,
      switch: this.clusterSwitch !== null,
      replay: this.player !== null,
      endsCluster: this.parts.endsCluster === true,
      isInferred: this.parts.store.source.isInferred === true,
    };
    return { ...abilities, engine: this.engine, leaving, shards: this.shards.place };
  }

  readonly current = (): ViewState => this.state;

  readonly leave = (): void => this.parts.leave();

  readonly suspend = (): void => this.parts.suspend?.();

  /** With a `key`, that text or paste begins a new line. Returns false if there is no prompt. */
  openPrompt(key?: string): boolean {
    if (this.commands === null) return false;
    if (this.state.overlay === 'help') this.toggle('help');
    if (key !== undefined) this.takeBackSpace();
    this.commands.open(key);
    return true;
  }

  /** Runs `action`, and returns a function that restores the fields of the state that it has changed. */
  reversibly(action: () => void): () => void {
    const before = this.state;
    action();
    const changed = Object.entries(before).filter(([name, value]) => value !== Reflect.get(this.state, name));
    return () => this.change(Object.fromEntries(changed));
  }

  /** The state on the screen: the newest, or a past one while frozen. */
  shown(): ClusterState {
    const { frozen } = this.state;
    const newest = this.parts.store.current();
    const past = frozen?.frames[frozen.position] ?? newest;
    // A shard that was open at that time must not replace the grid.
    return past.opened !== null && newest.opened === null ? { ...past, opened: null } : past;
  }

  /** Starts the replay once the whole run is known. */
  replayFrom(violationMs: number | null): void {
    this.player?.open(this.parts.store.remembered(), violationMs);
  }

  /** Continues where the user was on the former cluster, and says what the switch has ended. */
  arrive({ isPromptOpen, notices, view }: Arrival): void {
    this.show(view);
    if (isPromptOpen)
      this.commands?.announce([`cluster ${this.parts.store.source.membership.cluster}`, ...notices]);
    else if (notices.length > 0) this.remark(notices.join(' '));
  }

  close(): void {
    this.clusterSwitch?.close();
    this.clusterList?.close();
    this.stopKeepingSelection();
    this.letters?.forget();
    this.quitting.forget();
    this.queue.close();
    this.ownWrite.close();
    this.application?.close();
    this.player?.close();
    this.commands?.close();
  }

  /** For the key `q`. Where it ends the cluster, it has already waited for a second letter. */
  quit(): void {
    if (this.parts.endsCluster === true && this.letters !== null) this.leaveInTurn();
    else this.quitting.begin();
  }

  remark(remark: string | null): void {
    if (remark !== (this.state.remark ?? null)) this.change({ remark });
  }

  show(view: View): void {
    this.change({ view, overlay: null, scroll: 0, entry: null, showsMetadata: false });
  }

  toggle(overlay: 'help' | 'details'): void {
    const help = { ...FIRST_STATE.help, isAboutDetails: this.state.overlay === 'details' };
    this.change({ overlay: this.state.overlay === overlay ? null : overlay, help });
  }

  /** Turns from the page of keys to the page of words, or back. */
  turnHelp(): void {
    this.change({ help: { ...this.state.help, showsWords: !this.state.help.showsWords, top: 0 } });
  }

  scrollHelp(lines: number): void {
    const top = Math.max(0, Math.min(this.state.help.top, this.helpRoom.topMax) + lines);
    this.change({ help: { ...this.state.help, top } });
  }

  /** Explains the rule that was at work last, or ends that. */
  toggleRule(): void {
    this.change({ explainsRule: !this.state.explainsRule });
  }

  /** Changes the what-if of the ring view, and never the cluster. */
  tryOnRing(key: string): void {
    const { selected, whatIf } = this.state;
    this.change({ whatIf: whatIfAfter(whatIf ?? UNCHANGED, key, ringMembersOf(this.shown()), selected) });
  }

  /** Closes what is open, one thing at a time. */
  back(): void {
    const { explainsRule, overlay, filter, frozen, scroll } = this.state;
    const change = shownChange(this.shown(), this.state) ?? shownPlacementChange(this.shown(), this.state);
    if (overlay !== null) this.change({ overlay: null });
    else if (explainsRule) this.toggleRule();
    else if (this.state.view === 'ring' && this.state.whatIf !== null) this.change({ whatIf: null });
    else if (this.state.view === 'ring' && change !== null) this.change({ hiddenChange: change });
    else if (filter !== '') this.change({ filter: '' });
    else if (frozen !== null && this.player === null) this.change({ frozen: null });
    else if (scroll > 0 || this.state.entry !== null) this.change({ scroll: 0, entry: null });
    else if (this.parts.store.current().opened !== null) this.shards.close();
    else this.show('overview');
  }

  /** Scrolls the timeline view; elsewhere selects another shard or node. */
  move(step: 1 | -1): void {
    if (this.state.view === 'timeline' && this.state.overlay === null) this.scroll(-step);
    else if (this.shards.isActive) this.shards.move(step);
    else this.select(step);
  }

  /** Selects the next or previous node. */
  select(step: 1 | -1): void {
    const names = focusOf(this.parts.store.current()).nodes.map(({ id }) => id);
    const position = names.indexOf(this.state.selected) + step;
    this.change({ selected: names[(position + names.length) % names.length] ?? '' });
  }

  /** Selects an older or newer entry of the listed log. Beyond the end, the selection follows the newest one. */
  selectEntry(step: number): void {
    const node = logNodeOf(focusOf(this.shown()), this.state.selected);
    const report = node === undefined ? null : raftReport(node);
    if (report === null) return;
    const { firstLogIndex, lastLogIndex } = report;
    const wanted = Math.min(this.state.entry ?? lastLogIndex, lastLogIndex) + step;
    this.change({
      entry: wanted > lastLogIndex ? null : Math.max(Math.min(firstLogIndex, lastLogIndex), wanted),
    });
  }

  /** Positive: back in time. */
  scroll(entries: number): void {
    const last = Math.max(0, focusOf(this.shown()).timeline.entries.length - 1);
    this.change({ scroll: Math.min(last, Math.max(0, this.state.scroll + entries)) });
  }

  /** Opens the input line for a filter, or for a key in views that look up keys. */
  openLine(filtered: Filtered | null = null): void {
    const ofView: Filtered = this.showsKeys
      ? { filter: this.state.key, setFilter: (key) => this.showKey(key) }
      : { filter: this.state.filter, setFilter: (filter) => this.change({ filter, scroll: 0 }) };
    this.field.open(filtered ?? ofView);
  }

  /** Keys that were pressed earlier still act, so that no fault stays whose heal was asked for. */
  private leaveInTurn(): void {
    const { leave } = this.parts;
    if (this.queue.hasWaiting) this.queue.run('quit', async () => leave()).catch(() => undefined);
    else leave();
  }

  /** Drops the letters that wait. Throws if a switch would cut work short, or let the rest of a transaction run elsewhere. */
  private readonly prepareSwitch = (isAtPrompt: boolean): void => {
    const refusal = (reason: string, hint: string): UserError =>
      new UserError('PRECONDITION_FAILED', `Cannot switch clusters: ${reason}.`, hint);
    const action = this.acting?.unfinished ?? this.state.queued[0];
    if (!isAtPrompt && this.commands?.current().isRunning === true)
      throw refusal('a command is running', 'Wait for it, or stop it with Ctrl-C at the prompt.');
    if (action !== undefined) throw refusal(`"${action}" has not finished`, 'Try again when it has.');
    if (this.parts.commandLine?.hasTransaction?.() === true)
      throw refusal('MULTI or WATCH is open', 'End it at the prompt with EXEC, DISCARD or UNWATCH.');
    this.letters?.forget();
  };

  /** A space before a command has frozen the screen, which would hide the effect. Whoever has moved since then meant to freeze it. */
  private takeBackSpace(): void {
    const { application, state } = this;
    if (state.frozen !== null && state.frozen.position === state.frozen.frames.length - 1)
      this.freezing.toggle();
    if (state.view === 'application') application?.takeBackFreeze();
  }

  showKey(key: string): void {
    this.change({ key, ...this.shards.ofKey(key) });
  }

  private consoleFor(commandLine: CommandLine): Console {
    return new Console(commandLine, this.queue, {
      leave: () => this.leaveInTurn(),
      lend: this.parts.terminal.lend,
      clusterSwitch: this.clusterSwitch,
      onKeyUse: (use) => this.mark(use),
      onClusterChange: (change) => this.parts.store.logCommand(change),
      onAnswer: (answered) => {
        if (this.commands?.hasBacklog !== true) this.ownWrite.answered();
        this.parts.onAnswer?.(answered);
      },
    });
  }

  /** Points the logs, the ring, the grid and the registers at what a command does. */
  private mark(use: KeyUse): void {
    if (use.kind === 'write') this.ownWrite.sent(use.command, use.key);
    const key = toText(use.key ?? '') ?? '';
    if (key !== this.state.key && this.commands?.hasBacklog !== true) this.showKey(key);
  }

  private get showsKeys(): boolean {
    const { view } = this.state;
    return view === 'ring' || (view === 'log' && subjectOf(this.engine) === 'registers');
  }

  /** Can change while the dashboard is open: a new cluster may have taken the name. */
  private get engine(): EngineName {
    return this.parts.store.current().engine;
  }

  /** Keeps an existing node selected when nodes are removed, or a new cluster has others. */
  private readonly keepSelection = (): void => {
    this.shards.keepSelection();
    const { identity } = this.parts.store.current();
    this.application?.setCluster(identity);
    // A key that waits was meant for the node that was selected, and for no other.
    if (identity !== this.identity) this.letters?.forget();
    this.identity = identity;
    const { nodes } = focusOf(this.parts.store.current());
    const [first] = nodes;
    if (first === undefined || nodes.some(({ id }) => id === this.state.selected)) return;
    this.letters?.forget();
    this.change({ selected: first.id });
  };

  private change(changes: Partial<ViewState>): void {
    this.state = { ...this.state, ...changes };
    this.shards.follow();
    this.notifyListeners();
  }
}
