/** The library `struct`: packs values as C lays them out on a little-endian machine of 64 bits. */

import { countStep } from '../../../base/progress/work-meter.js';
import type { Library, Stack } from '../machine/stack.js';
import { toUint64 } from '../numbers.js';
import { Encoded } from './encoded.js';

interface Field {
  readonly code: string;
  /** 0 if it depends on the value. */
  readonly size: number;
  /** The field begins at a multiple of this. */
  readonly alignment: number;
  readonly isBigEndian: boolean;
}

const SIZES: Readonly<Record<string, number>> = {
  ...{ b: 1, B: 1, h: 2, H: 2, i: 4, I: 4, l: 8, L: 8, T: 8 },
  ...{ f: 4, d: 8, x: 1, c: 1, s: 0 },
};
const INTEGER_BYTES_MAX = 32;
const NATIVE_ALIGNMENT = 8;
const INT32_MAX = 2 ** 31 - 1;

/** The fields of the format in the first argument. */
function* fieldsOf(lua: Stack, skipsUnknownLetters = false): Generator<Field> {
  let isBigEndian = false;
  let alignmentMax = 1;
  for (const [token] of lua.checkText(1).matchAll(/[ciI!]\d*|./gs)) {
    countStep();
    const code = token.charAt(0);
    const count = token.length > 1 ? Number(token.slice(1)) : undefined;
    if (count !== undefined && count > INT32_MAX) lua.fail('integral size overflow');
    const size = count ?? SIZES[code];
    if (code === '\0') return;
    if (code === '<' || code === '>') isBigEndian = code === '>';
    else if (code === '!') {
      alignmentMax = count ?? NATIVE_ALIGNMENT;
      if (!Number.isInteger(Math.log2(alignmentMax)))
        lua.fail(`alignment ${alignmentMax} is not a power of 2`);
    } else if (size !== undefined) {
      if (code !== 'c' && size > INTEGER_BYTES_MAX) {
        lua.fail(`integral size ${size} is larger than limit of ${INTEGER_BYTES_MAX}`);
      }
      yield { code, size, isBigEndian, alignment: code === 'c' ? 1 : Math.min(size || 1, alignmentMax) };
    } else if (code !== ' ' && !(skipsUnknownLetters && /[a-z\d]/i.test(code))) {
      lua.failArgument(1, `invalid format option '${code}'`);
    }
  }
}

function paddingAt(offset: number, { alignment }: Field): number {
  return (alignment - (offset & (alignment - 1))) & (alignment - 1);
}

function numberBytes(value: number, { code, size, isBigEndian }: Field): Buffer {
  const bytes = Buffer.alloc(INTEGER_BYTES_MAX);
  if (code === 'f') bytes.writeFloatLE(value);
  else if (code === 'd') bytes.writeDoubleLE(value);
  else bytes.writeBigUInt64LE(toUint64(value));
  return isBigEndian ? bytes.subarray(0, size).reverse() : bytes;
}

function numberFrom(source: Buffer, start: number, { code, size, isBigEndian }: Field): number {
  const bytes = Buffer.alloc(INTEGER_BYTES_MAX);
  source.copy(bytes, 0, start, start + size);
  if (isBigEndian) bytes.subarray(0, size).reverse();
  if (code === 'f') return bytes.readFloatLE();
  if (code === 'd') return bytes.readDoubleLE();
  const bits = bytes.readBigUInt64LE();
  return Number(code === code.toLowerCase() ? BigInt.asIntN(Math.min(64, 8 * size), bits) : bits);
}

function pack(lua: Stack, output: Encoded): number {
  output.clear();
  // With this, a missing argument is reported as nil, as Redis does.
  if (lua.top > 0) lua.pushNil();
  let position = 1;
  for (const field of fieldsOf(lua)) {
    output.addText('\0'.repeat(paddingAt(output.length, field)));
    if (field.code === 'x') {
      output.addByte(0);
      continue;
    }
    position += 1;
    if (field.code === 'c' || field.code === 's') {
      const start = lua.checkBytes(position);
      if (lua.lengthAt(position) < field.size) lua.failArgument(position + 1, 'string too short');
      output.addRange(lua.machine.bytes, start, field.size || lua.lengthAt(position));
      if (field.code === 's') output.addByte(0);
    } else output.addRange(numberBytes(lua.checkNumber(position), field), 0, field.size);
  }
  return output.finish(lua);
}

function unpack(lua: Stack): number {
  lua.checkBytes(1);
  const start = lua.checkBytes(2);
  const length = lua.lengthAt(2);
  let offset = lua.checkInteger(3, 1) - 1;
  if (offset === -1) lua.failArgument(3, 'offset must be 1 or greater');
  const base = lua.top;
  for (const field of fieldsOf(lua)) {
    offset += paddingAt(offset, field);
    let size = field.code === 'c' && field.size === 0 ? popSize(lua, base) : field.size;
    if (!(offset >= 0 && size >= 0 && offset + size <= length)) lua.failArgument(2, 'data string too short');
    if (!lua.reserve(2)) lua.fail('stack overflow (too many results)');
    if (field.code === 's') {
      size = lua.machine.bytes.indexOf(0, start + offset) - start - offset + 1;
      if (offset + size > length) lua.fail('unfinished string in data');
      lua.pushRange(start + offset, size - 1);
    } else if (field.code === 'c') lua.pushRange(start + offset, size);
    else if (field.code !== 'x') lua.pushNumber(numberFrom(lua.machine.bytes, start + offset, field));
    offset += size;
  }
  lua.pushNumber(offset + 1);
  return lua.top - base;
}

/** The length of a `c0` is the value before it. */
function popSize(lua: Stack, base: number): number {
  if (lua.top === base || lua.api.lua_isnumber(lua.state, -1) === 0) {
    lua.fail("format 'c0' needs a previous size");
  }
  const size = Math.trunc(lua.numberAt(-1));
  lua.pop();
  return size;
}

function size(lua: Stack): number {
  let total = 0;
  for (const field of fieldsOf(lua, true)) {
    if (field.code === 's') lua.failArgument(1, "option 's' has no fixed size");
    if (field.code === 'c' && field.size === 0) lua.failArgument(1, "option 'c0' has no fixed size");
    total += paddingAt(total, field) + field.size;
  }
  lua.pushNumber(total);
  return 1;
}

export function structLibrary(): Library {
  const output = new Encoded();
  return { pack: (lua) => pack(lua, output), unpack, size };
}
