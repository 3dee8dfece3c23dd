/** The library `cmsgpack`, and its decoder. As in Redis, MessagePack's binary and extension types are errors. */
import type { Pointer } from '../machine/c-api.js';
import type { Library, Stack } from '../machine/stack.js';
import { Encoded } from './encoded.js';
import { packMessages } from './msgpack-encode.js';

/** By tag: the bytes of a number, and how to read them. */
const NUMBERS = new Map<number, readonly [number, (bytes: Buffer, at: number) => number]>([
  [0xca, [4, (bytes, at) => bytes.readFloatBE(at)]],
  [0xcb, [8, (bytes, at) => bytes.readDoubleBE(at)]],
  [0xcc, [1, (bytes, at) => bytes.readUInt8(at)]],
  [0xcd, [2, (bytes, at) => bytes.readUInt16BE(at)]],
  [0xce, [4, (bytes, at) => bytes.readUInt32BE(at)]],
  // Redis reads this unsigned type as signed.
  [0xcf, [8, readInt64]],
  [0xd0, [1, (bytes, at) => bytes.readInt8(at)]],
  [0xd1, [2, (bytes, at) => bytes.readInt16BE(at)]],
  [0xd2, [4, (bytes, at) => bytes.readInt32BE(at)]],
  [0xd3, [8, readInt64]],
]);

function readInt64(bytes: Buffer, at: number): number {
  return bytes.readInt32BE(at) * 2 ** 32 + bytes.readUInt32BE(at + 4);
}

/** Reads a string of Lua in place. */
class Decoder {
  constructor(
    private readonly lua: Stack,
    public next: Pointer,
    private readonly end: Pointer,
  ) {}

  pushValue(): void {
    const { lua } = this;
    const tag = lua.machine.bytes[this.take(1)] as number;
    if (!lua.reserve(2)) {
      lua.fail('stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)');
    }
    if (tag < 0x80) lua.pushNumber(tag);
    else if (tag < 0x90) this.pushMap(tag - 0x80);
    else if (tag < 0xa0) this.pushArray(tag - 0x90);
    else if (tag < 0xc0) this.pushString(tag - 0xa0);
    else if (tag >= 0xe0) lua.pushNumber(tag - 0x100);
    else if (tag >= 0xde) this.pushMap(this.readLength(2 << (tag - 0xde)));
    else if (tag >= 0xdc) this.pushArray(this.readLength(2 << (tag - 0xdc)));
    else if (tag >= 0xd9) this.pushString(this.readLength(1 << (tag - 0xd9)));
    else if (tag === 0xc0) lua.pushNil();
    else if (tag === 0xc2 || tag === 0xc3) lua.pushBoolean(tag === 0xc3);
    else {
      const [byteCount, read] = NUMBERS.get(tag) ?? lua.fail('Bad data format in input.');
      lua.pushNumber(read(lua.machine.bytes, this.take(byteCount)));
    }
  }

  private take(byteCount: number): Pointer {
    if (this.next + byteCount > this.end) this.lua.fail('Missing bytes in input.');
    this.next += byteCount;
    return this.next - byteCount;
  }

  private readLength(byteCount: number): number {
    return this.lua.machine.bytes.readUIntBE(this.take(byteCount), byteCount);
  }

  private pushString(length: number): void {
    this.lua.pushRange(this.take(length), length);
  }

  /** The table grows item by item, since the length of one with holes depends on how it grew. */
  private pushArray(count: number): void {
    this.lua.pushTable();
    for (let position = 1; position <= count; position += 1) {
      this.pushValue();
      this.lua.setItem(position);
    }
  }

  private pushMap(count: number): void {
    this.lua.pushTable();
    for (let pair = 0; pair < count; pair += 1) {
      this.pushValue();
      this.pushValue();
      this.lua.setPair();
    }
  }
}

/** Without a limit and an offset, returns all values. Otherwise the next offset comes first, or -1 at the end. */
function unpack(lua: Stack, limit: number, offset: number): number {
  const start = lua.checkBytes(1);
  const length = lua.lengthAt(1);
  if (!(offset >= 0 && limit >= 0)) {
    lua.fail(`Invalid request to unpack with offset of ${offset} and limit of ${length}.`);
  }
  if (offset > length) lua.fail(`Start offset ${offset} greater than input length ${length}.`);
  const wantsAll = limit === 0 && offset === 0;
  const end = start + length;
  const decoder = new Decoder(lua, start + offset, end);
  lua.top = 1;
  let count = 0;
  for (; decoder.next < end && (wantsAll || count < limit); count += 1) decoder.pushValue();
  if (wantsAll) return count;
  lua.pushNumber(decoder.next === end ? -1 : decoder.next - start);
  lua.replace(1);
  return count + 1;
}

export function cmsgpackLibrary(): Library {
  const output = new Encoded();
  return {
    pack: (lua) => packMessages(lua, output),
    unpack: (lua) => unpack(lua, 0, 0),
    unpack_one: (lua) => unpack(lua, 1, lua.checkInteger(2, 0)),
    unpack_limit: (lua) => unpack(lua, lua.checkInteger(2), lua.checkInteger(3, 0)),
    _NAME: 'cmsgpack',
    _VERSION: 'lua-cmsgpack 0.4.0',
  };
}
