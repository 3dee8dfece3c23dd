/** Names of commands and options are not case-sensitive. */
import type { BinaryString } from './reply.js';

const LOWER_A = 97;
const LOWER_Z = 122;

/** No command, subcommand or option has a longer name. */
const NAME_LENGTH_MAX = 64;

/**
 * ASCII only: some letters of a binary string have no upper case that fits in one byte. Texts longer than any
 * name are returned unchanged, since a value in the place of a name can have millions of letters.
 */
export function upperCase(text: BinaryString): BinaryString {
  if (text.length > NAME_LENGTH_MAX) return text;
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    if (code >= LOWER_A && code <= LOWER_Z) return upperCaseFrom(text, at);
  }
  return text;
}

function upperCaseFrom(text: BinaryString, from: number): BinaryString {
  let result = text.slice(0, from);
  for (let at = from; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    result += code >= LOWER_A && code <= LOWER_Z ? String.fromCharCode(code - 32) : text.charAt(at);
  }
  return result;
}
