/** Divides a JSON text into symbols, and turns those that are values into Lua's. Like Redis, it accepts more numbers than JSON has. */
import { countBytes } from '../../../base/progress/work-meter.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import type { Pointer } from '../machine/c-api.js';
import type { Stack } from '../machine/stack.js';
import type { Encoded } from './encoded.js';
import { type JsonSettings, Switch } from './json-settings.js';

/** The kinds of symbols, by the names that Redis's errors give them. Each is one bit. */
export enum Found {
  T_OBJ_BEGIN = 1,
  T_OBJ_END = 2,
  T_ARR_BEGIN = 4,
  T_ARR_END = 8,
  T_COLON = 16,
  T_COMMA = 32,
  T_STRING = 64,
  T_NUMBER = 128,
  T_BOOLEAN = 256,
  T_NULL = 512,
  T_END = 1024,
}

/** The symbols that may come at a point, and what an error calls them. */
export interface Wanted {
  readonly name: string;
  readonly symbols: number;
}

const BEGINNINGS: Readonly<Record<string, Found>> = {
  '{': Found.T_OBJ_BEGIN,
  '}': Found.T_OBJ_END,
  '[': Found.T_ARR_BEGIN,
  ']': Found.T_ARR_END,
  ':': Found.T_COLON,
  ',': Found.T_COMMA,
  '"': Found.T_STRING,
  '\0': Found.T_END,
};
/** The same by byte. 0 if the first byte does not tell the kind. */
const KINDS = Uint16Array.from({ length: 256 }, (_, byte) => BEGINNINGS[String.fromCharCode(byte)] ?? 0);

const QUOTE = 0x22;
const ZERO = 0x30;
const BACKSLASH = 0x5c;

/** Sets of bytes, with 1 for a member. None has the zero byte, which Lua keeps after every string, so each run of them ends. */
const BLANKS = new Uint8Array(256);
for (const blank of ' \t\n\r') BLANKS[blank.charCodeAt(0)] = 1;
const DIGITS = new Uint8Array(256).fill(1, ZERO, ZERO + 10);
const PLAIN_BYTES = new Uint8Array(256).fill(1, 1);
PLAIN_BYTES[QUOTE] = PLAIN_BYTES[BACKSLASH] = 0;

/** A long run counts as progress after each piece of this length. */
const PIECE_BYTES = 4096;
/** A double holds every integer of this many digits. */
const EXACT_DIGITS_MAX = 15;

const SHORT_ESCAPES: ReadonlyMap<string, string> = new Map(
  [...'"\\/bfnrt'].map((letter) => [letter, JSON.parse(`"\\${letter}"`)]),
);
/** The hexadecimal digits may have either case, but the `u` must be small. */
const CODE_POINT =
  /\\u(?![dD][89a-fA-F])[\da-fA-F]{4}|\\u[dD][89abAB][\da-fA-F]{2}\\u[dD][c-fC-F][\da-fA-F]{2}/y;

const NUMBER = /-?(?:0(?![\dx])|[1-9]\d*|(?<=-)(?=\.\d))(?:\.\d*)?(?:e[+-]?\d+)?/iy;
/** What `decode_invalid_numbers` adds. */
const LAX_NUMBER =
  /[+-]?(?:0x[\da-f]+|inf(?:inity)?|nan)|(?:\+(?=\.?\d)|-?(?=\d))\d*(?:\.\d*)?(?:e[+-]?\d+)?/iy;

export class JsonSymbols {
  /** How many bytes have been passed. */
  at = 0;
  private readonly text: BinaryString;
  private readonly address: Pointer;
  private wanted = '';

  /** The text is the first argument. */
  constructor(
    private readonly lua: Stack,
    private readonly settings: JsonSettings,
    private readonly unescaped: Encoded,
  ) {
    const text = lua.checkText(1);
    if (text.length >= 2 && (text[0] === '\0' || text[1] === '\0'))
      lua.fail('JSON parser does not support UTF-16 or UTF-32');
    this.text = text;
    this.address = lua.bytesAt(1);
  }

  /** Passes the next symbol, and pushes it if it is a value. It is an error unless it is wanted. */
  take(wanted: Wanted): Found {
    this.wanted = wanted.name;
    if (BLANKS[this.nextByte()] === 1) this.passRun(BLANKS);
    const start = this.at;
    const kind = KINDS[this.nextByte()] as number;
    if (kind !== 0) this.at += 1;
    const found: Found = kind || this.pushPlainInteger() || this.pushUnquoted();
    if (found === Found.T_STRING) this.pushString();
    return (found & wanted.symbols) === 0 ? this.refuse(Found[found], start) : found;
  }

