/** The panel of the dashboard that holds the prompt of the REPL, with its scrollback. */

import { History } from '../../repl/prompt/history.js';
import { runLines } from '../../repl/prompt/loop.js';
import { PanelEditor, type PromptState } from '../../repl/prompt/panel-editor.js';
import type { Sink } from '../../repl/session/run.js';
import type { CommandLine } from '../command-line.js';
import { type ConsoleLine, rowsOf } from '../model/console-line.js';
import { Observable } from '../observable.js';
import { inputOf, pastedBy } from './key-names.js';

export interface ConsoleState extends PromptState {
  readonly isOpen: boolean;
  /** The scrollback, oldest first. */
  readonly lines: readonly ConsoleLine[];
  /** How many lines of the scrollback are below the screen. */
  readonly scroll: number;
}

const LINES_MAX = 2000;
/** Limits redrawing while a command prints a lot. */
const OUTPUT_PAUSE_MS = 30;

export class Console extends Observable {
  /** The width of the panel. */
  columns = 80;
  /** The rows that the panel has for the scrollback. */
  rows = 8;
  private state: ConsoleState;
  private readonly editor: PanelEditor;
  private onFinished = (): void => undefined;
  /** Output since the last line break. */
  private unfinished = '';
  private timer: NodeJS.Timeout | undefined;

  constructor(commandLine: CommandLine, leave: () => void) {
    super();
    this.editor = new PanelEditor(
      {
        history: new History(commandLine.historyFile),
        complete: (line, cursor) => commandLine.complete(line, cursor),
        hint: (line, cursor) => (line === '' ? null : commandLine.hint(line, cursor)),
        quoting: (line) => commandLine.quoting?.(line) ?? 'closed',
        dim: (text) => text,
      },
      {
        columns: () => this.columns,
        print: (kind, text) => this.append(kind, text),
        redraw: () => this.change({}),
      },
    );
    this.state = { ...this.editor.state, isOpen: false, lines: [], scroll: 0 };
    const decoder = new TextDecoder();
    const sink: Sink = {
      write: (chunk) =>
        this.append('answer', typeof chunk === 'string' ? chunk : decoder.decode(chunk, { stream: true })),
      writeMessage: (message) => this.append('message', message),
      clear: () => this.press('ctrl-l'),
    };
    void runLines(commandLine, this.editor, sink, () => this.nextLine()).then(leave);
  }

  readonly current = (): ConsoleState => this.state;

  open(): void {
    this.change({ isOpen: true });
  }

  /** Opens it, and runs a line as if it had been typed. While another command runs, the line is not run. */
  async enter(text: string): Promise<void> {
    const isStarted = this.editor.submit(text);
    this.change({ isOpen: true, scroll: 0 });
    if (isStarted)
      await new Promise<void>((resolve) => {
        this.onFinished = resolve;
      });
  }

  /** A paste opens the panel, and then waits for Enter. */
  press(key: string): void {
    const { editor } = this;
    const pasted = pastedBy(key);
    if (pasted !== null) {
      // The paste must not be joined to text that is out of sight.
      if (!this.state.isOpen) editor.dropUnfinished();
      editor.paste(pasted, !this.state.isOpen);
      this.open();
    } else if (key === 'ctrl-l') this.change({ lines: [], scroll: 0 });
    else if (key === 'pageup' || key === 'pagedown') this.turnPage(key === 'pageup');
    else if (key === 'escape' && this.state.isAsking) this.press('ctrl-c');
    else if (key === 'escape' ? !editor.isSearching : key === 'ctrl-c' && editor.isIdle) {
      editor.dropHeld();
      this.change({ isOpen: false });
    } else {
      editor.press(inputOf(key));
      if (this.state.isRunning) this.change(key === 'return' ? { scroll: 0 } : {});
    }
  }

  close(): void {
    this.editor.close();
  }

  private nextLine(): Promise<string | null> {
    if (this.unfinished !== '') this.append('answer', '\n');
    this.onFinished();
    const line = this.editor.readLine(': ');
    this.change({});
    return line;
  }

  /** Moves by the lines that fit the panel once they are wrapped, so that none is skipped. */
  private turnPage(isUp: boolean): void {
    const { lines, scroll } = this.state;
    const end = lines.length - scroll;
    const passed = isUp ? lines.slice(1, end).reverse() : lines.slice(end);
    let [count, room] = [0, this.rows];
    for (const line of passed) {
      room -= rowsOf(line, this.columns, this.rows).length;
      if (room < 0 && count > 0) break;
      count += 1;
    }
    this.change({ scroll: scroll + (isUp ? count : -count) });
  }

  /** Shows whole lines; the rest waits for its line break. */
  private append(kind: ConsoleLine['kind'], output: string): void {
    const lines = (this.unfinished + output).split('\n');
    this.unfinished = lines.pop() ?? '';
    for (const text of lines) this.say({ kind, text });
  }

  private say(line: ConsoleLine): void {
    const { lines, scroll } = this.state;
    // Keeps the same lines on the screen after scrolling back.
    this.state = {
      ...this.state,
      lines: [...lines, line].slice(-LINES_MAX),
      scroll: scroll === 0 ? 0 : scroll + 1,
    };
    this.timer ??= setTimeout(() => this.change({}), OUTPUT_PAUSE_MS);
  }

  private change(changes: Partial<ConsoleState>): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    const prompt = this.editor.state;
    const isNewQuestion = prompt.isAsking && !this.state.isAsking;
    this.state = { ...this.state, ...prompt, ...changes, ...(isNewQuestion && { isOpen: true, scroll: 0 }) };
    this.notifyListeners();
  }
}
