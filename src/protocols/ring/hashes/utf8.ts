/** Encodes strings as UTF-8. A lone surrogate becomes U+FFFD, as everywhere in JavaScript. */

/** The largest code unit that is a single byte in UTF-8. */
export const ASCII_MAX = 0x7f;

const encoder = new TextEncoder();

export function utf8Bytes(text: string): Uint8Array {
  return encoder.encode(text);
}
