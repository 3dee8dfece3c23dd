/** `q` may be the beginning of `quit`. If the dashboard closed at once, the shell would get the rest of the word. */
import { typedBy } from '../../terminal/key-input.js';
import { type PendingKeys, SECOND_LETTER_MS } from './first-letters.js';

const WORD = 'quit';

export class Quitting {
  /** The letters of the word so far; empty unless the user is quitting. */
  private typed = '';
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly leave: () => void,
    private readonly showPending: (pending: PendingKeys | null) => void,
  ) {}

  /** Leaves after a pause, or with the first key that does not continue the word. */
  begin(): void {
    this.awaitMore('q');
  }

  /** Takes every key after `begin`. Esc and Backspace cancel, as they do for other keys that wait. */
  takes(key: string): boolean {
    if (this.typed === '') return false;
    const typed = this.typed + (typedBy(key) ?? '\n').toLowerCase();
    if (key === 'escape' || key === 'backspace') this.forget();
    else if (WORD.startsWith(typed)) this.awaitMore(typed);
    else this.settle();
    return true;
  }

  /** Ends the wait for another letter. */
  settle(): void {
    if (this.typed === '') return;
    this.forget();
    this.leave();
  }

  forget(): void {
    clearTimeout(this.timer);
    if (this.typed !== '') this.showPending(null);
    this.typed = '';
  }

  private awaitMore(typed: string): void {
    this.typed = typed;
    this.showPending({ letters: typed, intent: 'quit', isFinal: true });
    clearTimeout(this.timer);
    // After a stall, timers run before the terminal is read, although the next letter may have arrived in time.
    this.timer = setTimeout(
      () => setImmediate(() => this.typed === typed && this.settle()),
      SECOND_LETTER_MS,
    );
  }
}
