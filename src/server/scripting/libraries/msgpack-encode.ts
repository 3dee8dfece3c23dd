/** `cmsgpack.pack`: Lua values as MessagePack, each in its shortest form. */
import { LuaType } from '../machine/c-api.js';
import type { Stack } from '../machine/stack.js';
import type { Encoded } from './encoded.js';

/** A table that is nested deeper becomes nil, which also ends a cycle. */
const NESTING_MAX = 16;

export function packMessages(lua: Stack, output: Encoded): number {
  const count = lua.top;
  if (count === 0) lua.failArgument(0, 'MessagePack pack needs input.');
  if (!lua.reserve(count + 4 * NESTING_MAX)) lua.failArgument(0, 'Too many arguments for MessagePack pack.');
  output.clear();
  for (let position = 1; position <= count; position += 1) {
    lua.pushCopy(position);
    popValue(lua, output, 0);
  }
  return output.finish(lua);
}

function popValue(lua: Stack, output: Encoded, depth: number): void {
  const type = lua.typeAt(-1);
  if (type === LuaType.String) {
    const length = lua.lengthAt(-1);
    if (length < 32) output.addByte(0xa0 + length);
    else if (length < 2 ** 8) addTagged(output, 0xd9, length, 1);
    else addLongHeader(output, 0xda, length);
    output.addRange(lua.machine.bytes, lua.bytesAt(-1), length);
  } else if (type === LuaType.Number) addNumber(output, lua.numberAt(-1));
  else if (type === LuaType.Boolean) output.addByte(lua.booleanAt(-1) ? 0xc3 : 0xc2);
  else if (type === LuaType.Table && depth < NESTING_MAX) addTable(lua, output, depth + 1);
  else output.addByte(0xc0);
  lua.pop();
}

/** A table is an array if its keys are exactly 1 to n. */
function addTable(lua: Stack, output: Encoded, depth: number): void {
  let count = 0;
  let highest = 0;
  for (lua.pushNil(); lua.nextPair(); lua.pop()) {
    const key = lua.typeAt(-2) === LuaType.Number ? lua.numberAt(-2) : 0;
    highest = Math.max(highest, key > 0 && Number.isInteger(key) ? key : Number.POSITIVE_INFINITY);
    count += 1;
  }
  const isArray = highest === count;
  if (count < 16) output.addByte((isArray ? 0x90 : 0x80) + count);
  else addLongHeader(output, isArray ? 0xdc : 0xde, count);
  if (isArray) {
    for (let position = 1; position <= count; position += 1) {
      lua.pushItem(-1, position);
      popValue(lua, output, depth);
    }
    return;
  }
  for (lua.pushNil(); lua.nextPair(); ) {
    lua.pushCopy(-2);
    popValue(lua, output, depth);
    popValue(lua, output, depth);
  }
}

function addNumber(output: Encoded, value: number): void {
  if (!Number.isInteger(value) || value >= 2 ** 63 || value < -(2 ** 63)) {
    const isFloat = Math.fround(value) === value;
    output.addByte(isFloat ? 0xca : 0xcb);
    const at = output.claim(isFloat ? 4 : 8);
    if (isFloat) output.bytes.writeFloatBE(value, at);
    else output.bytes.writeDoubleBE(value, at);
  } else if (value >= -32 && value < 128) output.addByte(value & 0xff);
  else if (value >= 2 ** 32 || value < -(2 ** 31)) {
    output.addByte(value > 0 ? 0xcf : 0xd3);
    const at = output.claim(8);
    output.bytes.writeBigInt64BE(BigInt(value), at);
  } else {
    const magnitude = value > 0 ? value : -2 * value - 1;
    const order = magnitude < 2 ** 8 ? 0 : magnitude < 2 ** 16 ? 1 : 2;
    addTagged(output, (value > 0 ? 0xcc : 0xd0) + order, value, 2 ** order);
  }
}

/** The tag for a length of 32 bits follows that for 16 bits. */
function addLongHeader(output: Encoded, tag: number, length: number): void {
  if (length < 2 ** 16) addTagged(output, tag, length, 2);
  else addTagged(output, tag + 1, length, 4);
}

function addTagged(output: Encoded, tag: number, value: number, byteCount: number): void {
  output.addByte(tag);
  for (let shift = 8 * (byteCount - 1); shift >= 0; shift -= 8) output.addByte((value >> shift) & 0xff);
}
