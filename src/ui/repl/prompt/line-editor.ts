/** Draws the prompt in the scrollback of a terminal, and takes its keys from there. */

import { clearLine, type Key, moveCursor } from 'node:readline';
import type { ReadStream, WriteStream } from 'node:tty';
import { fittingStart, textWidth } from '../../../base/text/text-width.js';
import { KeyDecoder } from '../../terminal/key-decoder.js';
import { type Input, inputOf, inputsOf, pastedBy } from '../../terminal/key-input.js';
import { Suspension } from '../../terminal/suspension.js';
import { Editor, type EditorAids } from './editor.js';
import { softWrap } from './soft-wrap.js';
import { TerminalModes } from './terminal-modes.js';

export interface EditorOptions extends EditorAids {
  readonly input: ReadStream;
  readonly output: WriteStream;
}

export class LineEditor extends Editor {
  private readonly modes: TerminalModes;
  private readonly decoder = new KeyDecoder((names) => this.receive(names.flatMap(inputsOfKey)), 'line');
  private suspension = this.watchSuspension();
  private hintWidth = 0;

  constructor(private readonly terminal: EditorOptions) {
    const { input, output } = terminal;
    const others = output.listeners('resize');
    super(terminal, output);
    this.modes = new TerminalModes(input, output);
    // The resize listener of readline would draw a prompt into the output of a running command.
    for (const listener of output.listeners('resize')) {
      if (!others.includes(listener)) output.removeListener('resize', listener as () => void);
    }
    output.on('resize', this.redraw);
    input.on('data', this.decoder.read);
    for (const event of ['end', 'close', 'error']) input.once(event, this.endOfInput);
    this.modes.set();
    input.resume();
  }

  async lend<T>(work: () => Promise<T>): Promise<T> {
    // After Ctrl-Z and fg, the terminal still belongs to the other program.
    this.suspension.close();
    this.terminal.input.pause();
    this.modes.restore();
    try {
      return await work();
    } finally {
      this.suspension = this.watchSuspension();
      this.modes.set();
      this.terminal.input.resume();
    }
  }

  override confirm(prompt: string): Promise<boolean> {
    return super.confirm(softWrap(prompt, this.columns));
  }

  /** A pager would hold up the lines that wait, and take the rest of a paste for its own keys. */
  pageSize(): WriteStream | null {
    const { output } = this.terminal;
    return this.hasMore || !output.rows || !output.columns ? null : output;
  }

  /** Restores the terminal. */
  override close(): void {
    const { input } = this.terminal;
    super.close();
    input.off('data', this.decoder.read);
    this.decoder.close();
    this.terminal.output.removeListener('resize', this.redraw);
    this.suspension.close();
    this.modes.restore();
    input.pause();
  }

  protected override get hasMore(): boolean {
    return super.hasMore || this.decoder.isInPaste;
  }

  protected get columns(): number {
    return this.terminal.output.columns;
  }

  protected print(text: string): void {
    this.terminal.output.write(text);
  }

  protected printBelow(mark: string, text: string): void {
    this.print(`${mark}\n${text}`);
    this.forgetRows();
  }

  protected override handleWaiting(): void {
    // readline makes several small writes for each line of a paste.
    this.terminal.output.cork();
    super.handleWaiting();
    this.terminal.output.uncork();
  }

  protected override handleControl(key: Key): boolean {
    if (key.ctrl !== true || key.name !== 'z') return super.handleControl(key);
    // The terminal must be restored before the process stops.
    this.terminal.output.uncork();
    this.suspension.suspend();
    return true;
  }

  protected draw(): void {
    const { output, dim } = this.terminal;
    const text = this.hint;
    if (text === null) return;
    const room = (output.columns || 0) - this.editor.getCursorPos().cols - 1;
    const shown = fittingStart(text, room);
    if (shown === '') return;
    output.write(dim(shown));
    this.hintWidth = textWidth(shown);
    moveCursor(output, -this.hintWidth, 0);
  }

  protected override erase(): void {
    if (this.hintWidth > 0) clearLine(this.terminal.output, 1);
    this.hintWidth = 0;
  }

  private resume(): void {
    this.modes.set();
    this.forgetRows();
    this.redraw();
    // Makes Node read the terminal size again, since it may have changed.
    process.kill(process.pid, 'SIGWINCH');
  }

  private watchSuspension(): Suspension {
    return new Suspension({ leave: () => this.modes.restore(), enter: () => this.resume() });
  }

  private readonly redraw = (): void => {
    if (this.isReading) this.editor.prompt(true);
  };

  /** Makes readline draw the next prompt at the cursor, not where the line started. */
  private forgetRows(): void {
    Object.assign(this.editor, { prevRows: 0 });
  }
}

function inputsOfKey(name: string): Input | readonly Input[] {
  const pasted = pastedBy(name);
  return pasted === null ? inputOf(name) : inputsOf(pasted);
}
