/** The panel of the dashboard that holds the prompt of the REPL, with its scrollback. */

import type { KeyUse } from '../../../cluster/api/key-use.js';
import { History } from '../../repl/prompt/history.js';
import { runLines } from '../../repl/prompt/loop.js';
import { PanelEditor, type PromptState } from '../../repl/prompt/panel-editor.js';
import type { Sink, UserTerminal } from '../../repl/session/run.js';
import { inputOf, pastedBy } from '../../terminal/key-input.js';
import type { LendTerminal } from '../../terminal/user-program.js';
import type { AnsweredLine, CommandLine } from '../command-line.js';
import { type ConsoleLine, Scrollback } from '../model/scrollback.js';
import { Observable } from '../observable.js';
import type { ActionQueue } from './action-queue.js';
import { type ClusterSwitch, DISCARDED } from './cluster-switch.js';

export interface ConsoleState extends PromptState {
  readonly isOpen: boolean;
}

interface ConsoleListener {
  /** The user has typed a command to quit. */
  readonly leave: () => void;
  /** Null or omitted if the dashboard cannot switch. */
  readonly clusterSwitch?: ClusterSwitch | null;
  /** Called before each write of a line, and for its first other use of a key. */
  onKeyUse?(use: KeyUse): void;
  readonly onClusterChange?: UserTerminal['onClusterChange'];
  /** For the editor of `edit`. */
  readonly lend?: LendTerminal;
  onAnswer?(answered: AnsweredLine): void;
}

/** The views keep naming their keys while the prompt takes all text. */
const SINGLE_KEY_HINT = '  (for single keys, press Esc first)';
/** Limits redrawing while a command prints a lot. */
const OUTPUT_PAUSE_MS = 30;
const QUEUED_LINES_DRAWN_MAX = 10;
const SETTING = /^\s*\./;

