/** Splits a line typed by a person into arguments, as Redis does for inline commands and redis-cli for its prompt. */
import type { BinaryString } from './reply.js';

/** What ends plain text outside quotes; vertical tab and form feed do not, as in Redis. */
const ENDS_PLAIN = /[ \n\r\t"']/g;
const ENDS_SINGLE_QUOTED = /(?<!\\)'/g;
/** What is skipped between arguments. */
const BLANK = new Set([' ', '\n', '\r', '\t', '\v', '\f']);
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };
const TWO_HEXADECIMAL_DIGITS = /^[0-9a-fA-F]{2}$/;

/** Part of an argument, and the position after it. */
interface Piece {
  readonly text: string;
  readonly end: number;
}

/**
 * The arguments of `line`; null if a quote is not closed, or is closed in the middle of a word. Within "…",
 * the escapes are \n \r \t \b \a \xHH, and \ before any other character; within '…', only \'. `endsAt` can end
 * the line early: it gets the position of each argument and those before it.
 */
export function splitArguments(
  line: BinaryString,
  endsAt?: (at: number, before: readonly BinaryString[]) => boolean,
): BinaryString[] | null {
  const found: BinaryString[] = [];
  let at = 0;
  for (;;) {
    while (at < line.length && BLANK.has(line.charAt(at))) at += 1;
    if (at >= line.length || endsAt?.(at, found) === true) return found;
    const argument = readArgument(line, at);
    if (argument === null) return null;
    found.push(argument.text);
    at = argument.end;
  }
}

/** The position of the next character that matches, or the end of the line. */
function find(pattern: RegExp, line: string, start: number): number {
  pattern.lastIndex = start;
  return pattern.test(line) ? pattern.lastIndex - 1 : line.length;
}

function readArgument(line: string, start: number): Piece | null {
  const at = find(ENDS_PLAIN, line, start);
  const text = line.slice(start, at);
  if (line[at] !== '"' && line[at] !== "'") return { text, end: at };
  const quoted = line[at] === '"' ? readDoubleQuoted(line, at + 1) : readSingleQuoted(line, at + 1);
  // A closing quote must end the argument: "a"b is an error, not ab.
  if (quoted === null || (quoted.end < line.length && !BLANK.has(line.charAt(quoted.end)))) return null;
  return { text: text + quoted.text, end: quoted.end };
}

function readDoubleQuoted(line: string, start: number): Piece | null {
  let end = start;
  while (end < line.length && line[end] !== '"') end += line[end] === '\\' ? 2 : 1;
  if (end >= line.length) return null;
  const text = line.slice(start, end);
  return { text: text.includes('\\') ? unescaped(text) : text, end: end + 1 };
}

/** Fills a buffer, because a string that grows by single characters takes many times the memory. */
function unescaped(text: BinaryString): BinaryString {
  const bytes = Buffer.allocUnsafe(text.length);
  let length = 0;
  for (let at = 0; at < text.length; length += 1) {
    const piece = text[at] === '\\' ? readEscape(text, at + 1) : null;
    bytes[length] = piece === null ? text.charCodeAt(at) : piece.text.charCodeAt(0);
    at = piece === null ? at + 1 : piece.end;
  }
  return bytes.toString('latin1', 0, length);
}

/** `at` is the position after the backslash, within the line. */
function readEscape(line: string, at: number): Piece {
  const character = line.charAt(at);
  const digits = character === 'x' ? line.slice(at + 1, at + 3) : '';
  if (TWO_HEXADECIMAL_DIGITS.test(digits)) {
    return { text: String.fromCharCode(Number.parseInt(digits, 16)), end: at + 3 };
  }
  return { text: ESCAPES[character] ?? character, end: at + 1 };
}

function readSingleQuoted(line: string, start: number): Piece | null {
  const at = find(ENDS_SINGLE_QUOTED, line, start);
  return at === line.length ? null : { text: line.slice(start, at).replaceAll("\\'", "'"), end: at + 1 };
}
