/**
 * The library `cmsgpack`. Its data is a sequence of values without anything between them. `unpack` returns all of a sequence, and the
 * other two readers return a _page_ of it: the offset at which the next page begins, and then some values.
 */
import type { Library, Stack } from '../machine/stack.js';
import { Encoded } from './encoded.js';
import { MsgpackReader } from './msgpack-reader.js';
import { MsgpackWriter } from './msgpack-writer.js';

/** The position of the argument that has the sequence. */
const SEQUENCE = 1;
/** Redis packs no more values in one call. */
const PACKED_VALUES_MAX = 4000;
/** The offset after the last page. */
const NO_NEXT_PAGE = -1;

interface Page {
  readonly offset: number;
  readonly countMax: number;
}

export function cmsgpackLibrary(): Library {
  const output = new Encoded();
  return {
    pack: (lua) => packArguments(lua, output),
    unpack: unpackAll,
    unpack_one: (lua) => unpackPage(lua, { countMax: 1, offset: lua.checkInteger(2, 0) }),
    unpack_limit(lua) {
      const page = { countMax: lua.checkInteger(2), offset: lua.checkInteger(3, 0) };
      // In Redis, an empty page at the start stands for the whole sequence.
      return page.countMax === 0 && page.offset === 0 ? unpackAll(lua) : unpackPage(lua, page);
    },
    _NAME: 'cmsgpack',
    _VERSION: 'lua-cmsgpack 0.4.0',
  };
}

function packArguments(lua: Stack, output: Encoded): number {
  const count = lua.top;
  if (count === 0) lua.failArgument(0, 'MessagePack pack needs input.');
  if (count > PACKED_VALUES_MAX) lua.failArgument(0, 'Too many arguments for MessagePack pack.');
  output.clear();
  new MsgpackWriter(lua, output).addSequence(count);
  return output.finish(lua);
}

/** Drops the other arguments, which would take room from the results. */
function openSequence(lua: Stack): MsgpackReader {
  const start = lua.checkBytes(SEQUENCE);
  lua.top = SEQUENCE;
  return new MsgpackReader(lua, start, start + lua.lengthAt(SEQUENCE));
}

function unpackAll(lua: Stack): number {
  return openSequence(lua).pushValues(Infinity);
}

function unpackPage(lua: Stack, page: Page): number {
  const reader = openSequence(lua);
  const length = reader.bytesLeft;
  checkPage(lua, page, length);
  reader.take(page.offset);
  // The first result is known last, so this holds its place.
  lua.pushNil();
  const count = reader.pushValues(page.countMax);
  lua.pushNumber(reader.bytesLeft === 0 ? NO_NEXT_PAGE : length - reader.bytesLeft);
  lua.replace(SEQUENCE + 1);
  return 1 + count;
}

function checkPage(lua: Stack, { countMax, offset }: Page, length: number): void {
  // Redis also names the length in place of the limit.
  if (!(offset >= 0 && countMax >= 0))
    lua.fail(`Invalid request to unpack with offset of ${offset} and limit of ${length}.`);
  if (offset > length) lua.fail(`Start offset ${offset} greater than input length ${length}.`);
}
