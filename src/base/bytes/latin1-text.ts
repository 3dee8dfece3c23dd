/** Turns bytes into a text with one character for each. */
import { asBuffer } from './as-buffer.js';

/** Room for the characters of a short text, by its length. Longer ones are made faster by a call into the runtime. */
const CHARACTER_CODES = Array.from({ length: 21 }, (_, length) => Array.from({ length }, () => 0));

/** Always a string of its own. A slice of a longer one would keep all of that alive in a subscription or a tracked key. */
export function latin1Text(bytes: Uint8Array, start: number, end: number): string {
  const codes = CHARACTER_CODES[end - start];
  if (codes === undefined) return asBuffer(bytes).toString('latin1', start, end);
  for (let at = 0; at < codes.length; at += 1) codes[at] = bytes[start + at] ?? 0;
  return String.fromCharCode(...codes);
}
