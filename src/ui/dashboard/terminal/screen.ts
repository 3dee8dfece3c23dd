/**
 * Paints the frames that Ink renders, writing only the lines that changed.
 *
 * Ink's own `incrementalRendering` moves the cursor relative to the frame, and clears the terminal when a frame no longer fits.
 * A dashboard fills the whole screen, so this addresses each row by its number.
 */
import { visibleWidth } from '../../../base/text/paint.js';
import { CURSOR_MARK } from '../../../base/text/span.js';

const ESCAPE = '\u001b[';
const ERASE_LINE = `${ESCAPE}K`;

/** Terminals with support for synchronized updates show all of this text at once. */
export function synchronized(text: string): string {
  return `${ESCAPE}?2026h${text}${ESCAPE}?2026l`;
}

export class Screen {
  /** The output stream for Ink: the terminal, except that every write is a whole frame. */
  readonly frames: NodeJS.WriteStream;
  /** By row. */
  private painted: readonly string[] = [];
  private newest = '';
  private showsCursor = false;
  /** Whether another process has the terminal. */
  private isAway = false;

  constructor(private readonly terminal: NodeJS.WriteStream) {
    this.frames = new Proxy(terminal, {
      get: (stream, name) => (name === 'write' ? this.write : Reflect.get(stream, name)),
    });
    // A resize may move lines. The component's own listener runs after this one, and has the next frame drawn.
    terminal.on('resize', this.forget);
  }

  /** Writes nothing until `resume`. */
  leave(): void {
    this.isAway = true;
  }

  /** Paints all of the newest frame. */
  resume(): void {
    this.isAway = false;
    this.forget();
    this.paint();
  }

  close(): void {
    this.leave();
    this.terminal.off('resize', this.forget);
  }

  private readonly forget = (): void => {
    this.painted = [];
  };

  private readonly write = (frame: string, done?: () => void): boolean => {
    this.newest = frame;
    if (!this.isAway) this.paint();
    done?.();
    return true;
  };

  private paint(): void {
    const lines = this.newest.split('\n');
    // A line below the last row would scroll the screen.
    const rows = Array.from({ length: this.terminal.rows || lines.length }, (_, row) => lines[row] ?? '');
    const changes = rows
      .map((line, row) => (line === this.painted[row] ? '' : `${ESCAPE}${row + 1};1H${ERASE_LINE}${line}`))
      .join('');
    this.painted = rows;
    if (changes === '') return;
    const text = changes.replace(CURSOR_MARK.start, '').replace(CURSOR_MARK.end, '');
    this.terminal.write(synchronized(text + this.placeCursor(rows)));
  }

  /** Input methods draw their unfinished text at the real cursor. */
  private placeCursor(rows: readonly string[]): string {
    const row = rows.findIndex((line) => line.includes(CURSOR_MARK.start));
    const wasShown = this.showsCursor;
    this.showsCursor = row >= 0;
    const before = rows[row]?.split(CURSOR_MARK.start)[0];
    if (before === undefined) return wasShown ? `${ESCAPE}?25l` : '';
    return `${ESCAPE}${row + 1};${visibleWidth(before) + 1}H${ESCAPE}?25h`;
  }
}