export class Console extends Observable {
  /** The width of the panel. */
  columns = 80;
  /** The rows that the panel has for the scrollback. */
  rows = 8;
  scrollback = new Scrollback();
  private state: ConsoleState;
  private readonly editor: PanelEditor;
  private onFinished = (): void => undefined;
  /** Output since the last line break. */
  private unfinished = '';
  /** The latest answer is read from its end. */
  private showsEnd = false;
  private hasSteppedAside = false;
  private isClosed = false;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly commandLine: CommandLine,
    private readonly queue: ActionQueue,
    private readonly listener: ConsoleListener,
  ) {
    super();
    this.editor = new PanelEditor(
      {
        history: new History(commandLine.historyFile),
        complete: (line, cursor) => commandLine.complete(line, cursor),
        hint: (line, cursor) => {
          if (line.length === 1) return SINGLE_KEY_HINT;
          return line === '' ? null : commandLine.hint(line, cursor);
        },
        quoting: (line) => commandLine.quoting?.(line) ?? 'closed',
        dim: (text) => text,
      },
      {
        columns: () => this.columns,
        print: (kind, text) => {
          if (kind === 'typed') this.scrollback.beginAnswer();
          this.append(kind, text);
        },
        list: (text) => {
          this.scrollback.beginAnswer();
          this.append('message', text);
          this.scrollback.showAnswer();
        },
        redraw: () => this.change({}),
      },
    );
    this.state = { ...this.editor.state, isOpen: false };
    const decoder = new TextDecoder();
    const sink: Sink = {
      write: (chunk) =>
        this.append('answer', typeof chunk === 'string' ? chunk : decoder.decode(chunk, { stream: true })),
      writeMessage: (message) => this.append('message', message),
      clear: () => this.press('ctrl-l'),
      showEnd: () => {
        this.showsEnd = true;
      },
    };
    void runLines({ run: this.run }, this.editor, sink, () => this.nextLine()).then(() => {
      if (!this.isClosed) listener.leave();
    });
  }

  readonly current = (): ConsoleState => this.state;

  get example(): string {
    return this.commandLine.example;
  }

  /** Whether so many lines of a paste wait that a frame for each would take longer than running them. */
  get hasBacklog(): boolean {
    return this.state.queuedLines > QUEUED_LINES_DRAWN_MAX;
  }

  /** Whether no command runs, and no text is in sight. */
  get isEmpty(): boolean {
    return this.state.isOpen ? this.editor.isIdle : !this.state.isRunning;
  }

  /** With a `key`, that text begins a new line, since it must not be joined to text that is out of sight. A paste then waits for Enter. */
  open(key?: string): void {
    if (key !== undefined) {
      const pasted = pastedBy(key);
      this.editor.dropUnfinished();
      if (pasted === null) this.editor.press(inputOf(key));
      else this.editor.paste(pasted, true);
    }
    this.change({ isOpen: true });
  }

  /** Opens it, and runs a line as if it had been typed. While another command runs, the line is not run. */
  async enter(text: string): Promise<void> {
    const isStarted = this.editor.submit(text);
    this.change({ isOpen: true });
    if (isStarted)
      await new Promise<void>((resolve) => {
        this.onFinished = resolve;
      });
  }

  /** Takes a key while the panel is open. */
  press(key: string): void {
    const { editor } = this;
    const pasted = pastedBy(key);
    if (pasted !== null) editor.paste(pasted, false);
    else if (key === 'ctrl-l') this.scrollback = new Scrollback();
    else if (key === 'pageup' || key === 'pagedown')
      this.scrollback.turnPage(key === 'pageup' ? -1 : 1, this.columns, this.rows);
    else if (key === 'escape' && this.state.isAsking) this.press('ctrl-c');
    else if (key === 'escape' ? !editor.isSearching : key === 'ctrl-c' && editor.isIdle) this.hide();
    else {
      if (key === 'return' && editor.isIdle) this.readOn();
      editor.press(inputOf(key));
    }
    this.change({});
  }

  /** If the line is one digit, which is no command, removes it, closes the panel and returns it. Otherwise returns null. */
  takeDigit(): string | null {
    const digit = this.state.isOpen ? this.editor.takeLine(/^[1-9]$/) : null;
    if (digit !== null) this.hide();
    return digit;
  }

  /** Closes the panel to make room for a picture, unless the user is typing. If a command that still runs fails, it opens again. */
  stepAside(): void {
    const { isAsking, isOpen, isRunning, line } = this.state;
    if (!isOpen || isAsking || line.text !== '') return;
    this.hasSteppedAside = isRunning;
    this.hide();
  }

  /** Opens it, and shows messages that no command has printed. */
  announce(lines: readonly string[]): void {
    this.append('message', `${lines.join('\n')}\n`);
    this.open();
  }

  close(): void {
    this.isClosed = true;
    this.editor.close();
  }

  /** A long answer must not take the screen again when the prompt opens next. */
  private hide(): void {
    this.editor.dropHeld();
    if (!this.state.isRunning) this.scrollback.beginAnswer();
    this.change({ isOpen: false });
  }

  /** As in a pager, Enter shows more, since many keyboards lack PgDn. After the last page, the view gets its room back. */
  readOn(): void {
    const { columns, rows, scrollback } = this;
    if (scrollback.page(columns, rows).below > 0) scrollback.turnPage(1, columns, rows);
    else scrollback.beginAnswer();
    this.change({});
  }

  private readonly run: CommandLine['run'] = async (line, options) => {
    let use: KeyUse | null = null;
    const onKeyUse = (next: KeyUse): void => {
      if (use !== null && next.kind !== 'write') return;
      use = next;
      this.listener.onKeyUse?.(next);
    };
    let hasAsked = false;
    const confirm = (question: string): Promise<boolean> => {
      hasAsked = true;
      return options.terminal.confirm(question);
    };
    // What a stream has printed until Ctrl-C should not take the screen afterwards.
    options.signal.addEventListener('abort', () => this.scrollback.beginAnswer());
    this.showsEnd = false;
    this.hasSteppedAside = false;
    const { clusterSwitch, lend, onClusterChange } = this.listener;
    let triesSwitch = false;
    const switchCluster = clusterSwitch
      ? (name: string): Promise<void> => {
          triesSwitch = true;
          return clusterSwitch.to(name, { isAtPrompt: true, hasInputAhead: this.editor.hasInputAhead });
        }
      : undefined;
    const terminal = { confirm, lend, onClusterChange, onKeyUse, switchCluster };
    const answer = await this.runInTurn(line, { ...options, terminal });
    // What follows `.cluster NAME` is meant for that cluster, even if the line is refused or mistyped.
    if (answer.ok === false && (triesSwitch || SETTING.test(line))) {
      const hasDropped = this.editor.dropInputAhead() || (triesSwitch && clusterSwitch?.hasDropped);
      if (hasDropped) this.append('message', `${DISCARDED}\n`);
    }
    if (this.unfinished !== '') this.append('answer', '\n');
    if (line === '') return answer;
    // Whoever has answered a question is reading the end.
    if (!hasAsked && !this.showsEnd) this.scrollback.showAnswer();
    if (this.hasSteppedAside && answer.ok === false) this.open();
    this.listener.onAnswer?.({ line, ok: answer.ok === true, use });
    return answer;
  };

  /** A line must not overtake the keys that were pressed before it. */
  private readonly runInTurn: CommandLine['run'] = (line, options) => {
    const { commandLine, queue } = this;
    if (line === '') return commandLine.run(line, options);
    if (queue.last !== null) this.append('message', `Waiting for "${queue.last}".\n`);
    return queue
      .run('the command', () => commandLine.run(line, options), { mayBlock: true, signal: options.signal })
      .catch(() => {
        this.append('message', 'Interrupted; the command was not run.\n');
        return { leaves: false, ok: false };
      });
  };

  private nextLine(): Promise<string | null> {
    this.onFinished();
    const line = this.editor.readLine(': ');
    this.change({});
    return line;
  }

  /** Shows whole lines; the rest waits for its line break. */
  private append(kind: ConsoleLine['kind'], output: string): void {
    const lines = (this.unfinished + output).split('\n');
    this.unfinished = lines.pop() ?? '';
    for (const text of lines) this.scrollback.add({ kind, text });
    this.timer ??= setTimeout(this.draw, OUTPUT_PAUSE_MS);
  }

  private change(changes: Partial<ConsoleState>): void {
    const prompt = this.editor.state;
    const isNewQuestion = prompt.isAsking && !this.state.isAsking;
    if (isNewQuestion) this.scrollback.showEnd();
    this.state = { ...this.state, ...prompt, ...changes, ...(isNewQuestion && { isOpen: true }) };
    if (this.hasBacklog) this.timer ??= setTimeout(this.draw, OUTPUT_PAUSE_MS);
    else this.draw();
  }

  /** The scrollback changes in place, so the view needs a new state to notice that. */
  private readonly draw = (): void => {
    clearTimeout(this.timer);
    this.timer = undefined;
    this.state = { ...this.state };
    this.notifyListeners();
  };
}
