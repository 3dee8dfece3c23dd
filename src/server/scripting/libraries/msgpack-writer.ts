/** MessagePack as `cmsgpack.pack` writes it: each value in its shortest form, and nil for what has no form. */
import { outOfStack } from '../limits.js';
import { LuaType } from '../machine/c-api.js';
import type { Stack } from '../machine/stack.js';
import type { Encoded } from './encoded.js';
import { ARRAY, type Family, MAP, Mark, SIGNED, STRING, UNSIGNED } from './msgpack-forms.js';
import { type Notation, PAIRS, positionsOf, SLOTS_PER_LEVEL, walkValue } from './value-walk.js';

/** As in Redis. It also ends a table that contains itself. */
const LEVEL_MAX = 16;

export class MsgpackWriter implements Notation {
  readonly levelMax: number = LEVEL_MAX;

  constructor(
    private readonly lua: Stack,
    private readonly output: Encoded,
  ) {}

  /** Writes the lowest `count` values of the stack. */
  addSequence(count: number): void {
    const { lua } = this;
    if (!lua.reserve(LEVEL_MAX * SLOTS_PER_LEVEL + 1)) throw outOfStack();
    for (let index = 1; index <= count; index += 1) {
      lua.pushCopy(index);
      walkValue(lua, this);
    }
  }

  addPlain(type: LuaType): void {
    const { lua, output } = this;
    if (type === LuaType.String) {
      const length = lua.lengthAt(-1);
      this.addHead(STRING, length);
      output.addRange(lua.machine.bytes, lua.bytesAt(-1), length);
    } else if (type === LuaType.Number) this.addNumber(lua.numberAt(-1));
    else if (type === LuaType.Boolean) output.addByte(lua.booleanAt(-1) ? Mark.True : Mark.False);
    else output.addByte(Mark.Nil);
  }

  open(): number {
    const { lua } = this;
    const positions = positionsOf(lua);
    if (positions !== null && positions.highest === positions.count && !positions.hasHidden) {
      this.addHead(ARRAY, positions.count);
      return positions.count;
    }
    let count = 0;
    for (lua.pushNil(); lua.nextPair(); lua.pop()) count += 1;
    this.addHead(MAP, count);
    return PAIRS;
  }

  close(): void {}

  private addNumber(value: number): void {
    const { output } = this;
    if (Number.isInteger(value) && value >= -(2 ** 63) && value < 2 ** 63)
      this.addHead(value < 0 ? SIGNED : UNSIGNED, value);
    else if (Math.fround(value) === value) {
      output.addByte(Mark.Float32);
      const at = output.claim(4);
      output.bytes.writeFloatBE(value, at);
    } else {
      output.addByte(Mark.Float64);
      const at = output.claim(8);
      output.bytes.writeDoubleBE(value, at);
    }
  }

  private addHead({ small, wide }: Family, number: number): void {
    const { output } = this;
    if (number >= small.min && number <= small.max) {
      output.addByte(small.base + number);
      return;
    }
    // A negative number needs one bit for its sign.
    const needed = number < 0 ? -2 * number - 1 : number;
    let { first: mark, width } = wide;
    for (; mark < wide.last && needed >= 256 ** width; width *= 2) mark += 1;
    const start = output.claim(1 + width);
    output.bytes[start] = mark;
    for (let at = width, rest = number; at > 0; at -= 1, rest = Math.floor(rest / 256))
      output.bytes[start + at] = rest;
  }
}
