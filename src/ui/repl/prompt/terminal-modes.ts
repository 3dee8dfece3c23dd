/**
 * The terminal modes that the prompt needs. They are restored on every exit, including signals and crashes.
 */
import type { ReadStream, WriteStream } from 'node:tty';
import { renewRawMode } from '../../terminal/suspension.js';

/** Makes the terminal mark the start and end of pasted text, so that a pasted tab does not complete. */
const BRACKET_PASTES = '\u001b[?2004h';
const PLAIN_PASTES = '\u001b[?2004l';
const SIGNALS = { SIGTERM: 15, SIGHUP: 1, SIGINT: 2 } as const;

export class TerminalModes {
  private isSet = false;
  private readonly restoreNow = (): void => this.restore();
  private readonly endBy = (_signal: NodeJS.Signals, number: number): void => {
    this.restore();
    process.exit(128 + number);
  };

  constructor(
    private readonly input: ReadStream,
    private readonly output: WriteStream,
  ) {}

  /** From now on, every key arrives immediately and unprocessed. Call it again if a shell has had the terminal. */
  set(): void {
    if (this.isSet) renewRawMode(this.input);
    else this.input.setRawMode(true);
    this.output.write(BRACKET_PASTES);
    if (this.isSet) return;
    this.isSet = true;
    process.on('exit', this.restoreNow);
    for (const name of Object.keys(SIGNALS) as Array<keyof typeof SIGNALS>) process.on(name, this.endBy);
  }

  /** May be called several times. */
  restore(): void {
    if (!this.isSet) return;
    this.isSet = false;
    process.removeListener('exit', this.restoreNow);
    for (const name of Object.keys(SIGNALS)) process.removeListener(name, this.endBy);
    this.input.setRawMode(false);
    this.output.write(PLAIN_PASTES);
  }
}
