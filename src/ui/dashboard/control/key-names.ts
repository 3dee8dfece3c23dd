/** Distinguishes text from the keys of a full screen. */
import { BURST_BYTES_MIN } from '../../terminal/key-decoder.js';
import { isPrintable, pastedBy, pasteKey, TEXT, typedBy } from '../../terminal/key-input.js';

/** Input methods for Chinese and Japanese type the wide colon. */
export const PROMPT_KEYS = [':', '：'];

/** The rows that PgUp and PgDn move by. */
export const PAGE = 10;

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
export function isText(names: readonly string[]): boolean {
  const opening = names.findIndex((name) => name === '/' || PROMPT_KEYS.includes(name));
  const keys = (opening < 0 ? names : names.slice(0, opening)).filter(isPrintable);
  if (keys.length > 1 && names.length >= BURST_BYTES_MIN) return true;
  return new Set(keys.filter((key) => /[\p{L} "]/u.test(key))).size > 2;
}

function charactersOf(key: string): string {
  if (key === 'return') return '\n';
  return key === 'tab' ? '\t' : (pastedBy(key) ?? typedBy(key) ?? '');
}
