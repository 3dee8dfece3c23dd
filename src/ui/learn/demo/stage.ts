/** Prints the demo. On a terminal, it waits for a key between steps. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Paint } from '../../../base/text/paint.js';
import { keepRawMode, suspend } from '../../terminal/suspension.js';

/** With its indentation, a line of this width fits 80 columns. */
export const TEXT_COLUMNS = 76;

export interface Stage {
  /** The heading of a step. */
  title(text: string): void;
  /** A line about what was done or measured. */
  say(text: string): void;
  /** An event reported by a node. */
  event(text: string): void;
  /** Waits until the user continues, or skips a lesson where that is allowed. Throws `AudienceLeftError` on q, an AbortError on Ctrl-C. */
  next(isSkippable?: boolean): Promise<'next' | 'skip'>;
}

/** The user pressed q. */
export class AudienceLeftError extends Error {}

/** Prints without waiting between steps. */
export class PlainStage implements Stage {
  private steps = 0;

  constructor(
    protected readonly write: (text: string) => void,
    private readonly paint: Paint,
    protected readonly signal: AbortSignal,
  ) {}

  title(text: string): void {
    this.steps += 1;
    this.write(`${this.steps === 1 ? '' : '\n'}${this.paint('bold', `${this.steps}. ${text}`)}\n`);
  }

  say(text: string): void {
    this.write(text === '' ? '\n' : `   ${text}\n`);
  }

  event(text: string): void {
    this.write(`   ${this.paint('dim', `· ${text}`)}\n`);
  }

  async next(): Promise<'next' | 'skip'> {
    this.signal.throwIfAborted();
    return 'next';
  }
}

const CLEAR_LINE = '\r\u001b[K';
const CTRL_C = '\u0003';
const CTRL_Z = '\u001a';

/** The terminal is already in normal mode here, so there is nothing to restore. Resolves on resume. */
function suspendProcess(): Promise<void> {
  return new Promise((resolve) => suspend(() => undefined, resolve));
}

/** Waits for a key between steps. The terminal is in raw mode only while it waits. */
export class TerminalStage extends PlainStage {
  constructor(
    write: (text: string) => void,
    paint: Paint,
    signal: AbortSignal,
    private readonly input: NodeJS.ReadStream,
  ) {
    super(write, paint, signal);
  }

  override async next(isSkippable = false): Promise<'next' | 'skip'> {
    this.signal.throwIfAborted();
    const prompt = `   press any key to continue, ${isSkippable ? 's to skip the lesson, ' : ''}q to quit`;
    this.write(prompt);
    try {
      let key = await this.readKey();
      while (key === CTRL_Z) {
        await suspendProcess();
        this.write(prompt);
        key = await this.readKey();
      }
      if (key === 'q' || key === 'Q') throw new AudienceLeftError();
      if (key === CTRL_C) throw new DOMException('Interrupted', 'AbortError');
      return isSkippable && key === 's' ? 'skip' : 'next';
    } finally {
      this.write(CLEAR_LINE);
    }
  }

  private async readKey(): Promise<string> {
    const { input, signal } = this;
    input.setRawMode(true);
    const stopKeeping = keepRawMode(input);
    input.resume();
    const waiting = new AbortController();
    try {
      return await Promise.race([
        new Promise<string>((resolve) => input.once('data', (data) => resolve(String(data)))),
        // Never elapses: it is here to reject when the signal aborts.
        sleep(2 ** 31 - 1, '', { signal: AbortSignal.any([signal, waiting.signal]) }),
      ]);
    } finally {
      stopKeeping();
      waiting.abort();
      input.removeAllListeners('data');
      input.pause();
      input.setRawMode(false);
    }
  }
}
