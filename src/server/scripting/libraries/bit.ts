/** The library `bit`: operations on signed integers of 32 bits, as in LuaBitOp. */
import type { Library, Native, Stack } from '../machine/stack.js';

/** Adding this rounds to the nearest integer, ties to even, and leaves it in the low bits of the double. */
const ROUNDING = 2 ** 52 + 2 ** 51;
const HEX_DIGITS_MAX = 8;
const double = new DataView(new ArrayBuffer(8));

function bitsAt(lua: Stack, position: number): number {
  double.setFloat64(0, lua.checkNumber(position) + ROUNDING);
  return double.getInt32(4);
}

function unary(operate: (bits: number) => number): Native {
  return (lua) => {
    lua.pushNumber(operate(bitsAt(lua, 1)) | 0);
    return 1;
  };
}

function folding(operate: (left: number, right: number) => number): Native {
  return (lua) => {
    let result = bitsAt(lua, 1);
    for (let position = lua.top; position > 1; position -= 1) result = operate(result, bitsAt(lua, position));
    lua.pushNumber(result);
    return 1;
  };
}

function shifting(operate: (bits: number, count: number) => number): Native {
  return (lua) => {
    lua.pushNumber(operate(bitsAt(lua, 1), bitsAt(lua, 2) & 31) | 0);
    return 1;
  };
}

/** A negative count of digits asks for upper case. */
function toHex(lua: Stack): number {
  const all = (bitsAt(lua, 1) >>> 0).toString(16).padStart(HEX_DIGITS_MAX, '0');
  const count = lua.top < 2 ? HEX_DIGITS_MAX : bitsAt(lua, 2);
  const digits = all.slice(Math.max(0, HEX_DIGITS_MAX - Math.abs(count)));
  lua.pushText(count < 0 ? digits.toUpperCase() : digits);
  return 1;
}

export const BIT: Library = {
  tobit: unary((bits) => bits),
  bnot: unary((bits) => ~bits),
  bswap: unary((bits) => (bits >>> 24) | ((bits >>> 8) & 0xff00) | ((bits & 0xff00) << 8) | (bits << 24)),
  band: folding((left, right) => left & right),
  bor: folding((left, right) => left | right),
  bxor: folding((left, right) => left ^ right),
  lshift: shifting((bits, count) => bits << count),
  rshift: shifting((bits, count) => bits >>> count),
  arshift: shifting((bits, count) => bits >> count),
  rol: shifting((bits, count) => (bits << count) | (bits >>> (32 - count))),
  ror: shifting((bits, count) => (bits >>> count) | (bits << (32 - count))),
  tohex: toHex,
};
