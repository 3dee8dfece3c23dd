/**
 * The editor of the prompt, wherever it is drawn. Editing and history keys are those of node:readline. This adds hints, search
 * with Ctrl-R, lists of candidates, pastes of several lines, and a queue for keys typed while a command runs.
 */
import { createInterface, type Interface, type Key } from 'node:readline';
import { PassThrough } from 'node:stream';
import type { WriteStream } from 'node:tty';
import { CHARACTER_LENGTH_MAX, charactersOf } from '../../../base/text/text-width.js';
import { isYes } from '../../terminal/confirm.js';
import type { Input } from '../../terminal/key-input.js';
import type { Quoting } from '../session/parse-line.js';
import type { UserTerminal } from '../session/run.js';
import { type Completion, completedWord, formatCandidates } from './candidates.js';
import { CONTINUATION_PROMPT, ContinuedLine } from './continued-line.js';
import type { History } from './history.js';
import { ReverseSearch } from './reverse-search.js';
import { TypeAhead } from './type-ahead.js';

export interface EditorAids {
  readonly history: History;
  readonly complete: (line: string, cursor: number) => Promise<Completion>;
  /** The hint to show after the cursor, or null. */
  readonly hint: (line: string, cursor: number) => string | null;
  readonly quoting: (line: string) => Quoting;
  readonly dim: (text: string) => string;
}

const HISTORY_LINES_MAX = 1000;
/** A longer line would be parsed again for each piece of a paste. */
const HINTED_LENGTH_MAX = 1000;

export abstract class Editor implements UserTerminal {
  /** Called for Ctrl-C while a command runs. */
  onInterrupt: () => void = () => {};
  protected readonly editor: Interface;
  protected readonly keys = new TypeAhead();
  protected readonly continued: ContinuedLine;
  /** The list in which readline keeps the lines for the Up key. */
  private recalled: string[] = [];
  /** Replaces the prompt while the line is the answer to a question. */
  protected question: string | null = null;
  private prompt = '';
  private resolveLine: ((line: string | null) => void) | null = null;
  protected completing: Promise<Completion> | null = null;
  protected search: ReverseSearch | null = null;
  private lastKeyWasTab = false;
  private hasEnded = false;

  /** With an `output`, readline draws the line there. */
  constructor(
    private readonly options: EditorAids,
    output?: WriteStream,
  ) {
    const { history } = options;
    // It receives its keys through `write`; its own input stays empty.
    this.editor = createInterface({
      input: new PassThrough(),
      output,
      terminal: true,
      history: [...history.newestFirst],
      historySize: HISTORY_LINES_MAX,
    });
    this.editor.on('line', (line) => this.endLine(line));
    this.editor.on('history', (lines) => {
      this.recalled = lines;
    });
    this.continued = new ContinuedLine(options.quoting);
  }

  protected abstract get columns(): number;

  /** Shows whole lines while none is edited. */
  protected abstract print(text: string): void;

  /** Leaves the edited line behind with `mark` at its end, and shows whole lines below it. */
  protected abstract printBelow(mark: string, text: string): void;

  /** Called after the line has changed. */
  protected abstract draw(): void;

  /** Called before the line changes. */
  protected erase(): void {}

