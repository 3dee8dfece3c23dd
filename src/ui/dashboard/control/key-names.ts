/** Names the keys that a terminal sends. A character is its own name. */
import type { Key } from 'ink';

const NAMED = [
  'upArrow',
  'downArrow',
  'leftArrow',
  'rightArrow',
  'pageUp',
  'pageDown',
  'home',
  'end',
  'return',
  'escape',
  'backspace',
  'delete',
] as const satisfies readonly (keyof Key)[];

/** One input may contain many keys, for example after a paste. */
export function keyNames(input: string, key: Key): readonly string[] {
  if (key.tab) return [key.shift ? 'shift-tab' : 'tab'];
  const named = NAMED.find((name) => key[name]);
  // Terminals send DEL for Backspace, and Ink calls that `delete`.
  if (named === 'delete') return ['backspace'];
  if (named !== undefined) return [named.replace('Arrow', '').toLowerCase()];
  if (key.ctrl) return [`ctrl-${input}`];
  // Escape quickly followed by another key arrives as one input.
  if (key.meta) return ['escape', ...input];
  return [...input].map(nameOf);
}

/** The beginning of the name of a key that stands for several characters. */
const TEXT = 'text:';

/**
 * Joins the characters that go into a line to one key, so that a paste changes the line once and not for each of them. Any key may
 * open or close a line, so handle each before taking the next.
 */
export function* withTextJoined(names: readonly string[], isTyping: () => boolean): Generator<string, void> {
  let text = '';
  for (const name of names) {
    // The command line ignores a colon at its beginning, and so must get it alone.
    if (isPrintable(name) && (text !== '' || (name !== ':' && isTyping()))) text += name;
    else {
      if (text !== '') yield TEXT + text;
      text = '';
      yield name;
    }
  }
  if (text !== '') yield TEXT + text;
}

/** What a key adds to a line; null for keys such as `left`. */
export function typedBy(key: string): string | null {
  if (key.startsWith(TEXT)) return key.slice(TEXT.length);
  return isPrintable(key) ? key : null;
}

/** Whether the key is a single code point and not a control character. */
function isPrintable(key: string): boolean {
  return /^\P{Cc}$/u.test(key);
}

/** Names one character of an input with several. */
function nameOf(character: string): string {
  const named = CHARACTERS[character];
  if (named !== undefined) return named;
  const code = character.charCodeAt(0);
  return code >= CTRL_A && code <= CTRL_Z ? `ctrl-${String.fromCharCode(code + A - CTRL_A)}` : character;
}

const CHARACTERS: Readonly<Record<string, string>> = {
  '\r': 'return',
  '\n': 'return',
  '\t': 'tab',
  '\b': 'backspace',
  '\u007f': 'backspace',
};
const [CTRL_A, CTRL_Z, A] = [1, 26, 'a'.charCodeAt(0)];
