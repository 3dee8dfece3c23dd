/** The library `cmsgpack`. */
import { countStep } from '../../../base/progress/work-meter.js';
import type { Library, Stack } from '../machine/stack.js';
import { Encoded } from './encoded.js';
import { MsgpackReader } from './msgpack-reader.js';
import { MSGPACK_LEVEL_MAX, MsgpackWriter } from './msgpack-writer.js';
import { SLOTS_PER_LEVEL, walkValue } from './value-walk.js';

export function cmsgpackLibrary(): Library {
  const output = new Encoded();
  return {
    pack: (lua) => pack(lua, output),
    unpack: (lua) => unpack(lua, 0, 0),
    unpack_one: (lua) => unpack(lua, 1, lua.checkInteger(2, 0)),
    unpack_limit: (lua) => unpack(lua, lua.checkInteger(2), lua.checkInteger(3, 0)),
    _NAME: 'cmsgpack',
    _VERSION: 'lua-cmsgpack 0.4.0',
  };
}

function pack(lua: Stack, output: Encoded): number {
  const count = lua.top;
  if (count === 0) lua.failArgument(0, 'MessagePack pack needs input.');
  // Redis wants room for a copy of all arguments.
  if (!lua.reserve(Math.max(count, MSGPACK_LEVEL_MAX * SLOTS_PER_LEVEL + 1)))
    lua.failArgument(0, 'Too many arguments for MessagePack pack.');
  const writer = new MsgpackWriter(lua, output);
  output.clear();
  for (let position = 1; position <= count; position += 1) {
    lua.pushCopy(position);
    walkValue(lua, writer);
  }
  return output.finish(lua);
}

/** If both numbers are 0, the results are all values. Otherwise the offset of the rest comes first. */
function unpack(lua: Stack, countMax: number, offset: number): number {
  const start = lua.checkBytes(1);
  const length = lua.lengthAt(1);
  // Redis also names the length in place of the limit.
  if (!(offset >= 0 && countMax >= 0))
    lua.fail(`Invalid request to unpack with offset of ${offset} and limit of ${length}.`);
  if (offset > length) lua.fail(`Start offset ${offset} greater than input length ${length}.`);
  const isAll = countMax === 0 && offset === 0;
  const reader = new MsgpackReader(lua, start + offset, start + length);
  // The second place is kept for the offset.
  lua.top = isAll ? 1 : 2;
  let count = 0;
  for (; reader.bytesLeft > 0 && (isAll || count < countMax); count += 1) {
    countStep();
    reader.pushValue();
  }
  if (isAll) return count;
  lua.pushNumber(reader.bytesLeft === 0 ? -1 : length - reader.bytesLeft);
  lua.replace(2);
  return count + 1;
}