  protected get isReading(): boolean {
    return this.resolveLine !== null;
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
      this.editor.prompt(true);
      this.handleWaiting();
    });
  }

  /** Changes the prompt while the line is edited. */
  setPrompt(prompt: string): void {
    if (prompt === this.prompt) return;
    this.prompt = prompt;
    if (this.resolveLine === null || this.search !== null || this.completing !== null) return;
    this.erase();
    this.editor.setPrompt(this.shownPrompt);
    this.editor.prompt(true);
    this.draw();
  }

  /** What was typed or pasted before the question cannot answer it, and runs only after a yes. */
  async confirm(prompt: string): Promise<boolean> {
    const ahead = this.keys.takeAll();
    // readline draws its prompt again after an edit, and cannot erase the lines that have left the screen.
    const lastLineAt = prompt.lastIndexOf('\n') + 1;
    if (lastLineAt > 0) this.print(prompt.slice(0, lastLineAt));
    this.question = prompt.slice(lastLineAt);
    const isConfirmed = isYes((await this.readLine(this.prompt)) ?? '');
    this.question = null;
    if (isConfirmed) this.keys.putBack(ahead);
    else if (ahead.length > 0) this.print('The input after this command was discarded.\n');
    return isConfirmed;
  }

  close(): void {
    this.editor.close();
  }

  private get shownPrompt(): string {
    return this.question ?? (this.continued.isOpen ? CONTINUATION_PROMPT : this.prompt);
  }

  protected get hasMore(): boolean {
    return this.keys.next !== undefined;
  }

  /** Ctrl-C does not wait for a running command. */
  protected receive(inputs: readonly Input[]): void {
    for (const input of inputs) {
      if (typeof input !== 'string' && input.ctrl && input.name === 'c') this.interrupt(input);
      else this.keys.add(input);
    }
    this.handleWaiting();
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

  protected readonly endOfInput = (): void => {
    this.hasEnded = true;
    this.onInterrupt();
    this.finish(null);
  };

  protected handleWaiting(): void {
    let hasHandled = false;
    while (this.resolveLine !== null && this.completing === null) {
      const next = this.keys.take();
      if (next === undefined) break;
      this.handle(next);
      hasHandled = true;
    }
    if (hasHandled) this.draw();
  }

  private handle(input: Input): void {
    this.erase();
    const wasTab = this.lastKeyWasTab;
    this.lastKeyWasTab = false;
    if (this.search !== null) this.handleInSearch(this.search, input);
    else if (typeof input === 'string') this.insert(input);
    else if (input.name !== 'tab') {
      if (!this.handleControl(input)) this.edit(input);
    } else if (this.isTabText()) this.insert('\t');
    else void this.complete(wasTab);
  }

  /** readline steps by code points, but an emoji or a letter with an accent may have several. */
  private edit(key: Key): void {
    const { line, cursor } = this.editor;
    const name = key.ctrl || key.meta ? '' : key.name;
    let character: string | undefined;
    if (name === 'backspace' || name === 'left')
      character = charactersOf(line.slice(0, cursor).slice(-CHARACTER_LENGTH_MAX)).at(-1);
    else if (name === 'delete' || name === 'right')
      [character] = charactersOf(line.slice(cursor, cursor + CHARACTER_LENGTH_MAX));
    for (const _ of character ?? ' ') this.editor.write('', key);
  }

  /** From the first quote on, a tab may be part of a value. Before it, a space means the same. */
  private insert(typed: string): void {
    // The key that opens the prompt of the dashboard may be pressed again before each command.
    const text = this.editor.line === '' && !this.continued.isOpen ? typed.replace(/^[:：]+/, '') : typed;
    const keepsTabs = this.continued.isOpen || /["']/.test(this.editor.line);
    this.editor.write(keepsTabs ? text : text.replace(/^[^"']+/, (plain) => plain.replaceAll('\t', ' ')));
  }

  /** Recognizes the tabs of a short paste that the terminal has not marked. */
  private isTabText(): boolean {
    if (this.continued.isOpen || this.question !== null) return true;
    return typeof this.keys.next === 'string' && this.options.quoting(this.editor.line) !== 'closed';
  }

  protected endLine(line: string): void {
    const command = this.question === null ? this.continued.add(line, this.hasMore) : line;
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
    this.printBelow(this.editor.line === '' ? '' : '^C', '');
    this.continued.clear();
    this.renewRecalled();
    this.editor.setPrompt(this.shownPrompt);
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
  protected handleControl(key: Key): boolean {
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
          this.printBelow('', '');
          this.finish(null);
        }
        return true;
      case 'r':
        this.search = new ReverseSearch(this.options.history.newestFirst, line);
        this.showSearch(this.search);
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
    if (this.completing !== completing || this.hasEnded) return;
    this.completing = null;
    this.lastKeyWasTab = true;
    const { start, candidates, notice } = completion;
    const { dim } = this.options;
    const typed = line.slice(start, cursor);
    const word = completedWord(typed, completion);
    if (word !== null) this.replaceWord(typed, word);
    else {
      const list =
        candidates.length > 1 && isSecondTab
          ? formatCandidates(candidates, this.columns, completion.omitted)
          : '';
      const text = notice === undefined ? list : `${list}${dim(notice)}\n`;
      if (text !== '') {
        this.printBelow('', text);
        this.editor.prompt(true);
      }
    }
    this.draw();
    this.handleWaiting();
  }

  /** A word that needs quotes does not start with the typed text. */
  private replaceWord(typed: string, word: string): void {
    const kept = word.startsWith(typed) ? typed.length : 0;
    for (const _ of typed.slice(kept)) this.editor.write('', { name: 'backspace' });
    this.editor.write(word.slice(kept));
  }

  /** Replaces the edited line and puts the cursor at its end. */
  protected setLine(line: string): void {
    this.editor.write('', { ctrl: true, name: 'e' });
    this.editor.write('', { ctrl: true, name: 'u' });
    if (line !== '') this.editor.write(line);
    // An empty line is not redrawn automatically, but the prompt may have changed.
    this.editor.prompt(true);
  }

  /** What to show after the cursor. */
  protected get hint(): string | null {
    const { line, cursor } = this.editor;
    if (!this.isReading || (this.search ?? this.completing ?? this.question) !== null) return null;
    if (this.continued.isOpen) return line === '' ? this.continued.hint : null;
    return line.length > HINTED_LENGTH_MAX ? null : this.options.hint(line, cursor);
  }

  protected finish(line: string | null): void {
    const resolve = this.resolveLine;
    this.resolveLine = null;
    if (line !== null && this.question === null) this.options.history.add(line);
    this.renewRecalled();
    resolve?.(line);
  }
}
