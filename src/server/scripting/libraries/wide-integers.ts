/** In WebAssembly a `long` has 32 bits. These corrections give Lua's functions the 64 that they have in Redis. */

import { countStep } from '../../../base/progress/work-meter.js';
import type { Native, Stack } from '../machine/stack.js';
import { toInt64, toUint64 } from '../numbers.js';

const CONVERSION = /%(?:%|([-+ #0]{0,5})(\d{0,2})(?:\.(\d{0,2}))?(.))/gs;
const RADIXES: Readonly<Record<string, number>> = { d: 10, i: 10, u: 10, o: 8, x: 16, X: 16 };
const INT32_MAX = 2 ** 31 - 1;
const UINT64_MAX = 2n ** 64n - 1n;

/** Formats each integer that the original cannot, and hands it on as a string. */
export function wideFormat(lua: Stack, original: Native): number {
  let hasWideArgument = false;
  for (let position = lua.top; position > 1; position -= 1)
    hasWideArgument ||= isWide(lua.numberAt(position));
  if (!hasWideArgument) return original(lua);
  const format = lua.checkText(1);
  let rewritten = '';
  let copied = 0;
  let position = 1;
  for (const found of format.matchAll(CONVERSION)) {
    countStep();
    const [whole, flags = '', width, precision, code] = found;
    if (code === undefined) continue;
    position += 1;
    if (position > lua.top) break;
    if (RADIXES[code] === undefined || !isWide(lua.numberAt(position))) continue;
    lua.pushText(formatInteger(lua.numberAt(position), code, flags, Number(width), precision));
    lua.replace(position);
    rewritten += `${format.slice(copied, found.index)}%s`;
    copied = found.index + whole.length;
  }
  lua.pushText(rewritten + format.slice(copied));
  lua.replace(1);
  return original(lua);
}

function isWide(value: number): boolean {
  return !(value > -1 && value < 2 ** 31);
}

function formatInteger(
  value: number,
  code: string,
  flags: string,
  width: number,
  precision?: string,
): string {
  const isSigned = code === 'd' || code === 'i';
  const integer = isSigned ? toInt64(value) : toUint64(value);
  const digits = (integer < 0n ? -integer : integer)
    .toString(RADIXES[code])
    .padStart(Number(precision ?? 0), '0');
  let prefix = '';
  if (isSigned) prefix = integer < 0n ? '-' : (['+', ' '].find((flag) => flags.includes(flag)) ?? '');
  else if (flags.includes('#') && code === 'o') prefix = digits.startsWith('0') ? '' : '0';
  else if (flags.includes('#') && code !== 'u' && integer !== 0n) prefix = '0x';
  let text = (prefix + digits).padStart(width);
  if (flags.includes('-')) text = (prefix + digits).padEnd(width);
  else if (flags.includes('0') && precision === undefined)
    text = prefix + digits.padStart(width - prefix.length, '0');
  return code === 'X' ? text.toUpperCase() : text;
}

/** With a base other than 10, Lua reads an unsigned `long`. The original decides whether the text is a number. */
export function wideToNumber(lua: Stack, original: Native): number {
  const base = lua.top < 2 ? 10 : lua.checkInteger(2, 10);
  const count = original(lua);
  if (base === 10 || lua.isAbsent(-1)) return count;
  const text = lua.checkText(1).trim();
  let value = 0n;
  for (const digit of text.replace(base === 16 ? /^[+-]?(0x)?/i : /^[+-]?/, '')) {
    countStep();
    if (digit <= ' ' || value > UINT64_MAX) break;
    value = value * BigInt(base) + BigInt(Number.parseInt(digit, base));
  }
  if (value > UINT64_MAX) value = UINT64_MAX;
  else if (text.startsWith('-')) value = BigInt.asUintN(64, -value);
  lua.pushNumber(Number(value));
  return 1;
}

/** For a function whose arguments `first` to `last` are positions in a string. Scripts pass a huge one to mean the end. */
export function widePositions(first: number, last: number): (lua: Stack, original: Native) => number {
  return (lua, original) => {
    for (let position = Math.min(last, lua.top); position >= first; position -= 1) {
      const value = lua.numberAt(position);
      if (Math.abs(value) <= INT32_MAX) continue;
      lua.pushNumber(toInt64(value) > 0n ? INT32_MAX : -INT32_MAX);
      lua.replace(position);
    }
    return original(lua);
  };
}

/** Checks an argument that Lua reads as an `int`, and returns it. Of a wider number, Redis keeps the low 32 bits. */
export function narrowInteger(lua: Stack, position: number): number {
  const value = lua.checkNumber(position);
  if (Math.abs(value) <= INT32_MAX) return value | 0;
  const narrow = Number(BigInt.asIntN(32, toInt64(value)));
  lua.pushNumber(narrow);
  lua.replace(position);
  return narrow;
}
