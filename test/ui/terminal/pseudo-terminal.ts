/** Runs a command in a real pseudo-terminal, for tests that type keys and read the screen. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { IPty } from '@lydell/node-pty';
import xterm from '@xterm/headless';
import { RUN } from '../../commands/run-file.js';
import { type ScreenCell, screenCells } from './screen-cell.js';

const pty = await import('@lydell/node-pty').catch(() => null);

export const hasPseudoTerminal = pty !== null;

export interface TerminalOptions {
  /** Added to the environment; undefined removes a variable. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly columns?: number;
  readonly rows?: number;
  /**
   * Start the command from a shell with job control. When the command stops, the shell prints a line, and
   * Enter resumes the command in the foreground. After SIGSTOP, it resets the terminal, as interactive shells do.
   */
  readonly hasJobControl?: boolean;
}

/** The codes that terminals send. */
const KEYS = {
  enter: '\r',
  tab: '\t',
  escape: '\u001b',
  backspace: '\u007f',
  up: '\u001b[A',
  down: '\u001b[B',
  right: '\u001b[C',
  left: '\u001b[D',
} as const;

/** The code of Ctrl and a letter. */
export function ctrl(letter: string): string {
  return String.fromCharCode(letter.toUpperCase().charCodeAt(0) - 64);
}

const WAIT_MS_MAX = 60_000;
/** Records the terminal modes before and after the command, and the process ID of the command. */
const SCRIPT =
  'trap : INT; stty -g >"$NOTES/before"; sh -c \'echo $$ >"$NOTES/pid"; exec "$@"\' sh "$@"; code=$?; stty -g >"$NOTES/after"; exit $code';
const JOB_SCRIPT =
  'set -m; stty -g >"$NOTES/before"; sh -c \'echo $$ >"$NOTES/pid"; exec "$@"\' sh "$@"; code=$?; [ "$(kill -l $code)" != STOP ] || stty "$(cat "$NOTES/before")"; echo "the shell has the terminal: $code"; read -r answer; fg >/dev/null; code=$?; stty -g >"$NOTES/after"; exit $code';

export class PseudoTerminal {
  /** Resolves with the exit code, or with 128 plus the signal number if a signal ended the command. */
  readonly exited: Promise<number>;
  private readonly notes = mkdtempSync(join(tmpdir(), 'conclave-terminal-'));
  private readonly process: IPty;
  private readonly view: xterm.Terminal;
  private isCursorHidden = false;
  private hasExited = false;
  private readonly checks = new Set<() => void>();
  private written = '';

  /** Starts `conclave` with these arguments. */
  constructor(
    args: readonly string[],
    { env = {}, columns = 120, rows = 36, hasJobControl = false }: TerminalOptions = {},
  ) {
    if (pty === null) throw new Error('pseudo-terminals are not available on this platform');
    this.view = new xterm.Terminal({ cols: columns, rows, allowProposedApi: true, scrollback: 1000 });
    this.watchCursor();
    this.process = pty.spawn(
      'sh',
      ['-c', hasJobControl ? JOB_SCRIPT : SCRIPT, 'sh', process.execPath, RUN, ...args],
      {
        name: env.TERM ?? 'xterm-256color',
        cols: columns,
        rows,
        env: this.environment(env),
      },
    );
    this.process.onData((data) => {
      this.written += data;
      this.view.write(data, () => this.recheck());
    });
    this.exited = new Promise((resolve) => {
      this.process.onExit(({ exitCode, signal }) => {
        // Wait until the last output is on the screen.
        this.view.write('', () => {
          this.hasExited = true;
          this.recheck();
          resolve(signal ? 128 + signal : exitCode);
        });
      });
    });
  }

  /** The lines on the screen, without trailing spaces and empty lines at the end. */
  get screen(): string {
    const { active } = this.view.buffer;
    return this.lines(active.viewportY, active.viewportY + this.view.rows);
  }

  /** The cells of the screen, with their styles. */
  get cells(): readonly (readonly ScreenCell[])[] {
    return screenCells(this.view);
  }

