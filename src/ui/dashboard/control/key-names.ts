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
