/** The two ends between which the fields of `struct` move values: the arguments and results of a call, and the bytes of a record. */
import { countBytes } from '../../../../base/progress/work-meter.js';
import type { Pointer } from '../../machine/c-api.js';
import type { Stack } from '../../machine/stack.js';
import type { Encoded } from '../encoded.js';

/** The positions of arguments. */
export const FORMAT = 1;
const DATA = 2;

/** The bytes between an offset and the next field. This is a true alignment only for powers of two, but it is Redis's for all sizes. */
export function paddingAt(offset: number, alignment: number): number {
  const mask = alignment - 1;
  return (alignment - (offset & mask)) & mask;
}

/** A record that `pack` makes from its arguments. */
export class RecordWriter {
  /** The position of the argument that was taken last. */
  position: number = FORMAT;
  private readonly lastPosition: number;

  constructor(
    readonly lua: Stack,
    readonly output: Encoded,
  ) {
    this.lastPosition = lua.top;
    output.clear();
  }

  takeNumber(): number {
    return this.lua.checkNumber(this.advance('number'));
  }

  /** Returns the length of the string, which `addString` can then copy. */
  takeString(): number {
    this.lua.checkBytes(this.advance('string'));
    return this.lua.lengthAt(this.position);
  }

  addString(length: number): void {
    const start = this.lua.bytesAt(this.position);
    this.output.addRange(this.lua.machine.bytes, start, length);
  }

  addZeros(count: number): void {
    for (let left = count; left > 0; left -= 1) this.output.addByte(0);
  }

  private advance(type: string): number {
    this.position += 1;
    // Lua would say "no value" here, but Redis says "nil".
    if (this.position > this.lastPosition) this.lua.failArgument(this.position, `${type} expected, got nil`);
    return this.position;
  }
}

/** A record that `unpack` turns into results. */
export class RecordReader {
  private readonly start: Pointer;
  private readonly length: number;
  /** The results lie above this index. */
  private readonly bottom: number;

  /** `offset` may lie outside the data. That is an error only for a field. */
  constructor(
    readonly lua: Stack,
    public offset: number,
  ) {
    this.start = lua.checkBytes(DATA);
    this.length = lua.lengthAt(DATA);
    this.bottom = lua.top;
  }

  /** Passes bytes, and returns where they are. */
  take(count: number): Pointer {
    const { offset } = this;
    const isInside = offset >= 0 && count >= 0 && offset + count <= this.length;
    if (!isInside) this.lua.failArgument(DATA, 'data string too short');
    this.offset += count;
    return this.start + offset;
  }

  /** Lua keeps a zero byte after each string, so the search ends there at the latest. */
  bytesBeforeZero(): number {
    const from = this.take(0);
    const zeroAt = this.lua.machine.bytes.indexOf(0, from);
    countBytes(zeroAt - from);
    return zeroAt < this.start + this.length ? zeroAt - from : this.lua.fail('unfinished string in data');
  }

  /** Removes the latest result, which is the length of the next field. */
  withdrawLength(): number {
    const { lua } = this;
    if (lua.top === this.bottom || lua.api.lua_isnumber(lua.state, -1) === 0)
      lua.fail("format 'c0' needs a previous size");
    const length = Math.trunc(lua.numberAt(-1));
    lua.pop();
    return length;
  }
}
