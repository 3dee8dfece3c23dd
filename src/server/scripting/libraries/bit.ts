/** The library `bit`, on the operators of JavaScript, which also have 32 bits and take the count of a shift modulo 32. */
import type { Library, Native, Stack } from '../machine/stack.js';

/** In a sum with this, a double has no bits left for a fraction, so its lowest bits are those of the rounded integer. */
const ROUNDING_TERM = 1.5 * 2 ** 52;
const HEX_DIGITS = 8;
const view = new DataView(new ArrayBuffer(8));

/** From 2^51 on the sum loses bits. It does in Redis too, and hash functions in scripts would notice another result. */
function bitsAt(lua: Stack, position: number): number {
  view.setFloat64(0, lua.checkNumber(position) + ROUNDING_TERM);
  return view.getInt32(4);
}

/** An operation on the first argument and the others up to `count`, or else all others. Redis checks those from the last. */
function operation(combine: (bits: number, other: number) => number, count?: number): Native {
  return (lua) => {
    let bits = bitsAt(lua, 1);
    for (let position = count ?? lua.top; position > 1; position -= 1)
      bits = combine(bits, bitsAt(lua, position));
    lua.pushNumber(bits | 0);
    return 1;
  };
}

function unary(change: (bits: number) => number): Native {
  return (lua) => {
    lua.pushNumber(change(bitsAt(lua, 1)));
    return 1;
  };
}

function reverseBytes(bits: number): number {
  view.setInt32(0, bits);
  return view.getInt32(0, true);
}

function toHex(lua: Stack): number {
  const digits = (bitsAt(lua, 1) >>> 0).toString(16).padStart(HEX_DIGITS, '0');
  const count = lua.top < 2 ? HEX_DIGITS : bitsAt(lua, 2);
  const shown = digits.slice(Math.max(0, HEX_DIGITS - Math.abs(count)));
  lua.pushText(count < 0 ? shown.toUpperCase() : shown);
  return 1;
}

export const BIT: Library = {
  tobit: unary((bits) => bits),
  bnot: unary((bits) => ~bits),
  bswap: unary(reverseBytes),
  band: operation((bits, other) => bits & other),
  bor: operation((bits, other) => bits | other),
  bxor: operation((bits, other) => bits ^ other),
  lshift: operation((bits, count) => bits << count, 2),
  rshift: operation((bits, count) => bits >>> count, 2),
  arshift: operation((bits, count) => bits >> count, 2),
  rol: operation((bits, count) => (bits << count) | (bits >>> -count), 2),
  ror: operation((bits, count) => (bits >>> count) | (bits << -count), 2),
  tohex: toHex,
};
