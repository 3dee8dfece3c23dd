/**
 * Draws a few lines below the output of the shell, and replaces them with each frame. Ink 6.8 cannot do that everywhere: with `CI` in
 * the environment it draws only the last frame, even on a terminal.
 */
import { visibleWidth } from '../../../base/text/paint.js';
import { fitted, type Line, paintLine } from '../../../base/text/span.js';
import type { Glyphs } from '../../terminal/glyphs.js';
import { renewRawMode, Suspension } from '../../terminal/suspension.js';
import { setRawMode, writeNow } from './alternate-screen.js';
import { synchronized } from './screen.js';
import { sizeOf, type TerminalSize } from './terminal-size.js';

const ESCAPE = '\u001b[';
const SHOW_CURSOR = `${ESCAPE}?25h`;
const HIDE_CURSOR = `${ESCAPE}?25l`;

export class InlineScreen {
  /** The rows above the cursor that belong to this screen. */
  private painted: readonly string[] = [];
  private readonly suspension = new Suspension({
    leave: () => {
      this.paint([]);
      this.restore();
    },
    enter: () => this.enter(),
  });

  /** `frame` must leave one row of the terminal for the cursor. */
  constructor(
    private readonly theme: { readonly glyphs: Glyphs; readonly hasColours: boolean },
    private readonly frame: (size: TerminalSize) => readonly Line[],
  ) {
    process.on('exit', this.restore);
    process.stdout.on('resize', this.draw);
    this.enter();
  }

  readonly draw = (): void => {
    const size = sizeOf(process.stdout);
    const { glyphs, hasColours } = this.theme;
    const rows = this.frame(size).map((line) =>
      paintLine(fitted(line, size.columns, glyphs.ellipsis), hasColours).trimEnd(),
    );
    if (rows.join('\n') !== this.painted.join('\n')) this.paint(rows);
  };

  suspend(): void {
    this.suspension.suspend();
  }

  /** The last frame stays. */
  close(): void {
    this.suspension.close();
    process.off('exit', this.restore);
    process.stdout.off('resize', this.draw);
    this.restore();
  }

  /** After a stop, the shell has written below the last frame, so the next one begins anew. */
  private enter(): void {
    renewRawMode(process.stdin);
    setRawMode(process.stdin, true);
    process.stdout.write(HIDE_CURSOR);
    this.painted = [];
    this.draw();
  }

  private readonly restore = (): void => {
    setRawMode(process.stdin, false);
    writeNow(process.stdout, SHOW_CURSOR);
  };

  private paint(rows: readonly string[]): void {
    const { columns } = sizeOf(process.stdout);
    // A terminal that has become narrower wraps the rows that it already shows.
    const height = this.painted.reduce(
      (sum, row) => sum + Math.max(1, Math.ceil(visibleWidth(row) / columns)),
      0,
    );
    const erase = height === 0 ? '' : `\r${ESCAPE}${height}A${ESCAPE}J`;
    this.painted = rows;
    process.stdout.write(synchronized(erase + rows.map((row) => `${row}\n`).join('')));
  }
}
