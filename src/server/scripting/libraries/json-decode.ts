/** `cjson.decode`. Unlike `JSON.parse` it works on bytes, accepts the numbers of C, and has the errors that scripts expect. */

import { countStep } from '../../../base/progress/work-meter.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import type { Pointer } from '../machine/c-api.js';
import type { Stack } from '../machine/stack.js';
import type { Encoded } from './encoded.js';
import { type JsonSettings, Switch } from './json-settings.js';

/** Tokens have the names by which errors mention them. Anything else is the description of a bad token. */
const PUNCTUATION: Readonly<Record<string, string>> = {
  '{': 'T_OBJ_BEGIN',
  '}': 'T_OBJ_END',
  '[': 'T_ARR_BEGIN',
  ']': 'T_ARR_END',
  ',': 'T_COMMA',
  ':': 'T_COLON',
  '\0': 'T_END',
};
const PUNCTUATION_BY_BYTE = Array.from({ length: 256 }, (_, byte) => PUNCTUATION[String.fromCharCode(byte)]);
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const ZERO = 0x30;
/** Integers with up to this many digits are exact in a double. */
const SAFE_DIGITS_MAX = 15;
/** A longer string is read by the code that reports its progress. */
const PLAIN_BYTES_MAX = 64 * 1024;
const UNESCAPED: Readonly<Record<string, string>> = {
  ...{ '"': '"', '\\': '\\', '/': '/' },
  ...{ b: '\b', t: '\t', n: '\n', f: '\f', r: '\r' },
};

