/**
 * The line editor of the prompt. Editing and history keys are those of node:readline. This adds hints, search
 * with Ctrl-R, lists of candidates, pastes of several lines, and a queue for keys typed while a command runs.
 */
import {
  clearLine,
  createInterface,
  emitKeypressEvents,
  type Interface,
  type Key,
  moveCursor,
} from 'node:readline';
import { PassThrough } from 'node:stream';
import type { ReadStream, WriteStream } from 'node:tty';
import { fittingStart, textWidth } from '../../../base/text/text-width.js';
import { Suspension } from '../../terminal/suspension.js';
import { commonPrefix, formatCandidates } from './candidates.js';
import type { Completion } from './complete.js';
import { type History, isSecret } from './history.js';
import { ReverseSearch } from './reverse-search.js';
import { TerminalModes } from './terminal-modes.js';

export interface EditorOptions {
  readonly input: ReadStream;
  readonly output: WriteStream;
  readonly history: History;
  readonly complete: (line: string, cursor: number) => Promise<Completion>;
  /** The hint to show after the cursor, or null. */
  readonly hint: (line: string, cursor: number) => string | null;
  readonly dim: (text: string) => string;
}

interface Keypress {
  readonly text: string | undefined;
  readonly key: Key;
}

const HISTORY_LINES_MAX = 1000;

export class LineEditor {
  /** Called for Ctrl-C while a command runs. */
  onInterrupt: () => void = () => {};
  private readonly modes: TerminalModes;
  private readonly suspension = new Suspension({
    leave: () => this.modes.restore(),
    enter: () => this.resume(),
  });
  private readonly editor: Interface;
  /** Keys typed while no line was being read. */
  private waiting: Keypress[] = [];
  private prompt = '';
  private resolveLine: ((line: string | null) => void) | null = null;
  private isCompleting = false;
  private isPasting = false;
  private hintWidth = 0;
  private search: ReverseSearch | null = null;
  private lastKeyWasTab = false;
  private hasEnded = false;

  constructor(private readonly options: EditorOptions) {
    const { input, output, history } = options;
    this.modes = new TerminalModes(input, output);
    const others = output.listeners('resize');
    // It receives its keys through `write`; its own input stays empty.
    this.editor = createInterface({
      input: new PassThrough(),
      output,
      terminal: true,
      history: [...history.newestFirst],
      historySize: HISTORY_LINES_MAX,
    });
    // Its resize listener would draw a prompt into the output of a running command.
    for (const listener of output.listeners('resize')) {
      if (!others.includes(listener)) output.removeListener('resize', listener as () => void);
    }
    output.on('resize', this.redraw);
    this.editor.on('line', (line) => this.finish(line));
    this.editor.on('history', (lines) => {
      if (isSecret(lines[0] ?? '')) lines.shift();
    });
    emitKeypressEvents(input);
    input.on('keypress', this.receive);
    for (const event of ['end', 'close', 'error']) input.once(event, this.endOfInput);
    this.modes.set();
    input.resume();
  }

  /**
   * Resolves with null if the user leaves or the terminal is closed. Must not be called again before it has
   * resolved.
   */
  readLine(prompt: string): Promise<string | null> {
    return new Promise((resolve) => {
      this.resolveLine = resolve;
      this.prompt = prompt;
      if (this.hasEnded) {
        this.finish(null);
        return;
      }
      this.editor.setPrompt(prompt);
      this.editor.prompt();
      this.handleWaiting();
    });
  }

  /** Changes the prompt while the line is edited. */
  setPrompt(prompt: string): void {
    if (prompt === this.prompt) return;
    this.prompt = prompt;
    if (this.resolveLine === null || this.search !== null || this.isCompleting) return;
    this.eraseHint();
    this.editor.setPrompt(prompt);
    this.editor.prompt(true);
    this.drawHint();
  }

  /** Restores the terminal. */
  close(): void {
    const { input } = this.options;
    input.removeListener('keypress', this.receive);
    this.options.output.removeListener('resize', this.redraw);
    this.suspension.close();
    this.editor.close();
    this.modes.restore();
    input.pause();
  }

  private readonly receive = (text: string | undefined, key: Key): void => {
    if (this.resolveLine === null && key.ctrl === true && key.name === 'c') {
      this.waiting = [];
      this.onInterrupt();
    } else this.waiting.push({ text, key });
    this.handleWaiting();
  };

  private readonly redraw = (): void => {
    if (this.resolveLine !== null) this.editor.prompt(true);
  };

  private readonly endOfInput = (): void => {
    this.hasEnded = true;
    this.onInterrupt();
    this.finish(null);
  };

  private handleWaiting(): void {
    while (this.resolveLine !== null && !this.isCompleting) {
      const next = this.waiting.shift();
      if (next === undefined) break;
      this.handle(next);
    }
  }

  private handle({ text, key }: Keypress): void {
    this.eraseHint();
    const wasTab = this.lastKeyWasTab;
    this.lastKeyWasTab = false;
    if (key.name === 'paste-start' || key.name === 'paste-end') this.isPasting = key.name === 'paste-start';
    else if (this.isPasting) this.paste(text, key);
    else if (this.search !== null) this.handleInSearch(this.search, text, key);
    else if (key.name === 'tab') void this.complete(wasTab);
    else if (!this.handleControl(key)) this.editor.write(text ?? '', key);
    this.drawHint();
  }

