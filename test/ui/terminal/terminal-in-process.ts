/** A terminal within the test process: a keyboard to type on and a screen to read. */
import { EventEmitter } from 'node:events';
import { PassThrough } from 'node:stream';
import type { ReadStream, WriteStream } from 'node:tty';
import xterm from '@xterm/headless';
import { expect } from 'vitest';
import { eventually } from '../../eventually.js';

class Keyboard extends PassThrough {
  readonly isTTY = true;
  isRaw = false;

  setRawMode(isRaw: boolean): void {
    this.isRaw = isRaw;
  }
}

class Screen extends EventEmitter {
  readonly isTTY = true;
  readonly view: xterm.Terminal;

  constructor(
    readonly columns: number,
    readonly rows: number,
  ) {
    super();
    this.view = new xterm.Terminal({ cols: columns, rows, allowProposedApi: true, convertEol: true });
  }

  /** The view collects writes by itself. */
  cork(): void {}

  uncork(): void {}

  write(chunk: string | Uint8Array, ...more: readonly unknown[]): boolean {
    const callback = more.find((one) => typeof one === 'function') as (() => void) | undefined;
    this.view.write(chunk, callback);
    return true;
  }
}

export class TerminalInProcess {
  private readonly keyboard = new Keyboard();
  private readonly display: Screen;

  constructor(columns = 80, rows = 24) {
    this.display = new Screen(columns, rows);
  }

  get input(): ReadStream {
    return this.keyboard as unknown as ReadStream;
  }

  get output(): WriteStream {
    return this.display as unknown as WriteStream;
  }

  /** Whether the terminal is in raw mode. */
  get isRaw(): boolean {
    return this.keyboard.isRaw;
  }

  get listenerCount(): number {
    return this.keyboard.listenerCount('data') + this.display.listenerCount('resize');
  }

  /** The lines on the screen, without trailing spaces and empty lines at the end. */
  get screen(): string {
    const { active } = this.display.view.buffer;
    const rows = Array.from({ length: this.display.rows }, (_, row) =>
      active.getLine(active.viewportY + row),
    );
    return rows
      .map((line) => line?.translateToString(true) ?? '')
      .join('\n')
      .trimEnd();
  }

  type(text: string): void {
    this.keyboard.write(text);
  }

  /** Closes the terminal. */
  end(): void {
    this.keyboard.end();
  }

  /** Waits until the screen shows exactly this. */
  shows(screen: string): Promise<void> {
    return eventually(() => expect(this.screen).toBe(screen));
  }
}
