/** `cjson.encode`. Bytes above 127 pass as they are, and an empty table is an object. */

import { formatRounded } from '../../../base/resp/double.js';
import { LuaType } from '../machine/c-api.js';
import type { Stack } from '../machine/stack.js';
import type { Encoded } from './encoded.js';
import { type JsonSettings, Switch } from './json-settings.js';

/** By byte; empty for one that stands for itself. */
const ESCAPES = Array.from({ length: 256 }, (_, byte) => {
  const character = String.fromCharCode(byte);
  if (character === '/') return '\\/';
  if (character === '\x7f') return '\\u007f';
  const escaped = JSON.stringify(character).slice(1, -1);
  return escaped === character ? '' : escaped;
});

export class JsonEncoder {
  constructor(
    private readonly lua: Stack,
    private readonly settings: JsonSettings,
    private readonly output: Encoded,
  ) {}

  /** Encodes the value on top, which is inside `depth` tables. */
  addValue(depth: number): void {
    const { lua, output } = this;
    const type = lua.typeAt(-1);
    if (type === LuaType.String) this.addString(-1);
    else if (type === LuaType.Number) this.addNumber(-1);
    else if (type === LuaType.Boolean) output.addText(String(lua.booleanAt(-1)));
    else if (type === LuaType.Table) this.addTable(depth + 1);
    else if (type === LuaType.Nil || type === LuaType.LightUserdata) output.addText('null');
    else this.refuse(-1, 'type not supported');
  }

  private refuse(index: number, reason: string): never {
    return this.lua.fail(`Cannot serialise ${this.lua.typeNameAt(index)}: ${reason}`);
  }

  private addString(index: number): void {
    const { lua, output } = this;
    const start = lua.bytesAt(index);
    const end = start + lua.lengthAt(index);
    const { bytes } = lua.machine;
    output.addText('"');
    for (let at = start; at < end; at += 1) {
      const byte = bytes[at] as number;
      const escaped = ESCAPES[byte] as string;
      if (escaped === '') output.addByte(byte);
      else output.addText(escaped);
    }
    output.addText('"');
  }

  private addNumber(index: number): void {
    const value = this.lua.numberAt(index);
    const { encodesInvalidNumbers, precision } = this.settings;
    if (Number.isFinite(value) || encodesInvalidNumbers === Switch.On) {
      this.output.addText(formatRounded(value, precision));
    } else if (encodesInvalidNumbers === Switch.AsNull) this.output.addText('null');
    else this.refuse(index, 'must not be NaN or Inf');
  }

  private addTable(depth: number): void {
    const { lua, output } = this;
    if (depth > this.settings.encodeDepthMax || !lua.reserve(3)) {
      lua.fail(`Cannot serialise, excessive nesting (${depth})`);
    }
    const length = this.arrayLength();
    if (length === 0) {
      this.addObject(depth);
      return;
    }
    for (let position = 1; position <= length; position += 1) {
      output.addText(position === 1 ? '[' : ',');
      lua.pushItem(-1, position);
      this.addValue(depth);
      lua.pop();
    }
    output.addText(']');
  }

  private addObject(depth: number): void {
    const { lua, output } = this;
    output.addText('{');
    let separator = '';
    for (lua.pushNil(); lua.nextPair(); lua.pop()) {
      output.addText(separator);
      separator = ',';
      const keyType = lua.typeAt(-2);
      if (keyType === LuaType.String) this.addString(-2);
      else if (keyType === LuaType.Number) {
        output.addText('"');
        this.addNumber(-2);
        output.addText('"');
      } else this.refuse(-2, 'table key must be a number or string');
      output.addText(':');
      this.addValue(depth);
    }
    output.addText('}');
  }

  /** The highest key of the table on top, or 0 if the table is encoded as an object. */
  private arrayLength(): number {
    const { lua } = this;
    let count = 0;
    let highest = 0;
    for (lua.pushNil(); lua.nextPair(); lua.pop()) {
      const key = lua.typeAt(-2) === LuaType.Number ? lua.numberAt(-2) : 0;
      if (key < 1 || !Number.isInteger(key)) {
        lua.pop(2);
        return 0;
      }
      // Redis keeps the highest key in an `int`. A larger one, such as a time in milliseconds, overflows and makes an object.
      if (key > highest) highest = key < 2 ** 31 ? key : 0;
      count += 1;
    }
    const { sparseRatio, sparseSafeLength, convertsSparseArrays } = this.settings;
    if (sparseRatio === 0 || highest <= count * sparseRatio || highest <= sparseSafeLength) return highest;
    return convertsSparseArrays === Switch.On ? 0 : this.refuse(-1, 'excessively sparse array');
  }
}