  /** Most numbers are a few digits before a comma or a bracket, and need no pattern. For anything else it passes nothing, and returns 0. */
  private pushPlainInteger(): Found | 0 {
    const { text } = this;
    const start = this.passRun(DIGITS);
    const length = this.at - start;
    const hasLeadingZero = length > 1 && text.charCodeAt(start) === ZERO;
    if (length === 0 || length > EXACT_DIGITS_MAX || hasLeadingZero || KINDS[this.nextByte()] === 0) {
      this.at = start;
      return 0;
    }
    let value = 0;
    for (let at = start; at < this.at; at += 1) value = 10 * value + text.charCodeAt(at) - ZERO;
    this.lua.pushNumber(value);
    return Found.T_NUMBER;
  }

  private pushUnquoted(): Found {
    const { lua, text, at } = this;
    const isLax = this.settings.decodesInvalidNumbers === Switch.On;
    if (this.pass(NUMBER)) {
      countBytes(this.at - at);
      lua.pushNumber(Number(text.slice(at, this.at)));
      return Found.T_NUMBER;
    }
    if (this.passWord('true') || this.passWord('false')) {
      lua.pushBoolean(text[at] === 't');
      return Found.T_BOOLEAN;
    }
    if (this.passWord('null')) {
      lua.api.lua_pushlightuserdata(lua.state, 0);
      return Found.T_NULL;
    }
    if (isLax && this.pass(LAX_NUMBER)) {
      // Lua reads all these forms, but would drop the sign of a NaN.
      const isNegative = text[at] === '-';
      const start = at + Number(isNegative);
      lua.pushRange(this.address + start, this.at - start);
      const magnitude = lua.numberAt(-1);
      lua.pop();
      lua.pushNumber(isNegative ? -magnitude : magnitude);
      return Found.T_NUMBER;
    }
    return this.refuse(this.pass(isLax ? /[-+\d]/y : /[-\d]/y) ? 'invalid number' : 'invalid token', at);
  }

  /** Begins after the opening quote. A string without escapes goes straight from the argument's bytes to Lua. */
  private pushString(): void {
    const { lua, unescaped, address } = this;
    let start = this.passRun(PLAIN_BYTES);
    if (this.nextByte() === QUOTE) lua.pushRange(address + start, this.at - start);
    else {
      unescaped.clear();
      for (; ; start = this.passRun(PLAIN_BYTES)) {
        unescaped.addRange(lua.machine.bytes, address + start, this.at - start);
        if (this.nextByte() !== BACKSLASH) break;
        unescaped.addText(this.takeEscape());
      }
      if (this.nextByte() !== QUOTE) this.refuse('unexpected end of string', this.at);
      unescaped.finish(lua);
    }
    this.at += 1;
  }

  private takeEscape(): BinaryString {
    const { text, at } = this;
    const letter = text.charAt(at + 1);
    if (letter !== 'u') {
      this.at += 2;
      return SHORT_ESCAPES.get(letter) ?? this.refuse('invalid escape code', at);
    }
    if (!this.pass(CODE_POINT)) this.refuse('invalid unicode escape code', at);
    return Buffer.from(JSON.parse(`"${text.slice(at, this.at)}"`)).toString('latin1');
  }

  private nextByte(): number {
    return this.lua.machine.bytes[this.address + this.at] as number;
  }

  private pass(pattern: RegExp): boolean {
    pattern.lastIndex = this.at;
    if (!pattern.test(this.text)) return false;
    this.at = pattern.lastIndex;
    return true;
  }

  private passWord(word: string): boolean {
    if (!this.text.startsWith(word, this.at)) return false;
    this.at += word.length;
    return true;
  }

  /** Returns where the run began. */
  private passRun(set: Uint8Array): number {
    const { at: start, address } = this;
    const { bytes } = this.lua.machine;
    let at = start;
    while (set[bytes[address + at] as number] === 1) {
      at += 1;
      if (at % PIECE_BYTES === 0) countBytes(PIECE_BYTES);
    }
    this.at = at;
    return start;
  }

  private refuse(found: string, at: number): never {
    return this.lua.fail(`Expected ${this.wanted} but found ${found} at character ${at + 1}`);
  }
}
