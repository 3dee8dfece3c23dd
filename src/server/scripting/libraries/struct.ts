/** The library `struct`. Every number passes through one cell of bytes, in which its lowest byte is first. */
import { countBytes } from '../../../base/progress/work-meter.js';
import type { Library, Stack } from '../machine/stack.js';
import { toUint64 } from '../numbers.js';
import { Encoded } from './encoded.js';
import { type Field, fieldsOf, paddingBefore } from './struct-format.js';

const cell = new DataView(new ArrayBuffer(8));

export function structLibrary(): Library {
  const output = new Encoded();
  return { pack: (lua) => pack(lua, output), unpack, size: totalSize };
}

function pack(lua: Stack, output: Encoded): number {
  const format = lua.checkText(1);
  // As in Redis, the first missing value is reported as nil.
  lua.pushNil();
  output.clear();
  let position = 1;
  for (const field of fieldsOf(lua, format)) {
    const { kind, size } = field;
    for (let left = paddingBefore(field, output.length); left > 0; left -= 1) output.addByte(0);
    if (kind === 'unknown') refuseLetter(lua, field);
    if (kind !== 'gap') position += 1;
    if (isNumber(field)) addNumber(output, field, lua.checkNumber(position));
    else if (kind !== 'gap') {
      const start = lua.checkBytes(position);
      const length = lua.lengthAt(position);
      // Redis names the argument after the one that is too short.
      if (length < size) lua.failArgument(position + 1, 'string too short');
      output.addRange(lua.machine.bytes, start, kind === 'chars' ? size : length);
    }
    if (kind === 'gap' || kind === 'terminated') output.addByte(0);
  }
  return output.finish(lua);
}

function unpack(lua: Stack): number {
  const format = lua.checkText(1);
  const start = lua.checkBytes(2);
  const length = lua.lengthAt(2);
  let offset = lua.checkInteger(3, 1) - 1;
  if (offset === -1) lua.failArgument(3, 'offset must be 1 or greater');
  const bottom = lua.top;
  const need = (size: number): number =>
    offset >= 0 && size >= 0 && offset + size <= length ? size : lua.failArgument(2, 'data string too short');
  for (const field of fieldsOf(lua, format)) {
    const { kind } = field;
    if (kind === 'unknown') refuseLetter(lua, field);
    offset += paddingBefore(field, offset);
    let size = need(kind === 'counted' ? popCount(lua, bottom) : field.size);
    if (!lua.reserve(2)) lua.fail('stack overflow (too many results)');
    if (kind === 'terminated') size = textLength(lua, start + offset, start + length);
    if (isNumber(field)) lua.pushNumber(readNumber(lua.machine.bytes, start + offset, field));
    else if (kind !== 'gap') lua.pushRange(start + offset, size);
    offset += kind === 'terminated' ? size + 1 : size;
  }
  lua.pushNumber(offset + 1);
  return lua.top - bottom;
}

function totalSize(lua: Stack): number {
  let total = 0;
  for (const field of fieldsOf(lua, lua.checkText(1))) {
    const { kind, letter } = field;
    if (kind === 'counted' || kind === 'terminated')
      lua.failArgument(1, `option '${kind === 'counted' ? 'c0' : letter}' has no fixed size`);
    if (kind === 'unknown' && !/[a-z\d]/i.test(letter)) refuseLetter(lua, field);
    total += paddingBefore(field, total) + field.size;
  }
  lua.pushNumber(total);
  return 1;
}

function isNumber({ kind }: Field): boolean {
  return kind === 'signed' || kind === 'unsigned' || kind === 'float';
}

function refuseLetter(lua: Stack, { letter }: Field): never {
  return lua.failArgument(1, `invalid format option '${letter}'`);
}

/** The size of `c0` is the result before it. */
function popCount(lua: Stack, bottom: number): number {
  if (lua.top === bottom || lua.api.lua_isnumber(lua.state, -1) === 0)
    lua.fail("format 'c0' needs a previous size");
  const count = Math.trunc(lua.numberAt(-1));
  lua.pop();
  return count;
}

/** Lua keeps a zero byte after each string, so the search ends there at the latest. */
function textLength(lua: Stack, start: number, end: number): number {
  const zeroAt = lua.machine.bytes.indexOf(0, start);
  countBytes(zeroAt - start);
  return zeroAt < end ? zeroAt - start : lua.fail('unfinished string in data');
}

function addNumber(output: Encoded, { kind, size, isBigEndian }: Field, value: number): void {
  if (kind !== 'float') cell.setBigUint64(0, toUint64(value), true);
  else if (size === 4) cell.setFloat32(0, value, true);
  else cell.setFloat64(0, value, true);
  const start = output.claim(size);
  for (let at = 0; at < size; at += 1)
    output.bytes[start + (isBigEndian ? size - 1 - at : at)] = at < 8 ? cell.getUint8(at) : 0;
}

function readNumber(bytes: Buffer, start: number, { kind, size, isBigEndian }: Field): number {
  const used = Math.min(size, 8);
  for (let at = 0; at < used; at += 1)
    cell.setUint8(at, bytes[start + (isBigEndian ? size - 1 - at : at)] as number);
  if (kind === 'float') return size === 4 ? cell.getFloat32(0, true) : cell.getFloat64(0, true);
  const bits = cell.getBigUint64(0, true);
  return Number(kind === 'signed' ? BigInt.asIntN(8 * used, bits) : BigInt.asUintN(8 * used, bits));
}
