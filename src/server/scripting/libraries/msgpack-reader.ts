/** MessagePack as `cmsgpack.unpack` reads it. The tables that are under construction wait on Lua's stack. */
import { countStep } from '../../../base/progress/work-meter.js';
import type { Pointer } from '../machine/c-api.js';
import type { Stack } from '../machine/stack.js';
import { ARRAY, type Family, MAP, Mark, SIGNED, STRING, UNSIGNED } from './msgpack-forms.js';

/** By first byte: the family, and how many bytes of its number follow. */
const FORMS = new Array<{ readonly family: Family; readonly width: number } | undefined>(256);
for (const family of [UNSIGNED, SIGNED, STRING, ARRAY, MAP]) {
  const { small, wide } = family;
  FORMS.fill({ family, width: 0 }, small.base + small.min, small.base + small.max + 1);
  for (let mark = wide.first; mark <= wide.last; mark += 1)
    FORMS[mark] = { family, width: wide.width << (mark - wide.first) };
}

/** A table that still lacks members: items, or keys and values in turn. */
interface Unfinished {
  readonly outer: Unfinished | null;
  readonly isMap: boolean;
  readonly memberCount: number;
  readCount: number;
}

export class MsgpackReader {
  constructor(
    private readonly lua: Stack,
    private at: Pointer,
    private readonly end: Pointer,
  ) {}

  get bytesLeft(): number {
    return this.end - this.at;
  }

  /** Returns how many values it has pushed. They are fewer than `countMax` if the bytes end before. */
  pushValues(countMax: number): number {
    let count = 0;
    for (; count < countMax && this.at < this.end; count += 1) this.pushValue();
    return count;
  }

  private pushValue(): void {
    countStep();
    const { lua } = this;
    let table: Unfinished | null = null;
    do {
      if (!lua.reserve(1))
        lua.fail('stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)');
      const begun = this.pushNext(table);
      if (begun !== null) table = begun;
      else while (table !== null && this.store(table)) table = table.outer;
    } while (table !== null);
  }

  /** Takes the value on top as the next member, and returns whether it was the last. A key stays there until its value comes. */
  private store(table: Unfinished): boolean {
    table.readCount += 1;
    if (!table.isMap) this.lua.setItem(table.readCount);
    else if (table.readCount % 2 === 0) this.lua.setPair();
    return table.readCount === table.memberCount;
  }

  /** Returns null if the pushed value is whole. */
  private pushNext(outer: Unfinished | null): Unfinished | null {
    const { lua } = this;
    const first = lua.machine.bytes[this.take(1)] as number;
    const form = FORMS[first];
    if (form === undefined) {
      this.pushMarked(first);
      return null;
    }
    const { family, width } = form;
    const number = width === 0 ? first - family.small.base : this.takeInteger(width, family === SIGNED);
    if (family === STRING) lua.pushRange(this.take(number), number);
    else if (family === UNSIGNED || family === SIGNED) lua.pushNumber(number);
    else {
      lua.pushTable();
      const isMap = family === MAP;
      if (number > 0) return { outer, isMap, memberCount: isMap ? 2 * number : number, readCount: 0 };
    }
    return null;
  }

  private pushMarked(mark: Mark): void {
    const { lua } = this;
    if (mark === Mark.Nil) lua.pushNil();
    else if (mark === Mark.True || mark === Mark.False) lua.pushBoolean(mark === Mark.True);
    else if (mark === Mark.Float64) lua.pushNumber(lua.machine.bytes.readDoubleBE(this.take(8)));
    else if (mark === Mark.Float32) lua.pushNumber(lua.machine.bytes.readFloatBE(this.take(4)));
    else lua.fail('Bad data format in input.');
  }

  /** As in Redis, eight bytes always have a sign. */
  private takeInteger(width: number, isSigned: boolean): number {
    const { bytes } = this.lua.machine;
    const at = this.take(width);
    if (width === 8) return bytes.readInt32BE(at) * 2 ** 32 + bytes.readUInt32BE(at + 4);
    return isSigned ? bytes.readIntBE(at, width) : bytes.readUIntBE(at, width);
  }

  /** Passes bytes, and returns where they are. */
  take(count: number): Pointer {
    const { at } = this;
    if (count > this.end - at) this.lua.fail('Missing bytes in input.');
    this.at = at + count;
    return at;
  }
}