const C_NUMBER = /([+-]?)(?:(0x[\da-f]+)|((?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?)|(inf(?:inity)?)|nan)/iy;
const NOT_JSON_NUMBER = /\+|-?(?:0[x\d]|inf|nan)/iy;
const UNICODE_ESCAPE = /\\u(d[89ab][\da-f]{2})\\u(d[c-f][\da-f]{2})|\\u(?!d[89a-f])([\da-f]{4})/iy;

const isDigit = (byte: number): boolean => byte >= ZERO && byte <= ZERO + 9;
const isSpace = (byte: number): boolean => byte === 0x20 || byte === 0x09 || byte === 0x0a || byte === 0x0d;

export class JsonDecoder {
  private at = 0;
  private tokenStart = 0;

  constructor(
    private readonly lua: Stack,
    private readonly settings: JsonSettings,
    private readonly unescaped: Encoded,
    private readonly text: BinaryString,
    /** Where the same text is in Lua's memory. */
    private readonly start: Pointer,
  ) {}

  pushDocument(): void {
    if (this.text.length >= 2 && this.text.slice(0, 2).includes('\0')) {
      this.lua.fail('JSON parser does not support UTF-16 or UTF-32');
    }
    this.finishValue(this.nextToken(), 0);
    this.expect(this.nextToken(), 'T_END', 'the end');
  }

  private expect(token: string, wanted: string, description: string): void {
    if (token === wanted) return;
    this.lua.fail(`Expected ${description} but found ${token} at character ${this.tokenStart + 1}`);
  }

  /** Leaves on the stack the value that begins with the token. */
  private finishValue(token: string, depth: number): void {
    if (token === 'T_STRING' || token === 'T_NUMBER' || token === 'T_BOOLEAN' || token === 'T_NULL') return;
    if (token !== 'T_OBJ_BEGIN') this.expect(token, 'T_ARR_BEGIN', 'value');
    if (depth >= this.settings.decodeDepthMax || !this.lua.reserve(4)) {
      this.lua.fail(`Found too many nested data structures (${depth + 1}) at character ${this.at}`);
    }
    this.lua.pushTable();
    if (token === 'T_OBJ_BEGIN') this.fillObject(depth + 1);
    else this.fillArray(depth + 1);
  }

  private fillObject(depth: number): void {
    let token = this.nextToken();
    if (token === 'T_OBJ_END') return;
    for (; ; token = this.nextToken()) {
      this.expect(token, 'T_STRING', 'object key string');
      this.expect(this.nextToken(), 'T_COLON', 'colon');
      this.finishValue(this.nextToken(), depth);
      this.lua.setPair();
      token = this.nextToken();
      if (token === 'T_OBJ_END') return;
      this.expect(token, 'T_COMMA', 'comma or object end');
    }
  }

  private fillArray(depth: number): void {
    let token = this.nextToken();
    if (token === 'T_ARR_END') return;
    for (let position = 1; ; position += 1, token = this.nextToken()) {
      this.finishValue(token, depth);
      this.lua.setItem(position);
      token = this.nextToken();
      if (token === 'T_ARR_END') return;
      this.expect(token, 'T_COMMA', 'comma or array end');
    }
  }

  /** Pushes the value of a scalar token. */
  private nextToken(): string {
    const { lua, start } = this;
    const { bytes } = lua.machine;
    // A string of Lua ends with a zero byte.
    let byte = bytes[start + this.at] as number;
    for (; isSpace(byte); byte = bytes[start + ++this.at] as number) countStep();
    this.tokenStart = this.at;
    if (byte === QUOTE) return this.readPlainString() ?? this.readString();
    if (isDigit(byte)) return this.readPlainInteger() ?? this.readNumber(true);
    const punctuation = PUNCTUATION_BY_BYTE[byte];
    if (punctuation !== undefined) {
      this.at += 1;
      return punctuation;
    }
    const first = this.text.charAt(this.at);
    if (this.skip('null')) {
      lua.api.lua_pushlightuserdata(lua.state, 0);
      return 'T_NULL';
    }
    if (this.skip('true') || this.skip('false')) {
      lua.pushBoolean(first === 't');
      return 'T_BOOLEAN';
    }
    return this.readNumber(first === '-');
  }

  /** The short way for a string without escapes; null for any other. */
  private readPlainString(): string | null {
    const { bytes } = this.lua.machine;
    const from = this.start + this.at + 1;
    let to = from;
    for (; bytes[to] !== QUOTE; to += 1)
      if (bytes[to] === BACKSLASH || bytes[to] === 0 || to - from > PLAIN_BYTES_MAX) return null;
    this.lua.pushRange(from, to - from);
    this.at += to - from + 2;
    return 'T_STRING';
  }

  /** The short way for a few digits before punctuation; null for any other number. */
  private readPlainInteger(): string | null {
    const { bytes } = this.lua.machine;
    const from = this.start + this.at;
    const limit = from + (bytes[from] === ZERO ? 1 : SAFE_DIGITS_MAX);
    let to = from;
    let value = 0;
    for (; to < limit && isDigit(bytes[to] as number); to += 1)
      value = 10 * value + (bytes[to] as number) - ZERO;
    if (PUNCTUATION_BY_BYTE[bytes[to] as number] === undefined) return null;
    this.lua.pushNumber(value);
    this.at += to - from;
    return 'T_NUMBER';
  }

  private skip(word: string): boolean {
    const isThere = this.text.startsWith(word, this.at);
    if (isThere) this.at += word.length;
    return isThere;
  }

  private match(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.at;
    return pattern.exec(this.text);
  }

  private readNumber(beginsAsInJson: boolean): string {
    const isLenient = this.settings.decodesInvalidNumbers === Switch.On;
    if (!beginsAsInJson && !(isLenient && this.match(NOT_JSON_NUMBER))) return 'invalid token';
    const found = isLenient || !this.match(NOT_JSON_NUMBER) ? this.match(C_NUMBER) : null;
    if (found === null) return 'invalid number';
    const [whole, sign, hexadecimal, decimal, infinity] = found;
    const magnitude = infinity === undefined ? Number(hexadecimal ?? decimal) : Number.POSITIVE_INFINITY;
    this.lua.pushNumber(sign === '-' ? -magnitude : magnitude);
    this.at += whole.length;
    return 'T_NUMBER';
  }

  private readString(): string {
    const { text, unescaped } = this;
    unescaped.clear();
    for (this.at += 1; text[this.at] !== '"'; ) {
      const problem = this.readCharacter();
      if (problem === null) continue;
      this.tokenStart = this.at;
      return problem;
    }
    this.at += 1;
    unescaped.finish(this.lua);
    return 'T_STRING';
  }

  /** Returns what is wrong with it, or null. */
  private readCharacter(): string | null {
    const { text, unescaped } = this;
    const byte = text.charCodeAt(this.at);
    if (!(byte > 0)) return 'unexpected end of string';
    if (text[this.at] !== '\\') {
      unescaped.addByte(byte);
      this.at += 1;
    } else if (text[this.at + 1] === 'u') {
      const found = this.match(UNICODE_ESCAPE);
      if (found === null || found[0].includes('U')) return 'invalid unicode escape code';
      const units = found.slice(1).flatMap((digits) => (digits ? Number.parseInt(digits, 16) : []));
      unescaped.addText(Buffer.from(String.fromCharCode(...units)).toString('latin1'));
      this.at += found[0].length;
    } else {
      const character = UNESCAPED[text.charAt(this.at + 1)];
      if (character === undefined) return 'invalid escape code';
      unescaped.addText(character);
      this.at += 2;
    }
    return null;
  }
}
