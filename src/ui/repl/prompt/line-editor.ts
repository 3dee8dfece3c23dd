/**
 * The line editor of the prompt. Editing and history keys are those of node:readline. This adds hints, search
 * with Ctrl-R, lists of candidates, pastes of several lines, and a queue for keys typed while a command runs.
 */
import { clearLine, createInterface, type Interface, type Key, moveCursor } from 'node:readline';
import { PassThrough } from 'node:stream';
import type { ReadStream, WriteStream } from 'node:tty';
import { fittingStart, textWidth } from '../../../base/text/text-width.js';
import { isYes } from '../../terminal/confirm.js';
import { Suspension } from '../../terminal/suspension.js';
import type { Quoting } from '../session/parse-line.js';
import type { UserTerminal } from '../session/run.js';
import { type Completion, completedWord, formatCandidates } from './candidates.js';
import { CONTINUATION_PROMPT, ContinuedLine } from './continued-line.js';
import type { History } from './history.js';
import { type Input, KeyQueue } from './key-queue.js';
import { ReverseSearch } from './reverse-search.js';
import { TerminalModes } from './terminal-modes.js';

export interface EditorOptions {
  readonly input: ReadStream;
  readonly output: WriteStream;
  readonly history: History;
  readonly complete: (line: string, cursor: number) => Promise<Completion>;
  /** The hint to show after the cursor, or null. */
  readonly hint: (line: string, cursor: number) => string | null;
  readonly quoting: (line: string) => Quoting;
  readonly dim: (text: string) => string;
}

const HISTORY_LINES_MAX = 1000;

