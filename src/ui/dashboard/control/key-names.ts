/** The names of keys, such as `left` and `ctrl-a`. A character is its own name, and a paste is one key. */
import { stripVTControlCharacters } from 'node:util';
import { BURST_BYTES_MIN, type Input } from '../../repl/prompt/key-queue.js';

/** The beginning of the name of a key that stands for several characters. */
export const TEXT = 'text:';
const PASTE = 'paste:';
/** Input methods for Chinese and Japanese type the wide colon. */
export const PROMPT_KEYS = [':', '：'];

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

/**
 * Joins the characters that go into a line to one key, so that they change the line once. Text that arrives at once while no line is
 * open becomes a paste, since not every terminal marks one. Any key may open or close a line, so handle each before taking the next.
 */
export function* withTextJoined(names: readonly string[], isTyping: () => boolean): Generator<string, void> {
  let text = '';
  let mayBePaste = true;
  for (const [at, name] of names.entries()) {
    if (mayBePaste && !isTyping() && isText(names.slice(at))) {
      yield pasteKey(names.slice(at).map(charactersOf).join(''));
      return;
    }
    mayBePaste = isTyping();
    if (isPrintable(name) && isTyping()) text += name;
    else {
      if (text !== '') yield TEXT + text;
      text = '';
      yield name;
    }
  }
  if (text !== '') yield TEXT + text;
}

/** A slow connection also delivers several keys at once, but those are few, or repeat, or open a line first. */
function isText(names: readonly string[]): boolean {
  const opening = names.findIndex((name) => name === '/' || PROMPT_KEYS.includes(name));
  const keys = (opening < 0 ? names : names.slice(0, opening)).filter(isPrintable);
  if (keys.length > 1 && names.length >= BURST_BYTES_MIN) return true;
  return new Set(keys.filter((key) => /[\p{L} "]/u.test(key))).size > 2;
}

function charactersOf(key: string): string {
  if (key === 'return') return '\n';
  return key === 'tab' ? '\t' : (pastedBy(key) ?? typedBy(key) ?? '');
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
      name: key.replace(/^\w+-/, ''),
      ctrl: key.startsWith('ctrl-'),
      meta: key.startsWith('meta-'),
    }
  );
}

/** Whether the key is a single code point and not a control character. */
function isPrintable(key: string): boolean {
  return /^\P{Cc}$/u.test(key);
}
