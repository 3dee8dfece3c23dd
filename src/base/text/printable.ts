/**
 * Makes user data safe to print, since a terminal would execute escape sequences in it. The escapes are those
 * of redis-cli, and the REPL can read them.
 */
import type { BinaryString } from '../resp/reply.js';
import { toBinary, toText } from './binary-text.js';

/**
 * Control characters, Unicode line separators, and marks that change the direction of the surrounding text.
 */
const HIDDEN = /[\p{Cc}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\ufeff]/u;
const HIDDEN_OR_SPECIAL = new RegExp(`${HIDDEN.source}|["\\\\]`, 'gu');
const HIDDEN_WITHIN_LINES = new RegExp(`(?![\\n\\t])${HIDDEN.source}`, 'gu');
const NOT_ASCII_OR_SPECIAL = /[^ -~]|["\\]/g;
/** A sequence of UTF-8, or a stray byte. */
const NOT_ASCII_CHARACTER =
  /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[\x80-\xff]/g;

const ESCAPES: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\b': '\\b',
  '\u0007': '\\a',
};

/** Turns a value into text that is safe to print. It may have several lines. */
export type FormatValue = (value: BinaryString) => string;

/** The value on one line: unchanged if it is printable, else quoted with escapes. */
export function toPrintable(value: BinaryString): string {
  const text = toText(value);
  if (text === null) return quoteBytes(value);
  return text === '' || text.startsWith('"') || HIDDEN.test(text) ? quote(text) : text;
}

/** For bytes that are meant as text, such as an error that repeats a word of the user. Bytes that are not UTF-8 become escapes. */
export function toReadable(value: BinaryString): string {
  return value.replaceAll(
    NOT_ASCII_CHARACTER,
    (bytes) => toText(bytes) ?? [...bytes].map(escapeByte).join(''),
  );
}

/** The value in double quotes, with escapes for all but printable ASCII. */
export function quoteBytes(value: BinaryString): string {
  return `"${value.replaceAll(NOT_ASCII_OR_SPECIAL, escapeByte)}"`;
}

/** Like `toPrintable`, for text. */
export function toPrintableText(text: string): string {
  return toPrintable(toBinary(text));
}

/** The text in double quotes. Hidden characters become their escaped UTF-8 bytes. */
export function quote(text: string): string {
  return `"${text.replaceAll(HIDDEN_OR_SPECIAL, escapeCharacter)}"`;
}

/** For text of several lines: escapes hidden characters and keeps everything else. */
export function visible(text: string): string {
  return text.replaceAll(HIDDEN_WITHIN_LINES, escapeCharacter);
}

/** JSON that is safe to print: `JSON.stringify` alone leaves some hidden characters unescaped. */
export function formatJson(value: unknown, indentation?: number): string {
  return JSON.stringify(value, null, indentation).replaceAll(
    HIDDEN_WITHIN_LINES,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

function escapeCharacter(character: string): string {
  return [...toBinary(character)].map(escapeByte).join('');
}

function escapeByte(byte: BinaryString): string {
  return ESCAPES[byte] ?? `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`;
}