export class LineEditor implements UserTerminal {
  /** Called for Ctrl-C while a command runs. */
  onInterrupt: () => void = () => {};
  private readonly modes: TerminalModes;
  private suspension = this.watchSuspension();
  private readonly editor: Interface;
  private readonly keys: KeyQueue;
  private readonly continued: ContinuedLine;
  /** The list in which readline keeps the lines for the Up key. */
  private recalled: string[] = [];
  /** Replaces the prompt while the line is the answer to a question. */
  private question: string | null = null;
  private prompt = '';
  private resolveLine: ((line: string | null) => void) | null = null;
  private completing: Promise<Completion> | null = null;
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
    this.editor.on('line', (line) => this.endLine(line));
    this.editor.on('history', (lines) => {
      this.recalled = lines;
    });
    this.continued = new ContinuedLine(options.quoting);
    this.keys = new KeyQueue(input, {
      onInput: () => this.handleWaiting(),
      onInterrupt: (key) => this.interrupt(key),
    });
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
      this.editor.setPrompt(this.shownPrompt);
      this.editor.prompt();
      this.handleWaiting();
    });
  }

  /** Changes the prompt while the line is edited. */
  setPrompt(prompt: string): void {
    if (prompt === this.prompt) return;
    this.prompt = prompt;
    if (this.resolveLine === null || this.search !== null || this.completing !== null) return;
    this.eraseHint();
    this.editor.setPrompt(this.shownPrompt);
    this.editor.prompt(true);
    this.drawHint();
  }

  /** What was typed or pasted before the question cannot answer it, and runs only after a yes. */
  async confirm(prompt: string): Promise<boolean> {
    const ahead = this.keys.takeAll();
    this.question = prompt;
    const isConfirmed = isYes((await this.readLine(this.prompt)) ?? '');
    this.question = null;
    if (isConfirmed) this.keys.putBack(ahead);
    else if (ahead.length > 0) this.options.output.write('The input after this command was discarded.\n');
    return isConfirmed;
  }

  async lend<T>(work: () => Promise<T>): Promise<T> {
    // After Ctrl-Z and fg, the terminal still belongs to the other program.
    this.suspension.close();
    this.options.input.pause();
    this.modes.restore();
    try {
      return await work();
    } finally {
      this.suspension = this.watchSuspension();
      this.modes.set();
      this.options.input.resume();
    }
  }

  /** A pager would hold up the lines that wait, and take the rest of a paste for its own keys. */
  pageSize(): WriteStream | null {
    const { output } = this.options;
    return this.keys.hasMore || !output.rows || !output.columns ? null : output;
  }

  /** Restores the terminal. */
  close(): void {
    const { input } = this.options;
    this.keys.close();
    this.options.output.removeListener('resize', this.redraw);
    this.suspension.close();
    this.editor.close();
    this.modes.restore();
    input.pause();
  }

  private get shownPrompt(): string {
    return this.question ?? (this.continued.isOpen ? CONTINUATION_PROMPT : this.prompt);
  }

  private watchSuspension(): Suspension {
    return new Suspension({ leave: () => this.modes.restore(), enter: () => this.resume() });
  }

  private interrupt(key: Key): void {
    this.handleWaiting();
    this.keys.takeAll();
    if (this.resolveLine === null) this.onInterrupt();
    else {
      // A lookup that is still running must not change the next line.
      this.completing = null;
      this.keys.putBack([key]);
    }
  }

  private readonly redraw = (): void => {
    if (this.resolveLine !== null) this.editor.prompt(true);
  };

  private readonly endOfInput = (): void => {
    this.hasEnded = true;
    this.onInterrupt();
    this.finish(null);
  };

  private handleWaiting(): void {
    const { output } = this.options;
    // readline makes several small writes for each line of a paste.
    output.cork();
    let hasHandled = false;
    while (this.resolveLine !== null && this.completing === null) {
      const next = this.keys.take();
      if (next === undefined) break;
      this.handle(next);
      hasHandled = true;
    }
    if (hasHandled) this.drawHint();
    output.uncork();
  }

  private handle(input: Input): void {
    this.eraseHint();
    const wasTab = this.lastKeyWasTab;
    this.lastKeyWasTab = false;
    if (this.search !== null) this.handleInSearch(this.search, input);
    else if (typeof input === 'string') this.insert(input);
    else if (input.name !== 'tab') {
      if (!this.handleControl(input)) this.editor.write('', input);
    } else if (this.isTabText()) this.insert('\t');
    else void this.complete(wasTab);
  }

  /** From the first quote on, a tab may be part of a value. Before it, a space means the same. */
  private insert(text: string): void {
    const keepsTabs = this.continued.isOpen || /["']/.test(this.editor.line);
    this.editor.write(keepsTabs ? text : text.replace(/^[^"']+/, (plain) => plain.replaceAll('\t', ' ')));
  }

  /** Recognizes the tabs of a short paste that the terminal has not marked. */
  private isTabText(): boolean {
    if (this.continued.isOpen || this.question !== null) return true;
    return typeof this.keys.next === 'string' && this.options.quoting(this.editor.line) !== 'closed';
  }

  private endLine(line: string): void {
    const command = this.question === null ? this.continued.add(line, this.keys.hasMore) : line;
    if (command !== null) {
      this.finish(command);
      return;
    }
    this.editor.setPrompt(this.shownPrompt);
    this.editor.prompt();
  }

  /** Drops the line, with the earlier ones of an open quote. It answers a question with no. */
  private cancel(): void {
    if (this.question !== null) {
      this.setLine('');
      this.editor.write('', { name: 'return' });
      return;
    }
    this.editor.write('', { ctrl: true, name: 'e' });
    this.options.output.write(this.editor.line === '' ? '\n' : '^C\n');
    this.continued.clear();
    this.renewRecalled();
    this.editor.setPrompt(this.shownPrompt);
    this.forgetRows();
    this.setLine('');
  }

  /** readline also remembers passwords, answers and the parts of a continued line. */
  private renewRecalled(): void {
    this.recalled.splice(
      0,
      this.recalled.length,
      ...this.options.history.newestFirst.slice(0, HISTORY_LINES_MAX),
    );
  }

  /** Handles the Ctrl keys that differ from readline; returns false for all others. */
  private handleControl(key: Key): boolean {
    if (key.ctrl !== true) return false;
    const { line } = this.editor;
    switch (key.name) {
      case 'c':
        this.cancel();
        return true;
      case 'd':
        if (line !== '') return false;
        if (this.continued.isOpen) this.cancel();
        else {
          this.options.output.write('\n');
          this.finish(null);
        }
        return true;
      case 'r':
        this.search = new ReverseSearch(this.options.history.newestFirst, line);
        this.showSearch(this.search);
        return true;
      case 'z':
        // The terminal must be restored before the process stops.
        this.options.output.uncork();
        this.suspension.suspend();
        return true;
      default:
        return false;
    }
  }

  private handleInSearch(search: ReverseSearch, input: Input): void {
    const key = typeof input === 'string' ? {} : input;
    const isCancel = key.ctrl === true && (key.name === 'g' || key.name === 'c');
    if (isCancel) {
      this.endSearch(search.original);
      return;
    }
    if (key.ctrl === true && key.name === 'r') search.older();
    else if (key.name === 'backspace') search.erase();
    else if (typeof input === 'string') search.type(input);
    else {
      // Any other key accepts the match and then has its usual effect.
      this.endSearch(search.match ?? search.original);
      if (key.name !== 'escape' && key.name !== 'tab') this.editor.write('', key);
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
    this.editor.setPrompt(this.shownPrompt);
    this.setLine(line);
  }

  private async complete(isSecondTab: boolean): Promise<void> {
    const { line, cursor } = this.editor;
    const completing = this.options.complete(line, cursor);
    this.completing = completing;
    const completion = await completing;
    if (this.completing !== completing) return;
    this.completing = null;
    this.lastKeyWasTab = true;
    const { start, candidates, notice } = completion;
    const { dim, output } = this.options;
    const typed = line.slice(start, cursor);
    const word = completedWord(typed, completion);
    if (word !== null) this.replaceWord(typed, word);
    else {
      const list =
        candidates.length > 1 && isSecondTab
          ? formatCandidates(candidates, output.columns, completion.omitted)
          : '';
      this.printBelow(notice === undefined ? list : `${list}${dim(notice)}\n`);
    }
    this.drawHint();
    this.handleWaiting();
  }

  /** A word that needs quotes does not start with the typed text. */
  private replaceWord(typed: string, word: string): void {
    const kept = word.startsWith(typed) ? typed.length : 0;
    for (const _ of typed.slice(kept)) this.editor.write('', { name: 'backspace' });
    this.editor.write(word.slice(kept));
  }

  private printBelow(text: string): void {
    if (text === '') return;
    this.options.output.write(`\n${text}`);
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
    const { line, cursor } = this.editor;
    if (this.resolveLine === null || (this.search ?? this.completing ?? this.question) !== null) return;
    const quoteHint = line === '' ? this.continued.hint : null;
    const text = this.continued.isOpen ? quoteHint : hint(line, cursor);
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
    if (line !== null && this.question === null) this.options.history.add(line);
    this.renewRecalled();
    resolve?.(line);
  }
}
