/**
 * Decides whether letters are keys or the beginning of a command, much as Vim's `timeoutlen` does.
 *
 * A letter that is no key is text, and so are two quick letters that begin a command's name. A key whose effect could not be taken back
 * waits for that second letter. Any other key acts at once, and is taken back if it turns out to be text.
 */
import { pastedBy, pasteKey, TEXT, typedBy } from '../../terminal/key-input.js';

/** How long after a letter the next one still belongs to the same word. */
export const SECOND_LETTER_MS = 700;
const LETTER = /^\p{L}$/u;
const CANCELLING_KEYS = ['escape', 'backspace', 'ctrl-c'];

/** What a key does if it is not text. */
export interface Meaning {
  /** What the key will do, such as `pause n1`. A key waits if and only if it has an intent. */
  readonly intent: string | null;
  /** Presses the key, and returns a function that takes it back. */
  run(): () => void;
}

/** Letters that wait, and what the first one will do unless they become text. */
export interface PendingKeys {
  readonly letters: string;
  readonly intent: string;
  /** More letters cannot make them text. */
  readonly isFinal?: true;
}

interface Prompt {
  /** The words with which a command can begin, in lower case. */
  readonly names: readonly string[];
  /** Opens the prompt with typed text or a paste. */
  begin(key: string): void;
  showPending(pending: PendingKeys | null): void;
}

export class FirstLetters {
  /** The last letter, if it has acted a moment ago. */
  private acted: { readonly letter: string; readonly takeBack: () => void } | null = null;
  /** A key with an intent, and the keys that have followed it. They may yet be a mistyped word. */
  private waiting: { readonly letter: string; readonly meaning: Meaning }[] = [];
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly prompt: Prompt) {}

  /** Takes the key if it shows that the letters before it were text, or if it cancels them. Call it before any other use of the key. */
  takesAsSecond(key: string): boolean {
    if (this.isSecondLetter(key)) {
      this.acted?.takeBack();
      this.beginText(this.acted?.letter ?? this.waitingLetters, key);
      return true;
    }
    if (this.waiting.length > 0 && CANCELLING_KEYS.includes(key)) {
      this.forget();
      return true;
    }
    // A key that is held down must act while it repeats.
    if (this.waiting.length === 0 || !LETTER.test(key) || key === this.waitingLetters) this.settle();
    return false;
  }

  /** Takes a key that no field or question has taken. `meaning` is null if it has none. */
  press(key: string, meaning: Meaning | null): void {
    if (meaning === null) {
      if (LETTER.test(key) || (key.length === 1 && this.beginsName(key)))
        this.beginText(this.waitingLetters, key);
    } else if (!LETTER.test(key)) meaning.run();
    else {
      this.awaitNextLetter();
      const intent = this.waiting[0]?.meaning.intent ?? meaning.intent;
      if (intent === null) this.acted = { letter: key, takeBack: meaning.run() };
      else {
        this.waiting.push({ letter: key, meaning });
        this.prompt.showPending({ letters: this.waitingLetters, intent });
      }
    }
  }

  /** Whether the key and the letter before it begin a command. A slow connection delivers the rest of a word like a paste. */
  isSecondLetter(key: string): boolean {
    const first = (this.acted ?? this.waiting.at(-1))?.letter;
    const second = typedBy(key)?.[0];
    return first !== undefined && second !== undefined && this.beginsName(first + second);
  }

  /** Ends the wait for another letter: those so far were keys. */
  settle(): void {
    const { waiting } = this;
    this.forget();
    for (const { meaning } of waiting) meaning.run();
  }

  /** Drops the keys that wait. */
  forget(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    this.acted = null;
    if (this.waiting.length === 0) return;
    this.waiting = [];
    this.prompt.showPending(null);
  }

  private get waitingLetters(): string {
    return this.waiting.map(({ letter }) => letter).join('');
  }

  private beginsName(text: string): boolean {
    const start = text.toLowerCase();
    return this.prompt.names.some((name) => name.startsWith(start));
  }

  private beginText(letters: string, key: string): void {
    this.forget();
    const isPaste = pastedBy(key) !== null;
    this.prompt.begin(isPaste ? pasteKey(letters + pastedBy(key)) : TEXT + letters + typedBy(key));
  }

  private awaitNextLetter(): void {
    clearTimeout(this.timer);
    // After a stall, timers run before the terminal is read, although the second letter may have arrived in time.
    const timer = setTimeout(
      () => setImmediate(() => this.timer === timer && this.settle()),
      SECOND_LETTER_MS,
    );
    this.timer = timer;
  }
}
