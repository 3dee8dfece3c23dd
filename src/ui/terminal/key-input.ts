/** The names of keys, such as `left` and `ctrl-a`. A character is its own name, and a paste is one key. */
import type { Key } from 'node:readline';
import { stripVTControlCharacters } from 'node:util';

/** Text to insert, or a key with another meaning. */
export type Input = string | Key;

/** The beginning of the name of a key that stands for several characters. */
export const TEXT = 'text:';
const PASTE = 'paste:';
/** readline has no names for undo and redo, and recognizes them by what the terminal sends. */
export const UNDO_KEYS: Readonly<Record<string, string>> = { 'ctrl-_': '\u001f', 'ctrl-^': '\u001e' };

/** Drops all control characters but tabs and line breaks. */
export function pasteKey(text: string): string {
  return (
    PASTE +
    stripVTControlCharacters(text)
      .replace(/\r\n?/g, '\n')
      .replace(/[^\P{Cc}\t\n]/gu, '')
  );
}

export function pastedBy(key: string): string | null {
  return key.startsWith(PASTE) ? key.slice(PASTE.length) : null;
}

/** What a key adds to a field of one line; null for keys such as `left`. */
export function typedBy(key: string): string | null {
  if (key.startsWith(TEXT)) return key.slice(TEXT.length);
  return isPrintable(key) ? key : (pastedBy(key)?.replace(/\n$/, '').replaceAll('\n', ' ') ?? null);
}

/** The key as the editor of the prompt takes it. */
export function inputOf(key: string): Input {
  return (
    typedBy(key) ?? {
      name: key.replace(/^(?:\w+-)+/, ''),
      ctrl: key.startsWith('ctrl-'),
      meta: key.startsWith('meta-'),
      shift: key.includes('shift-'),
      sequence: UNDO_KEYS[key],
    }
  );
}

export function inputsOf(text: string): readonly Input[] {
  return text.split(/(\n)/).flatMap((part) => (part === '\n' ? inputOf('return') : part || []));
}

/** Whether the key is a single code point and not a control character. */
export function isPrintable(key: string): boolean {
  return /^\P{Cc}$/u.test(key);
}
