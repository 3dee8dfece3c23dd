/**
 * The keys that the line editor has yet to handle. Characters in a row become one piece of text, because readline measures the
 * whole line for each insertion.
 */
import { emitKeypressEvents, type Key } from 'node:readline';
import type { ReadStream } from 'node:tty';

/** Text to insert, or a key with another meaning. */
export type Input = string | Key;

interface Listener {
  readonly onInput: () => void;
  /** Ctrl-C does not wait in the queue. */
  readonly onInterrupt: (key: Key) => void;
}

/** Nobody types so much at once, so it is a paste even if the terminal does not mark it. */
export const BURST_BYTES_MIN = 200;
/** How long to wait for the next part of a paste before drawing it. */
export const PASTE_PAUSE_MS = 100;
const CTRL_C = 3;
const CONTROL = /\p{Cc}/u;

export class KeyQueue {
  private waiting: Input[] = [];
  private isBracketed = false;
  private isBurst = false;
  private endsWithInterrupt = false;
  private isAfterReturn = false;
  /** Runs while more of a paste is expected. */
  private pause: NodeJS.Timeout | undefined;

  private input: ReadStream | undefined;

  constructor(private readonly listener: Listener) {}

  /** Takes all keys of a terminal. */
  listen(input: ReadStream): void {
    this.input = input;
    // Listeners run in order, so these two surround the keys of each chunk.
    input.on('data', this.beginChunk);
    emitKeypressEvents(input);
    input.on('keypress', this.receive);
    input.on('data', this.endChunk);
  }

  /** Takes keys from a screen that reads the terminal itself. */
  add(inputs: readonly Input[]): void {
    for (const input of inputs) {
      if (typeof input === 'string') this.waiting.push(input);
      else this.receiveControl(input);
    }
    this.listener.onInput();
  }

  /** The text at the end of the queue. */
  get lastText(): string {
    return this.waiting.slice(this.waiting.findLastIndex((input) => typeof input !== 'string') + 1).join('');
  }

  get next(): Input | undefined {
    return this.waiting[0];
  }

  get hasMore(): boolean {
    return this.waiting.length > 0 || this.isBracketed;
  }

  /** Holds back text that is still growing. */
  take(): Input | undefined {
    const isGrowing = this.pause !== undefined && this.waiting.length === 1 && typeof this.next === 'string';
    return isGrowing ? undefined : this.waiting.shift();
  }

  takeAll(): readonly Input[] {
    return this.waiting.splice(0);
  }

  putBack(inputs: readonly Input[]): void {
    this.waiting = [...inputs, ...this.waiting];
  }

  close(): void {
    clearTimeout(this.pause);
    this.input?.off('data', this.beginChunk).off('keypress', this.receive).off('data', this.endChunk);
  }

  private readonly beginChunk = (chunk: Buffer): void => {
    this.isBurst = chunk.length >= BURST_BYTES_MIN;
    this.endsWithInterrupt = chunk.at(-1) === CTRL_C;
  };

  private readonly endChunk = (): void => {
    clearTimeout(this.pause);
    this.pause = undefined;
    if (this.isBurst || this.isBracketed) {
      this.pause = setTimeout(() => {
        this.pause = undefined;
        this.listener.onInput();
      }, PASTE_PAUSE_MS);
    }
    this.listener.onInput();
  };

  private readonly receive = (text: string | undefined, key: Key): void => {
    const { isAfterReturn } = this;
    this.isAfterReturn = text === '\r';
    if (text === '\r' || text === '\n') {
      if (text === '\r' || !isAfterReturn) this.waiting.push({ name: 'return' });
    } else if (text !== undefined && this.isText(text)) {
      const last = this.waiting.at(-1);
      if (typeof last === 'string') this.waiting[this.waiting.length - 1] = last + text;
      else this.waiting.push(text);
    } else this.receiveControl(key);
  };

  private isText(character: string): boolean {
    return character === '\t' ? this.isBracketed || this.isBurst : !CONTROL.test(character);
  }

  /** Control keys within a marked paste are dropped, but Ctrl-C ends a paste whose end does not come. */
  private receiveControl(key: Key): void {
    if (key.name === 'paste-start' || key.name === 'paste-end') {
      this.isBracketed = key.name === 'paste-start';
      this.isBurst = false;
    } else if (key.ctrl === true && key.name === 'c' && (!this.isBracketed || this.endsWithInterrupt)) {
      this.isBracketed = false;
      this.listener.onInterrupt(key);
    } else if (!this.isBracketed) {
      this.waiting.push(key);
      // Node reports a lone Escape after a delay, outside of any chunk.
      if (key.name === 'escape') this.listener.onInput();
    }
  }
}