  /** Whether only a part of a frame has arrived. A real terminal would still show the frame before. */
  get isDrawing(): boolean {
    return this.view.modes.synchronizedOutputMode;
  }

  /** Like `screen`, but includes the lines that have scrolled off. */
  get everything(): string {
    return this.lines(0, this.view.buffer.active.length);
  }

  /** All output, including escape sequences. */
  get raw(): string {
    return this.written;
  }

  /** The terminal settings that the program has not restored; empty if it restored all. */
  get leftovers(): readonly string[] {
    const { modes, buffer } = this.view;
    return [
      ...(this.isCursorHidden ? ['the cursor is hidden'] : []),
      ...(buffer.active.type === 'alternate' ? ['the alternate screen is shown'] : []),
      ...(modes.bracketedPasteMode ? ['pastes are bracketed'] : []),
      ...(modes.mouseTrackingMode === 'none' ? [] : ['the mouse is tracked']),
      ...(this.hasExited && this.note('before') !== this.note('after') ? ['the modes of stty differ'] : []),
    ];
  }

  /** The process ID of the command. */
  get pid(): number {
    return Number(this.note('pid'));
  }

  /** Types a text. */
  send(text: string): void {
    this.process.write(text);
  }

  press(...keys: ReadonlyArray<keyof typeof KEYS>): void {
    for (const key of keys) this.send(KEYS[key]);
  }

  resize(columns: number, rows: number): void {
    this.process.resize(columns, rows);
    this.view.resize(columns, rows);
  }

  /** Waits until the screen shows `wanted`; the error on timeout includes the screen. */
  async waitFor(wanted: string | RegExp): Promise<string> {
    const isShown = (): boolean =>
      typeof wanted === 'string' ? this.screen.includes(wanted) : wanted.test(this.screen);
    await this.until(isShown, String(wanted));
    return this.screen;
  }

  /**
   * Waits until `holds` returns true; checks after each change of the screen. `what`: a description for the
   * error.
   */
  until(holds: () => boolean, what: string): Promise<void> {
    return new Promise((resolve, reject) => {
      const check = (): void => {
        // The rest of a frame, and the cursor at its end, may come in the next piece of output.
        if (this.isDrawing || !holds()) return;
        clearTimeout(timer);
        this.checks.delete(check);
        resolve();
      };
      const timer = setTimeout(() => {
        this.checks.delete(check);
        const state = this.hasExited ? 'has ended' : 'still runs';
        reject(
          new Error(
            `timed out waiting for ${what}; the command ${state}, and the screen shows:\n${this.everything}`,
          ),
        );
      }, WAIT_MS_MAX);
      this.checks.add(check);
      check();
    });
  }

  /** Kills the command if it is still running, and waits for its end. */
  async close(): Promise<void> {
    if (!this.hasExited) this.process.kill('SIGKILL');
    await this.exited;
    rmSync(this.notes, { recursive: true, force: true });
  }

  private lines(from: number, to: number): string {
    const { active } = this.view.buffer;
    const lines: string[] = [];
    for (let row = from; row < to; row += 1)
      lines.push(active.getLine(row)?.translateToString(true, 0, this.view.cols) ?? '');
    return lines.join('\n').trimEnd();
  }

  private note(name: string): string {
    return readFileSync(join(this.notes, name), 'utf8').trim();
  }

  private recheck(): void {
    for (const check of [...this.checks]) check();
  }

  private watchCursor(): void {
    for (const final of ['h', 'l']) {
      this.view.parser.registerCsiHandler({ prefix: '?', final }, (parameters) => {
        if (parameters.includes(25)) this.isCursorHidden = final === 'l';
        return false;
      });
    }
  }

  private environment(added: TerminalOptions['env']): Record<string, string> {
    const { NO_COLOR: _, FORCE_COLOR: __, CONCLAVE_CLUSTER: ___, CI: ____, ...inherited } = process.env;
    const all = { ...inherited, NOTES: this.notes, ...added };
    return Object.fromEntries(
      Object.entries(all).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
    );
  }
}
