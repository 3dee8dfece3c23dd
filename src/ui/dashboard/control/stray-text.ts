/** Notices a command that is typed without the colon, so that its letters do not act as keys. */
import { PROMPT_KEYS, typedBy } from './key-names.js';

/** After so long without a key, the typing is over. */
export const TYPING_PAUSE_MS = 2000;

export class StrayText {
  private untilMs = 0;

  /** Takes a key that has no binding. A letter begins text. */
  beginsWith(key: string): boolean {
    const isLetter = /^\p{L}$/u.test(key);
    if (isLetter) this.untilMs = performance.now() + TYPING_PAUSE_MS;
    return isLetter;
  }

  /** Whether the key belongs to the text. Enter is its last key. */
  takes(key: string): boolean {
    if (performance.now() >= this.untilMs) return false;
    const goesOn = key === 'backspace' || (typedBy(key) !== null && !PROMPT_KEYS.includes(key));
    this.untilMs = goesOn ? performance.now() + TYPING_PAUSE_MS : 0;
    return goesOn || key === 'return';
  }
}