  /**
   * Handles a key within pasted text: a tab becomes a space, a line break ends the line, and other control
   * characters are dropped.
   */
  private paste(text: string | undefined, key: Key): void {
    if (key.name === 'return' || key.name === 'enter') this.editor.write(text ?? '', key);
    else if (key.name === 'tab') this.editor.write(' ');
    else if (text !== undefined && !/\p{Cc}/u.test(text)) this.editor.write(text);
  }

  /** Handles the Ctrl keys that differ from readline; returns false for all others. */
  private handleControl(key: Key): boolean {
    if (key.ctrl !== true) return false;
    const { line } = this.editor;
    switch (key.name) {
      case 'c':
        this.setLine(line);
        this.options.output.write(line === '' ? '\n' : '^C\n');
        this.forgetRows();
        this.setLine('');
        return true;
      case 'd':
        if (line !== '') return false;
        this.options.output.write('\n');
        this.finish(null);
        return true;
      case 'r':
        this.search = new ReverseSearch(this.options.history.newestFirst, line);
        this.showSearch(this.search);
        return true;
      case 'z':
        this.suspension.suspend();
        return true;
      default:
        return false;
    }
  }

  private handleInSearch(search: ReverseSearch, text: string | undefined, key: Key): void {
    const isCancel = key.ctrl === true && (key.name === 'g' || key.name === 'c');
    if (isCancel) {
      this.endSearch(search.original);
      return;
    }
    if (key.ctrl === true && key.name === 'r') search.older();
    else if (key.name === 'backspace') search.erase();
    else if (text !== undefined && !/\p{Cc}/u.test(text)) search.type(text);
    else {
      // Any other key accepts the match and then has its usual effect.
      this.endSearch(search.match ?? search.original);
      if (key.name !== 'escape' && key.name !== 'tab') this.editor.write(text ?? '', key);
      return;
    }
    this.showSearch(search);
  }

  private showSearch(search: ReverseSearch): void {
    const { match, query } = search;
    this.editor.setPrompt(`(${match === null ? 'not found' : 'search'}) ${query}: `);
    this.setLine(match ?? '');
  }

  private endSearch(line: string): void {
    this.search = null;
    this.editor.setPrompt(this.prompt);
    this.setLine(line);
  }

  private async complete(isSecondTab: boolean): Promise<void> {
    const { line, cursor } = this.editor;
    this.isCompleting = true;
    const { start, candidates } = await this.options.complete(line, cursor);
    this.isCompleting = false;
    this.lastKeyWasTab = true;
    this.eraseHint();
    const typed = line.slice(start, cursor);
    const shared = commonPrefix(candidates);
    const addition = candidates.length === 1 ? `${shared} ` : shared;
    if (addition.startsWith(typed) && addition.length > typed.length)
      this.editor.write(addition.slice(typed.length));
    else if (candidates.length > 0 && !shared.startsWith(typed)) this.replaceWord(start, cursor, addition);
    else if (candidates.length > 1 && isSecondTab) this.list(candidates);
    this.drawHint();
    this.handleWaiting();
  }

  /** For a candidate that does not start with the typed text because it is quoted. */
  private replaceWord(start: number, cursor: number, word: string): void {
    for (let left = cursor - start; left > 0; left -= 1) this.editor.write('', { name: 'backspace' });
    this.editor.write(word);
  }

  private list(candidates: readonly string[]): void {
    const { output } = this.options;
    output.write(`\n${formatCandidates(candidates, output.columns)}`);
    this.forgetRows();
    this.editor.prompt(true);
  }

  /** Replaces the edited line and puts the cursor at its end. */
  private setLine(line: string): void {
    this.editor.write('', { ctrl: true, name: 'e' });
    this.editor.write('', { ctrl: true, name: 'u' });
    if (line !== '') this.editor.write(line);
    // An empty line is not redrawn automatically, but the prompt may have changed.
    this.editor.prompt(true);
  }

  /** Makes readline draw the next prompt at the cursor, not where the line started. */
  private forgetRows(): void {
    Object.assign(this.editor, { prevRows: 0 });
  }

  private drawHint(): void {
    const { output, hint, dim } = this.options;
    const isShown =
      this.resolveLine !== null && this.search === null && !this.isPasting && !this.isCompleting;
    const text = isShown ? hint(this.editor.line, this.editor.cursor) : null;
    if (text === null) return;
    const room = (output.columns || 0) - this.editor.getCursorPos().cols - 1;
    const shown = fittingStart(text, room);
    if (shown === '') return;
    output.write(dim(shown));
    this.hintWidth = textWidth(shown);
    moveCursor(output, -this.hintWidth, 0);
  }

  private eraseHint(): void {
    if (this.hintWidth > 0) clearLine(this.options.output, 1);
    this.hintWidth = 0;
  }

  private resume(): void {
    this.modes.set();
    this.forgetRows();
    this.redraw();
    // Makes Node read the terminal size again, since it may have changed.
    process.kill(process.pid, 'SIGWINCH');
  }

  private finish(line: string | null): void {
    const resolve = this.resolveLine;
    this.resolveLine = null;
    if (line !== null) this.options.history.add(line);
    resolve?.(line);
  }
}
