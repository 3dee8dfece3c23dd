/** The prompt in a panel of a full screen, which hands it keys and draws its state. */
import { formatCount } from '../../../base/text/count.js';
import { type Input, inputsOf } from '../../terminal/key-input.js';
import { ContinuedLine } from './continued-line.js';
import { Editor, type EditorAids } from './editor.js';

export interface PromptState {
  readonly prompt: string;
  readonly line: { readonly text: string; readonly cursor: number };
  /** Shown dim after the cursor; null: nothing. */
  readonly hint: string | null;
  /** A command runs, and the line shows what is typed ahead. */
  readonly isRunning: boolean;
  /** How many entered lines wait for the running command. */
  readonly queuedLines: number;
  /** The running command has asked a question, which the line answers. */
  readonly isAsking: boolean;
}

interface Panel {
  readonly columns: () => number;
  readonly print: (kind: 'typed' | 'message', text: string) => void;
  /** Shows lines that no command has printed, such as the candidates for Tab. */
  readonly list: (text: string) => void;
  readonly redraw: () => void;
}

export class PanelEditor extends Editor {
  /** A paste that waits for Enter, from its first line break on; null if none waits. */
  private held: string | null = null;

  constructor(
    private readonly aids: EditorAids,
    private readonly panel: Panel,
  ) {
    super(aids);
  }

  get state(): PromptState {
    const { editor, held, isReading } = this;
    const text = isReading ? editor.line : this.keys.lastText;
    const hint = this.completing === null ? this.hint : 'searching';
    return {
      prompt: editor.getPrompt().trimEnd(),
      line: { text, cursor: isReading ? editor.cursor : text.length },
      hint: held ? heldHint(held) : hint,
      isRunning: !isReading,
      queuedLines: this.keys.lineCount,
      isAsking: this.question !== null,
    };
  }

  get isSearching(): boolean {
    return this.search !== null;
  }

  /** Whether Ctrl-C has nothing to end. */
  get isIdle(): boolean {
    return this.isAtCommand && this.editor.line === '';
  }

  /** Whether Enter would run the line by itself, as a whole command. */
  private get isAtCommand(): boolean {
    return this.isReading && !this.continued.isOpen && !this.held && (this.search ?? this.question) === null;
  }

  press(input: Input): void {
    const { ctrl, name } = typeof input === 'string' ? { ctrl: false, name: '' } : input;
    const rest = name === 'return' ? inputsOf((this.held ?? '').replace(/\n$/, '')) : [];
    if (name === 'return' || (ctrl && (name === 'c' || name === 'u'))) this.dropHeld();
    this.receive([...rest, input]);
  }

  /** With `waits`, nothing of this paste or a later one runs before Enter. */
  paste(text: string, waits: boolean): void {
    if (!waits && this.held === null) this.receive(inputsOf(text));
    else {
      const [first = ''] = this.held ? [] : text.split(/[\n\u2028\u2029]/, 1);
      this.held = (this.held ?? '') + text.slice(first.length);
      this.receive(inputsOf(first));
    }
  }

  /** Drops what no Enter has ended yet. A running command and the lines that wait for it are kept. */
  dropUnfinished(): void {
    const ahead = this.keys.takeAll();
    const end = ahead.findLastIndex((input) => typeof input !== 'string' && input.name === 'return');
    this.keys.putBack(ahead.slice(0, end + 1));
    if (end >= 0) return;
    if (this.isReading) this.press({ ctrl: true, name: 'c' });
    else this.setLine('');
  }

  /** If the line that Enter would end is a whole command and matches, removes and returns it. It may be typed ahead. */
  takeLine(pattern: RegExp): string | null {
    const line = this.isAtCommand ? this.editor.line : this.lineAhead;
    if (line === null || !pattern.test(line)) return null;
    this.dropUnfinished();
    return line;
  }

  /** The last line that is typed ahead; null if none is, if it was edited, or if it continues another. */
  private get lineAhead(): string | null {
    if (this.isReading || this.held || this.editor.line !== '') return null;
    const lines = this.keys.lines;
    const last = lines.pop() ?? null;
    const continued = new ContinuedLine(this.aids.quoting);
    for (const line of lines) continued.add(line ?? '');
    return continued.isOpen ? null : (last?.replace(/^[:：]+/, '') ?? null);
  }

  get hasInputAhead(): boolean {
    return this.hasMore;
  }

  /** Drops all that was typed or pasted while the command ran. Returns whether there was anything. */
  dropInputAhead(): boolean {
    this.dropHeld();
    return this.keys.takeAll().length > 0;
  }

  dropHeld(): void {
    this.held = null;
  }

  /** Runs a line and keeps what is being typed. Returns false while another command runs. */
  submit(line: string): boolean {
    if (!this.isReading || this.question !== null) return false;
    this.panel.print('typed', `${line}\n`);
    this.finish(line);
    return true;
  }

  /** The question goes above the line, where it has room. What stood in the line cannot answer it. */
  override confirm(prompt: string): Promise<boolean> {
    this.print(`${prompt.trimEnd()}\n`);
    this.dropHeld();
    this.setLine('');
    const answer = super.confirm('Type y and Enter to confirm: ');
    this.draw();
    return answer;
  }

  /** A command that runs or waits for an answer would keep the process alive. */
  override close(): void {
    this.endOfInput();
  }

  protected get columns(): number {
    return this.panel.columns();
  }

  protected print(text: string): void {
    this.panel.print('message', text);
  }

  protected printBelow(_mark: string, text: string): void {
    if (text !== '') this.panel.list(text);
  }

  protected draw(): void {
    this.panel.redraw();
  }

  protected override endLine(line: string): void {
    if (this.question === null && line !== '') this.panel.print('typed', `${line}\n`);
    super.endLine(line);
  }
}

/** Even a single line says that it waits, since its own line break has not run it. */
function heldHint(held: string): string {
  const more = held.trimEnd().split('\n').length - 1;
  return `Enter runs this${more > 0 ? ` and ${formatCount(more, 'more line')}` : ''}, Ctrl-C cancels`;
}
